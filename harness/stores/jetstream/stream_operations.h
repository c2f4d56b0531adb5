// The operations in the Raft log of a stream, decoded one after the other.
// Errors: none. What cannot be decoded is skipped and recorded in the state of the log.
// Memory: one entry of the log. Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/stores/jetstream/raft_log.h"

namespace atrest::stores::jetstream {

// A message as the leader proposed it. Each node decides for itself whether to store it.
struct ProposedMessage {
  // The sequence of the previous message, plus the number of proposals that were ever rejected.
  uint64_t counter = 0;
  int64_t timestamp_ns = 0;
  std::string_view subject = {};
  ByteView header = {};
  ByteView payload = {};
  bool has_flags = false;   // Servers write them since 2.11.
  bool is_sourced = false;  // It comes from a source or a mirror.
  // The place in an atomic batch, counted from 1; 0 outside of a batch.
  uint64_t batch_position = 0;
  std::string_view batch = {};
  bool ends_batch = false;

  // A mirror proposes an empty message for a sequence that its origin has deleted.
  bool is_skip() const {
    return subject.empty() && timestamp_ns == 0 && header.empty() && payload.empty();
  }
};

struct Purge {
  std::string filter = {};  // Empty for all subjects.
  uint64_t before = 0;      // Messages below this sequence are removed; 0 if `keep` decides.
  uint64_t keep = 0;        // The number of matching messages that stay.
  bool is_partial = false;  // It has a filter, a sequence or a number to keep.
  uint64_t last = 0;        // The last sequence that the leader had when it proposed the purge.
};

struct StreamOperation {
  enum class Kind { kMessage, kDelete, kSkipRange, kPurge, kSnapshot, kOther };
  Kind kind = Kind::kOther;
  uint64_t number = 0;  // Counts the operations of one log, from 1.
  ProposedMessage message = {};
  uint64_t sequence = 0;  // The deleted message, or the end of the skipped range.
  Purge purge = {};
  StreamSnapshot snapshot = {};
};

class StreamOperations {
 public:
  // GROUP is borrowed. The group's snapshot, if it has one, is the first operation.
  explicit StreamOperations(const RaftFolder& group) : log_(group) {}

  // Returns false at the end.
  bool Next();
  // Valid until the next call of Next.
  const StreamOperation& operation() const { return operation_; }
  // Its entry is the one that holds the operation.
  const RaftLog& log() const { return log_; }

 private:
  bool Decode(uint8_t type, ByteView data);
  bool DecodeSnapshot(ByteView data);
  bool DecodeMessage(uint64_t code, ByteView body);
  bool DecodeRemoval(uint64_t code, ByteView body);

  RaftLog log_;
  size_t next_part_ = 0;
  Bytes decompressed_;
  StreamOperation operation_;
};

}  // namespace atrest::stores::jetstream
