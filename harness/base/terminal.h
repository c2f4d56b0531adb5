// Colour and line breaks for the reports of the store commands.
// Threads: pure functions, except that HasColour reads the environment.
#pragma once

#include <string>
#include <string_view>

namespace atrest::terminal {

inline constexpr size_t kLineWidth = 80;
inline constexpr size_t kLabelWidth = 10;  // The margin of labelled paragraphs.

// The number of characters in TEXT, each of which is taken to be one column wide.
size_t ColumnsOf(std::string_view text);

// Breaks one line of TEXT between words. It begins in column AT, and further lines in INDENT.
// A word that is longer than a line is not broken.
std::string Wrap(std::string_view text, size_t at, size_t indent);

// Whether to use colour on this file descriptor, according to NO_COLOR, FORCE_COLOR and TERM.
bool HasColour(int descriptor);

// Highlights the labels of the paragraphs in TEXT, and the capitals with which an "Answer" begins.
// Control characters must have been escaped already.
std::string Highlighted(std::string_view text);

}  // namespace atrest::terminal
