// The arguments of the running command, for a report that suggests it again with another option.
// They may contain keys and passwords.
// Threads: one. The parser sets them before a command runs.
#pragma once

#include <string>
#include <vector>

namespace atrest::cli {

// The first one is the name of the command.
inline std::vector<std::string>& TypedWords() {
  static std::vector<std::string> words;
  return words;
}

}  // namespace atrest::cli
