// The help of the program and of a verb, as it fits an 80-column terminal: from the parser's own
// options and from help_texts.h.
// Threads: pure functions.
#pragma once

#include <string>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace atrest::cli {

// COMMAND: how APP is called, "atrest run".
std::string HelpPage(const CLI::App& app, const std::string& command);

// The text below the options: the examples, exit codes and notes of VERB, or of the program for "".
std::string FooterOf(const std::string& verb);

// An option as a synopsis shows it: "--json FILE", "--quick", "SCENARIO...".
std::string SynopsisOf(const CLI::Option& option);

// What is said of an option: its description, what it may be, what it is when left out.
std::string DescriptionOf(const CLI::Option& option);

}  // namespace atrest::cli
