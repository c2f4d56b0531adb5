// Reduces a path, or the words of a server, to what is the same in every scenario, stream and run.
// Threads: pure functions.
#pragma once

#include <string>

namespace atrest::verdict {

// MESSAGE with a `*` in place of numbers, quoted text, and the names of nodes, accounts, streams,
// consumers, channels and keys. As a glob pattern, the result matches MESSAGE.
std::string MessagePattern(const std::string& message);

}  // namespace atrest::verdict
