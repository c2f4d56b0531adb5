// Describes the messages of a channel as runs of neighbouring records, and chooses the best record
// for each sequence among several copies. An undamaged megabyte is one run, so memory grows with
// the damage rather than with the number of messages.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/stan/inspection.h"
#include "harness/tools/common/message_selection.h"

namespace atrest::rescue {

enum class RecordState {
  kDamaged,
  kUnverified,  // Its payload is authentic, but nothing confirms its sequence and its time.
  // A cluster node stores an empty message in place of one that it has skipped (cluster.md 3g).
  kEmpty,
  kLocked,  // Intact, but none of the keys decrypts it.
  kIntact,
  kDropped,  // The user's selection leaves it out.
};

// Records that lie next to each other in one slice, have consecutive sequences, and are alike.
struct MessageRun {
  uint64_t first = 0;
  uint64_t last = 0;
  uint64_t slice = 0;
  uint64_t offset = 0;
  uint64_t bytes = 0;  // Including the records' headers.
  RecordState state = RecordState::kDamaged;
  std::vector<stores::KeyNumber> opened_by = {};
  uint64_t time_sum = 0;  // Of the timestamps, which are the same in every copy of a message.
  stores::InnerLayer inner_layer = stores::InnerLayer::kNone;
};

// Collects the runs of messages that arrive in the order of their files.
struct RunCollector {
  std::string channel;
  const selection::MessageSelection* selection = nullptr;  // Null if it keeps everything.
  bool marks_empty = false;                                // Otherwise no record is kEmpty.
  std::vector<MessageRun> runs = {};
  std::string first_subject = {};
  bool has_one_subject = true;
  bool has_decrypted = false;  // Some key decrypts one of the messages.
  // The extremes of the messages with a valid checksum. All are 0 if there is none.
  uint64_t first_sequence = 0;
  uint64_t last_sequence = 0;
  int64_t first_ns = 0;
  int64_t last_ns = 0;

  void Add(const stores::StoredMessage& message);
  // LATER holds the next slice of the same channel.
  void Append(RunCollector later);
  // Whether a readable record has this message. If the runs are out of order, it may be overlooked.
  bool Has(uint64_t sequence, int64_t timestamp_ns) const;
  // Whether OTHER uses the same sequences again, for messages that are all newer.
  bool IsReplacedBy(const RunCollector& other) const;
};

// The sequences FIRST to LAST of a run.
struct ChosenRun {
  size_t copy = 0;
  const MessageRun* run = nullptr;
  uint64_t first = 0;
  uint64_t last = 0;
};

struct Selection {
  std::vector<ChosenRun> chosen;  // In the order of their sequences, which do not overlap.
  // The others are as UnionOf returns them.
  inspect::NumberRuns kept;
  inspect::NumberRuns seen;  // The sequences of all records, including the damaged ones.
  // Intact, but left out: the keys decrypt other messages, so a server would stop at these.
  inspect::NumberRuns left_locked;
  inspect::NumberRuns dropped;
  uint64_t unverified = 0;  // The records in that state which no other copy replaces.

  // Leaves out the messages that a gap separates from FIRST and all later sequences.
  void DiscardBefore(uint64_t first);
};

// COPIES has null for a copy that lacks the channel. The result points into it. Among equally good
// records the first copy wins, and within one copy the last record, as it does for a server.
Selection SelectMessages(const std::vector<const RunCollector*>& copies);

}  // namespace atrest::rescue
