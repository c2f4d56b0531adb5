// Refuses a command line on which a report or another output file would replace an input.
// The store tools have stricter rules of their own, since they also write into directories.
// Threads: one.
#pragma once

#include <string>

namespace CLI {
class App;
}  // namespace CLI

namespace atrest::cli {

// `verb` has been parsed. The result is empty if every output has a file of its own.
std::string WhyOutputIsUnsafe(const CLI::App& verb);

}  // namespace atrest::cli
