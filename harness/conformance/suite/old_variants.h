// The ids of the variants of JetStream scenarios on old stores (scenario/jetstream/old_stores.h).
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

namespace atrest::suite {

inline constexpr std::string_view kJetstreamFolder = "jetstream/";
// The variant of "jetstream/keys/rotation" is "jetstream/old/keys/rotation".
inline constexpr std::string_view kOldFolder = "jetstream/old/";

// Whether `path`, which is an id or a pattern, is that folder or lies in it.
inline bool IsOldVariant(const std::string& path) { return (path + "/").starts_with(kOldFolder); }

// Empty for an id that can have no variant.
inline std::string OldVariantOf(const std::string& id) {
  if (!id.starts_with(kJetstreamFolder) || IsOldVariant(id)) return "";
  return std::string(kOldFolder) + id.substr(kJetstreamFolder.size());
}

}  // namespace atrest::suite
