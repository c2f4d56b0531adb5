// The archive in a stream backup of nats-server 2.15 or later. After "NATSARC1", each entry is
//     uvarint name size | varint time | uvarint sequence | uvarint header size |
//     uvarint payload size | name | headers | payload
// The entries are state.json, consumers/NAME, one for each message with its subject as the name,
// and an empty one. They have no checksums, so those in a damaged S2 chunk stay doubtful.
// Memory: the documents, and one run for each megabyte of messages.
// Errors: those of the expansion. Damage is data. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/stores/archive/expansion.h"
#include "harness/stores/jetstream/index.h"
#include "harness/stores/jetstream/named_hash.h"

namespace atrest::stores::jetstream {

inline constexpr std::string_view kMessageArchiveMagic = "NATSARC1";

// Entries of messages that follow each other, or the bytes of an unknown number of them.
struct MessageRun {
  enum class Kind { kIntact, kDoubtful, kUnreadable };
  Kind kind = Kind::kIntact;
  uint64_t begin = 0;
  uint64_t end = 0;
  uint64_t record_bytes = 0;  // What AppendRecords makes of it.
  uint64_t first_sequence = 0;
  Place last = {};
};

struct MessageArchive {
  struct Document {
    std::string name;
    std::string json;
    bool is_doubtful = false;
  };
  std::vector<Document> documents;
  std::vector<MessageRun> runs;
  bool has_end = false;
};

Result<MessageArchive> ListMessageArchive(archive::Expansion& contents);

// Appends the records of a block (block.h) for RUN, whose entries are BYTES. Those of doubtful
// messages get a wrong checksum.
void AppendRecords(const MessageRun& run, ByteView bytes, const NamedHash& hash, Bytes& to);
// Appends a record without a message. The sequence of AT includes the bit that tells its kind.
void AppendMarkRecord(const Place& at, const NamedHash& hash, Bytes& to);

}  // namespace atrest::stores::jetstream
