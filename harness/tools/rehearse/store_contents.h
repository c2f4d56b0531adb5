// A summary of what a store holds for clients: the digests of the messages of each stream or
// channel, and the positions of its consumers. It is made from the files before a rehearsal, and
// again from what a server serves; stream_difference.h compares the two.
// Errors: those of the store and of the Spool. Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/store.h"
#include "harness/tools/rehearse/message_list.h"

namespace atrest::rehearse {

struct Consumer {
  bool is_known = false;      // Whether the position is known.
  uint64_t acknowledged = 0;  // All messages up to this sequence are acknowledged.
  uint64_t delivered = 0;
  uint64_t pending = 0;     // The number of messages that are delivered and not acknowledged.
  uint64_t deliveries = 0;  // JetStream's count of deliveries; 0 for NATS Streaming.
  // A server removes the consumer when it has been unused for this long.
  int64_t idle_limit_ns = stores::kNeverExpires;
  std::vector<uint64_t> pending_sequences = {};  // Ascending.
};

// What explains why a stream has changed while the server ran: it stores messages of its own, from
// schedules, sources or its Raft log, and each of them can remove older ones.
struct Additions {
  std::map<uint32_t, uint64_t> by_subject = {};  // Counted only under max_msgs_per_subject.
  std::set<uint32_t> fired_schedules = {};       // The digests of their subjects.
  uint64_t oldest_removed_max = 0;               // How many max_msgs or max_bytes can have removed.
  // The sequences of the messages that it has copied from an origin a second time.
  std::set<uint64_t> repeated = {};
  // The first and last sequences that other streams have newly copied, if the stream is a queue.
  std::vector<std::pair<uint64_t, uint64_t>> taken = {};
};

struct Stream {
  MessageList messages;
  std::map<std::string, Consumer> consumers;

  // These members describe the files.
  uint64_t unread = 0;  // The number of places that could not be read.
  std::string unread_why;
  // The highest sequence that was ever used, if a server may add messages after it by itself.
  std::optional<uint64_t> last_used;

  // These members describe what a server serves.
  std::string trouble;         // Why it does not serve everything, in its own words.
  bool is_offline = false;     // It lists the stream, but refuses all requests about it.
  bool is_unanswered = false;  // It did not answer in time, so nothing is known.
  uint64_t more = 0;           // Messages that it counts, but whose sequences were not found.
  uint64_t stalls_at = 0;      // A subscriber from the beginning gets nothing from here on.
  Additions additions;
  // The consumers that the cluster has, but whose leaders did not answer for the listing.
  std::set<std::string> silent_consumers;
};
using Contents = std::map<std::string, Stream>;  // By StreamInfo::served_as.

uint64_t CountMessages(const Contents& contents);

struct ContentsOptions {
  stores::ReadMode mode = stores::ReadMode::kServed;
  bool compares_subjects = true;  // Whether the subject is part of Message::digest.
  // Called with every record that is not a deletion.
  std::function<void(const stores::FoundMessage&)> on_message;
};

// Adds the messages, consumers and damage of STORE to CONTENTS, under the names by which a server
// offers the streams. Replicas of a stream are merged.
Status AddContents(stores::Store& store, const ContentsOptions& options, Contents& contents);

// If STREAM has the consumer already, the position that is further ahead is kept.
void AddConsumer(const stores::Consumer& consumer, Stream& stream);

}  // namespace atrest::rehearse
