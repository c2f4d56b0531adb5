// The help of the program and of a verb, as it fits an 80-column terminal: from the parser's own
// options and from help_texts.h.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace atrest::cli {

// COMMAND: how APP is called, "atrest run".
std::string HelpPage(const CLI::App& app, const std::string& command);

// The page for -h, which fits a terminal of 24 lines.
std::string ShortHelpPage(const CLI::App& app, const std::string& command);

// The names that the help of VERB shows for OPTION; none if it leaves the option out.
std::vector<std::string> ShownNamesOf(const CLI::App& verb, const CLI::Option& option);

// The examples of VERB, or else its OWN footer, and then its exit codes and notes.
std::string FooterOf(const std::string& verb, const std::string& own);

// An option as a synopsis shows it: "--html FILE", "--quick", "SCENARIO...".
std::string SynopsisOf(const CLI::App& verb, const CLI::Option& option);

// What is said of an option: its description, what it may be, what it is when left out.
std::string DescriptionOf(const CLI::Option& option);

}  // namespace atrest::cli
