// The message that a rehearsal publishes to the copy, and the search for it on the disk.
// Threads: none shared.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "reference/env/posix_env.h"

namespace atrest::rehearse {

inline constexpr char kCanary[] = "a message that atrest published in a rehearsal";

// Whether a file directly in FOLDER has it in clear.
inline bool HasCanary(const std::string& folder) {
  constexpr uint64_t kFileSizeMax = 64u << 20;
  env::PosixFileSystem files;
  const auto names = files.List(folder);
  if (!names.ok()) return false;
  return std::ranges::any_of(names.value(), [&](const env::DirectoryEntry& entry) {
    const auto bytes = env::ReadWhole(files, folder + "/" + entry.name, kFileSizeMax);
    return bytes.ok() && AsText(bytes.value()).find(kCanary) != std::string_view::npos;
  });
}

}  // namespace atrest::rehearse
