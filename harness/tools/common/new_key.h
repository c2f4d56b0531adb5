// Which bytes of a file are a key that has not sealed anything yet.
// Threads: pure.
#pragma once

#include "harness/stores/format.h"

namespace atrest::rescue {

// The text that somebody typed, without what an editor adds. READINGS: a key as it was given, then
// what it may stand for.
inline const stores::NamedKey& AsTyped(const stores::NamedKeys& readings) {
  const stores::NamedKey* typed = &readings.front();
  for (const stores::NamedKey& key : readings) {
    const bool is_text = key.name.ends_with("read as UTF-16") ||
                         key.name.ends_with("without its byte order mark") ||
                         key.name.ends_with("without its trailing newline");
    if (is_text) typed = &key;  // each takes off more than the one before
  }
  return *typed;
}

}  // namespace atrest::rescue
