// Which messages of a slice a server that opens the store finds, and where they are (standalone.md
// 1.7): those that the index names, or, where the index does not hold, those that are in the data
// file. So of a file that a server is writing to only what it has finished writing is taken.
// Not for messages that a server would not find: slice_messages.h goes on behind damage.
// Memory: 32 bytes for each message of the slice.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/stores/stan/contents.h"
#include "harness/stores/stan/frames.h"
#include "harness/stores/stan/record_walk.h"
#include "reference/base/status.h"

namespace atrest::stores {

struct ServedMessage {
  uint64_t sequence = 0;
  uint64_t offset = 0;  // of the record's header
  uint32_t size = 0;    // of the record's payload
  int64_t timestamp_ns = 0;
};

struct ServedSlice {
  std::vector<ServedMessage> messages;  // by sequence, each once
  // Of the data file, where the index does not hold; else what the index names is looked at by
  // ReadServed alone.
  DamageList damage;
  bool follows_index = false;
};

// INDEX: null if there is none. For files that grow it is to be opened before DATA.
ServedSlice FindServed(Source& data, Source* index, const Checksum& checksum);

// Appends the messages that INDEX names beyond the last one of SLICE. A server writes a message
// before its index entry, so these were stored and have been lost; ReadServed fails for them.
void AddCutOff(Source& index, const Checksum& checksum, ServedSlice& slice);

// Errors: kCorrupt where MESSAGE is not at its place. What it holds is valid as DATA has it.
Result<Message> ReadServed(Source& data, const ServedMessage& message, const Checksum& checksum);

}  // namespace atrest::stores
