// The store that is being moved, as the move needs it: the messages that each channel keeps under
// the server's limits, and its durable subscriptions. The server may still be running; a record
// that it is just writing is left for the next run.
// Errors: those of the store, and kCorrupt if durable subscriptions may have been lost. A message
// that cannot be read is data.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/tools/move/durables.h"
#include "harness/tools/move/sequence_ranges.h"
#include "reference/base/status.h"

namespace atrest::moving {

// How much of a channel a server keeps; 0 means no limit.
struct ChannelLimits {
  uint64_t messages = 0;
  uint64_t bytes = 0;
  int64_t age_ns = 0;
};

struct SourceOptions {
  stores::Location location;  // Where the store was opened.
  // If empty, every message in the store counts, including those that limits have removed.
  std::function<ChannelLimits(const std::string& channel)> limits = {};
  bool as_stored = false;         // Treat payloads that no key decrypts as plaintext.
  bool has_keys = false;          // Whether the store was opened with any key.
  bool without_raft_log = false;  // Move the messages of a cluster node without its durables.
};

struct Overview {
  uint64_t next = 1;  // The sequence that the channel assigns next.
  SequenceRanges sequences;
  uint64_t largest = 0;  // The sequence of the largest message.
  uint64_t largest_bytes = 0;
  uint64_t stored_bytes = 0;
};

struct MessageToMove {
  uint64_t sequence = 0;  // 0 for damage between messages.
  int64_t timestamp_ns = 0;
  std::string reply;
  ByteView payload;        // Valid only during the call.
  std::string why;         // Why the message cannot be read; empty if it can.
  bool is_locked = false;  // It cannot be read because no key decrypts it.
};
using TakeMessage = std::function<Status(const MessageToMove& message)>;

// A subscription beyond the end of its stream would skip the next messages that are published.
void KeepWithinStream(Durable& durable, uint64_t last_sequence);

class SourceStore {
 public:
  // STORE and OPTIONS are borrowed.
  SourceStore(stores::Store& store, const SourceOptions& options)
      : store_(store), options_(options) {}

  Result<std::vector<std::string>> Channels();
  // Describes what the limits keep at NOW_NS. Later calls of Read skip the other messages.
  Result<Overview> Survey(const std::string& channel, int64_t now_ns);
  // Passes each message from sequence FROM on to TAKE, until TAKE returns an error.
  Status Read(const std::string& channel, uint64_t from, const TakeMessage& take);
  // Returns the durable subscriptions by channel.
  Result<std::map<std::string, std::vector<Durable>>> Durables();
  // The number of messages that each key has decrypted, by the name of the key.
  const std::map<std::string, uint64_t>& opened_by() const { return opened_by_; }

 private:
  stores::Store& store_;
  const SourceOptions& options_;
  std::map<std::string, uint64_t> first_kept_;  // By channel.
  std::map<std::string, uint64_t> opened_by_;
};

}  // namespace atrest::moving
