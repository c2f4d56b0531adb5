// What the name of a file tells about the way in which a running server writes it.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

namespace atrest::stores::live {

std::string_view NameIn(std::string_view path);
std::string DirectoryOf(const std::string& path);
// Whether PATH is DIRECTORY or lies below it.
bool IsWithin(std::string_view path, std::string_view directory);

// Whether a server keeps its state in such a file. Logs and temporary files are not store files.
bool IsStoreFile(std::string_view name);
// Whether such a file normally only grows, until it is removed or replaced as a whole.
bool IsAppendOnly(std::string_view name);
// Returns the directory of the stream, channel or Raft group to which DIRECTORY belongs.
std::string StreamDirectoryOf(const std::string& directory);

}  // namespace atrest::stores::live
