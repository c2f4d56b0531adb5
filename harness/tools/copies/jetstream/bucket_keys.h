// What clients get from a merged key-value bucket or object store. They read only the last message
// of each key, so a value below a delete marker is as good as lost. The name of an object counts as
// a key here, and its description as a value.
// Memory: the subjects of the stream. Ownership: all is borrowed. Threads: one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

bool HasKeys(const StreamCopy& copy);
// Whether MESSAGE is a delete marker, or the description of a deleted object.
bool HidesKey(const stores::FoundMessage& message);

struct KeyChanges {
  // How many keys of the older copy were deleted or overwritten since, whatever the merge keeps.
  uint64_t deletions = 0;
  uint64_t overwrites = 0;
  // The keys that were deleted after the older copy, and that have a whole value below the markers.
  std::vector<std::string> deleted = {};
  stores::jetstream::Sequences markers = {};
  // The keys that have a value from before the older copy, and a current one from after it.
  std::vector<std::string> overwritten = {};
  stores::jetstream::Sequences later_messages = {};  // Of those keys.
  // The keys that get a value back, although a removed record has a newer one.
  std::vector<std::string> stale = {};
  bool has_old_value_back = false;           // Some key gets a value from before the older copy.
  std::vector<std::string> incomplete = {};  // The objects whose last description lacks chunks.
};

// SINCE is the last sequence of the older copy, or 0. If CHOSEN is set, only its markers are to be
// dropped, whatever their age. These two functions read all COPIES.
KeyChanges ChangesOfKeys(const std::vector<StreamCopy*>& copies, uint64_t since,
                         const std::optional<stores::jetstream::Sequences>& chosen);

// Returns those of the REMOVED records that give a key a newer value, with their chunks.
stores::jetstream::Sequences NewestValuesAmong(const stores::jetstream::Sequences& removed,
                                               const std::vector<StreamCopy*>& copies);

}  // namespace atrest::rescue
