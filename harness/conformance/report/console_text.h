// Text for a console: colours, and lines that fit.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>

namespace atrest::report {

enum class Colour { kRed, kYellow, kGreen, kBold, kFaint };

// TEXT in COLOUR where IS_ON; else as it is.
std::string Painted(const std::string& text, Colour colour, bool is_on);

// TEXT behind a HEAD of INDENT columns; further lines, which begin with as many blanks, where it is
// wider than WIDTH (0: never). Ends with a line end.
std::string Paragraph(const std::string& head, const std::string& text, size_t indent,
                      size_t width);

// TEXT, or as much of it as takes so many columns and three dots.
std::string Shortened(const std::string& text, size_t columns);

// "4 s", "12 min".
std::string DurationText(double seconds);

}  // namespace atrest::report
