// The text of the help and manual pages that does not belong to a single option: the description,
// examples and exit codes of each verb, the groups of verbs, and the names of option values.
// Threads: constants.
#pragma once

#include <string_view>
#include <vector>

namespace atrest::cli {

// In all functions, the verb "" stands for the program itself.

// The heading under which `atrest --help` lists VERB; "" for an unknown verb.
std::string_view GroupOf(std::string_view verb);

// The paragraphs that follow the one-line summary of VERB, separated by empty lines.
std::string_view DetailsOfVerb(std::string_view verb);

// Preformatted text that follows the exit codes of VERB; may be "".
std::string_view NotesOf(std::string_view verb);

struct Example {
  std::string_view command;  // as it is typed
  std::string_view what;
};
// Empty for a verb that sets its own footer.
std::vector<Example> ExamplesOf(std::string_view verb);

struct ExitCodeText {
  std::string_view codes;  // "0", "10"
  std::string_view what;
};
// Not used for a verb that sets its own footer.
std::vector<ExitCodeText> ExitCodesOf(std::string_view verb);

// The placeholder for the value of OPTION in a synopsis, such as "FILE" or "DIR"; "" if the type of
// the option provides it.
std::string_view ValueNameOf(std::string_view option);

// The heading under which the help of VERB lists OPTION.
std::string_view HeadingOf(std::string_view verb, std::string_view option);

}  // namespace atrest::cli
