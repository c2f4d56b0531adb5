// Tells users of the quick build (cmake/quick.cmake) how to get a faster program. In any other
// build, these functions do nothing.
// Errors: none; a path that cannot be read counts as empty. Threads: one.
#pragma once

#include <string>
#include <vector>

namespace atrest::cli {

// Prints one line to standard error.
void NoteQuickBuild();
// The same, but only if the files and directories PATHS are large enough for speed to matter.
void NoteQuickBuildIfLarge(const std::vector<std::string>& paths);

}  // namespace atrest::cli
