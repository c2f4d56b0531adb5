// How the help and the manual page present options: the placeholder of each value, the headings,
// and the spellings that are accepted but not shown. An option has one meaning in all commands, so
// the tables go by its name. Threads: constants.
#pragma once

#include <string_view>
#include <vector>

namespace atrest::cli {

// The placeholder for the value of OPTION, such as "FILE"; empty if its declaration provides it.
std::string_view ValueNameOf(std::string_view option);

// All headings, in the order of the help.
std::vector<std::string_view> OptionHeadings();
std::string_view HeadingOf(std::string_view verb, std::string_view option);

bool IsShown(std::string_view verb, std::string_view option);
// Whether OPTION is one of the few that `atrest VERB -h` shows.
bool IsInShortHelp(std::string_view verb, std::string_view option);

// Whether WORD is one of WORDS, which are separated by spaces.
bool HasWord(std::string_view words, std::string_view word);

}  // namespace atrest::cli
