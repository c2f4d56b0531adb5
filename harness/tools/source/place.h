// Where a folder really is: formats of stores have names in the folders above it.
// Threads: pure.
#pragma once

#include <filesystem>
#include <string>
#include <system_error>

namespace atrest::source {

// The path without links and dots; as it was given where that cannot be told.
inline std::string PlaceOf(const std::string& directory) {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::canonical(directory, error);
  return error ? directory : path.string();
}

}  // namespace atrest::source
