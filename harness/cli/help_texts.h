// The text of the help and manual pages that does not belong to a single option: the description,
// examples and exit codes of each verb, and the groups of verbs.
// Threads: constants.
#pragma once

#include <string_view>
#include <vector>

namespace atrest::cli {

// In all functions, the verb "" stands for the program itself.

// The heading under which `atrest --help` lists VERB; "" for an unknown verb.
std::string_view GroupOf(std::string_view verb);

bool IsStoreTool(std::string_view verb);

// How `atrest -h` shows the verbs of a group.
enum class Prominence { kSummaries, kNames, kNone };
Prominence ProminenceOf(std::string_view group);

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
  std::string_view codes;
  std::string_view what;
};
// What the codes of the common table mean for VERB. Those that it never gives are left out.
std::vector<ExitCodeText> ExitCodesOf(std::string_view verb);

}  // namespace atrest::cli
