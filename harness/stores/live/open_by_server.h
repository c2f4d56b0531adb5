// Asks /proc whether a NATS server is writing to a store. This finds a server that is idle or in
// the middle of a write, but only if this user can see its process.
// Errors: what cannot be read gives false. Threads: any.
#pragma once

#include <string>
#include <vector>

namespace atrest::stores::live {

// Whether a server has a store file below DIRECTORIES, which have no links, open for writing.
bool IsOpenByServer(const std::vector<std::string>& directories);

}  // namespace atrest::stores::live
