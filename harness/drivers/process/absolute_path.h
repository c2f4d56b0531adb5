// Makes a path fit for a hook, an adapter or a server, which may have another working directory.
// Errors: a path that is empty or cannot be resolved is returned unchanged.
// Threads: none may change the working directory meanwhile.
#pragma once

#include <filesystem>
#include <string>
#include <system_error>

namespace atrest::driver {

inline std::string AsAbsolutePath(const std::string& path) {
  if (path.empty() || path.starts_with('/')) return path;
  std::error_code error;
  const auto absolute = std::filesystem::weakly_canonical(std::filesystem::path(".") / path, error);
  return error ? path : absolute.string();
}

}  // namespace atrest::driver
