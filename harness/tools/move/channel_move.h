// Brings the messages of one channel into its stream, from where the stream ends: what it has is
// the only memory of a move, so a broken one goes on without doubling or leaving out any. Sequences
// stay as they were; where the channel has a hole, so has the stream.
// Errors: kIo and kNotFound where the connection broke; kInvalid where the server refuses. A
// message that cannot be read ends the channel, not the move.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "harness/tools/move/client_names.h"
#include "harness/tools/move/message_window.h"
#include "harness/tools/move/source_store.h"
#include "harness/tools/move/target_stream.h"

namespace atrest::moving {

struct ChannelToMove {
  std::string name;
  std::string stream;
  StreamRules rules;
  Pacing pacing = Pacing::kOneByOne;
  bool skips_unreadable = false;
};

// What became of it, over all attempts.
struct Brought {
  SequenceRanges skipped;   // that cannot be read; 0 stands for damage between messages
  uint64_t stopped_at = 0;  // the message that ended it; 0 for such damage
  std::string stopped_why;  // "" where all were read
  bool is_locked = false;   // no key opens it
};

// Checks that MESSAGE fits the server's PAYLOAD_MAX and the stream's RULES.
Status CheckSize(const std::string& channel, const MessageToMove& message, uint64_t payload_max,
                 const StreamRules& rules);

class ChannelMove {
 public:
  // PROGRESS gets the sequence that was sent last.
  ChannelMove(SourceStore& store, const ChannelToMove& channel,
              std::function<void(uint64_t)> progress)
      : store_(store), channel_(channel), progress_(std::move(progress)) {}

  // To be called again with a new connection where one broke.
  Status Bring(Connection& connection, Brought& brought);
  // The highest sequence that the server has confirmed.
  uint64_t confirmed() const { return confirmed_; }

 private:
  Status Begin(const StreamState& state);
  Status Take(const MessageToMove& message, Brought& brought);
  Status FillHole(uint64_t to);
  // Of the hole before BEHIND.
  Status DeletePlaceholders(uint64_t first, uint64_t behind);
  Status Purge(uint64_t up_to);
  // Whether a purge can remove the placeholders from FIRST on.
  bool CanPurge(uint64_t first) const {
    return first <= begins_at_ && !channel_.rules.denies_purge;
  }

  SourceStore& store_;
  const ChannelToMove channel_;
  const std::function<void(uint64_t)> progress_;
  // Of one attempt.
  Connection* connection_ = nullptr;
  MessageWindow* window_ = nullptr;
  uint64_t confirmed_ = 0;
  uint64_t next_ = 1;       // the sequence that the stream gives next
  uint64_t hole_from_ = 0;  // the first placeholder at its end; 0 where there is none
  uint64_t begins_at_ = 0;  // its first sequence
};

}  // namespace atrest::moving
