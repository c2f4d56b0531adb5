// The argument with which `atrest` runs many commands in one process, for crash testing. It then
// reads the words of a command, each followed by a NUL byte, and an empty word at the end. It
// answers with a line that holds the exit code, and discards the output of the command.
#pragma once

namespace atrest {

inline constexpr char kToolWorkerArgument[] = "--internal-tool-worker";

}  // namespace atrest
