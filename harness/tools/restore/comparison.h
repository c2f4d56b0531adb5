// Compares the messages of a stream on a server with those of its source: sequence, time, subject,
// headers and payload of each.
// Errors: those of the source's cursor. Memory: a few bits for each message.
// Ownership: image and workers are borrowed. Threads: one caller.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/stores/jetstream/named_hash.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/backup/stream_image.h"

namespace atrest::restore {

using stores::jetstream::Sequences;

struct MessageDifferences {
  Sequences identical = {};
  // The server may remove these by the stream's own rules, and it has.
  Sequences expired = {};
  Sequences acknowledged = {};
  Sequences missing = {};  // The other messages that only the source has.
  Sequences foreign = {};  // The server has these, and the source has none or another message.
  uint64_t newer = 0;      // The server's messages after the source's last sequence.
  uint64_t unseen = 0;     // The server counts so many more messages than were compared.
};

// A checksum of a series of messages, which covers all that a MessageComparison compares.
class MessageDigest {
 public:
  void Add(const stores::FoundMessage& message);
  uint64_t messages() const { return messages_; }
  bool operator==(const MessageDigest& other) const {
    return messages_ == other.messages_ && sum_ == other.sum_;
  }

 private:
  stores::jetstream::NamedHash hash_{"restore"};
  Bytes covered_;
  uint64_t messages_ = 0;
  uint64_t sum_ = 0;
};

class MessageComparison {
 public:
  // NOW_NS returns the time on the server.
  MessageComparison(const backup::StreamImage& image, const stores::Workers& workers,
                    std::function<int64_t()> now_ns);

  // Call this first, with the state of the stream when its snapshot began.
  void Begin(const client::StreamState& state) { state_ = state; }
  // Takes the next record of the snapshot.
  void Take(const stores::FoundMessage& record);
  // Whether the server has another message under a sequence of the source.
  bool has_conflict() const { return has_conflict_; }
  // Whether there were more records than the stream has messages.
  bool has_deleted_records() const { return records_ > state_.messages; }
  // DELETED: the sequences that the server reports as deleted. Only needed if there were records of
  // such messages.
  Result<MessageDifferences> Finish(const Sequences& deleted);

 private:
  void PassSourceMessage();

  const backup::StreamImage& image_;
  const std::function<int64_t()> now_ns_;
  const stores::jetstream::StreamRules rules_;
  const std::vector<stores::jetstream::ConsumerFiles> consumers_;
  const stores::jetstream::Acknowledgements acknowledgements_;
  backup::ImageCursor source_;
  bool has_source_message_ = false;
  client::StreamState state_;
  uint64_t records_ = 0;
  uint64_t last_record_ = 0;
  bool has_conflict_ = false;
  // `expired` and `acknowledged` hold all messages that the server may remove.
  MessageDifferences found_;
  Sequences newer_;
};

}  // namespace atrest::restore
