// Splits a round with many waiting messages into parts. A client that has filled its window waits
// for answers. If the answers to the first part go out early, the client works while the server
// handles the rest.
// Each part that contains a publish is synced, so a server whose syncs reach a disk splits only
// rounds without requests, such as those that hold a subscriber's acknowledgements.
// Threads: pure functions, except that IsInMemory asks for the type of a file system.
#pragma once

#include <cstddef>
#include <string>

namespace atrest::server {

// In a smaller part, the system calls cost more than the overlap gains.
inline constexpr size_t kPartMessagesMin = 192;

// How many of the WAITING messages form the next part; 0 if the round itself should take them all.
size_t NextPart(size_t waiting);

// Whether the existing directory PATH is on a file system in memory, where a sync costs nothing.
bool IsInMemory(const std::string& path);

}  // namespace atrest::server
