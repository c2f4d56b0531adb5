// Which bytes of a file are a key that has not sealed anything yet.
// Threads: pure.
#pragma once

#include "harness/stores/format.h"
#include "harness/stores/keys/new_key.h"

namespace atrest::rescue {

// READINGS: a key as it was given, then what it may stand for. Returns the one that
// keys::ReadNewKey chooses, or the first if that cannot choose.
inline const stores::NamedKey& AsTyped(const stores::NamedKeys& readings) {
  const auto meant = keys::ReadNewKey(readings.front().key);
  for (const stores::NamedKey& key : readings) {
    if (meant.ok() && key.key == meant.value().key) return key;
  }
  return readings.front();
}

}  // namespace atrest::rescue
