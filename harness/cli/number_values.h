// The values of options that are numbers or times, as people write them. The parser alone reads 010
// as 8, and too large a number as the largest that there is.
// Threads: pure functions.
#pragma once

#include <string>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace atrest::cli {

// Type names that make an option one for a time, which then may have a unit: "90s", "1.5h".
inline constexpr char kSeconds[] = "SECONDS";
inline constexpr char kMilliseconds[] = "MILLISECONDS";

bool IsTime(const CLI::Option& option);
// Of a time without a unit: "s", "ms", "us"; "" for an option that is none.
std::string UnitOf(const CLI::Option& option);

// Lets the number and time options of APP take such values, and refuse others in plain words. Once,
// when all options are there.
void TakeNumbersAsWritten(CLI::App& app);

}  // namespace atrest::cli
