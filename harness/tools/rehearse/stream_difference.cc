#include "harness/tools/rehearse/stream_difference.h"

#include <algorithm>
#include <utility>

#include "harness/base/text.h"

namespace atrest::rehearse {
namespace {

using std::to_string;

std::string Messages(uint64_t count) { return Counted(count, "message"); }

// Describes how the position of a consumer is wrong, or returns "". Only the messages in SERVED
// count, because a server moves a consumer past those that are gone.
std::string WhatIsWrong(const MessageList& served, const Consumer& stored, const Consumer& seen) {
  if (!stored.is_known || !seen.is_known) return "";
  if (const uint64_t again = served.CountWithin(seen.acknowledged, stored.acknowledged))
    return "would again receive " + Messages(again) + " that it has already acknowledged";
  // The server has replayed deliveries from a Raft log, or has made them to one of its own streams.
  if (seen.deliveries > stored.deliveries && seen.delivered >= stored.delivered) return "";
  if (const uint64_t skipped = served.CountWithin(stored.delivered, seen.delivered))
    return "would never receive " + Messages(skipped);
  if (const uint64_t again = served.CountWithin(seen.delivered, stored.delivered))
    return "would receive " + Messages(again) + " a second time, marked as new";
  const uint64_t there = served.CountWithin(stored.acknowledged, stored.delivered);
  if (there == 0) return "";
  const uint64_t first = served.From()->sequence;
  const auto gone = static_cast<uint64_t>(
      std::ranges::count_if(stored.pending_sequences, [&](uint64_t it) { return it < first; }));
  const uint64_t owed = std::min(stored.pending - gone, there);
  if (seen.pending < owed) {
    return "would miss the redelivery of " + Messages(owed - seen.pending) +
           " that it has not acknowledged";
  }
  return "";
}

void CompareConsumers(const Stream& stored, const Stream& seen, const ReadTime& time,
                      Difference& difference) {
  for (const auto& [name, consumer] : stored.consumers) {
    if (seen.silent_consumers.contains(name)) continue;
    const auto found = seen.consumers.find(name);
    if (found == seen.consumers.end()) {
      const bool has_timed_out = !difference.is_absent && consumer.idle_limit_ns <= time.uptime_ns;
      if (!has_timed_out) difference.lost_consumers.push_back(name);
      continue;
    }
    const std::string wrong = WhatIsWrong(seen.messages, consumer, found->second);
    if (!wrong.empty()) difference.wrong_consumers.push_back(name + " " + wrong);
  }
}

// Decides whether there is evidence that the stream's own rules removed a missing message.
class Excuses {
 public:
  Excuses(const Stream& seen, int64_t now_ns) : left_(seen.additions), now_ns_(now_ns) {
    if (!seen.messages.empty()) first_served_ = seen.messages.From()->sequence;
  }

  bool Covers(const Message& message) {
    if (message.expires_ns <= now_ns_) return true;
    if (left_.fired_schedules.contains(message.subject_digest)) return true;
    for (const auto& [first, last] : left_.taken) {
      if (first <= message.sequence && message.sequence <= last) return true;
    }
    const auto newer = left_.by_subject.find(message.subject_digest);
    if (newer != left_.by_subject.end() && UseOne(newer->second)) return true;
    return message.sequence < first_served_ && UseOne(left_.oldest_removed_max);
  }

 private:
  static bool UseOne(uint64_t& count) { return count > 0 && count-- > 0; }

  Additions left_;
  const int64_t now_ns_;
  uint64_t first_served_ = 0;
};

void CompareMessages(const Stream& stored, const Stream& seen, int64_t now_ns,
                     Difference& difference) {
  Excuses excuses(seen, now_ns);
  Sequences returned;
  auto served = seen.messages.From();
  for (auto message = stored.messages.From(); !message.done(); message.Next()) {
    for (; !served.done() && served->sequence < message->sequence; served.Next())
      returned.Add(served->sequence);
    if (served.done() || served->sequence != message->sequence) {
      (excuses.Covers(*message) ? difference.passed : difference.lost).Add(message->sequence);
      continue;
    }
    if (served->digest == message->digest) {
      // The message is served as it was stored.
    } else if (ShortDigest(served->digest) == message->ciphertext_digest) {
      difference.sealed.Add(message->sequence);
    } else if (message->digest == kUnknownDigest) {
      ++difference.unchecked;
    } else {
      difference.changed.Add(message->sequence);
    }
    served.Next();
  }
  for (; !served.done(); served.Next()) {
    const bool is_new = stored.last_used && served->sequence > *stored.last_used;
    if (is_new && seen.additions.repeated.contains(served->sequence)) {
      difference.repeated.Add(served->sequence);
      continue;
    }
    (is_new ? difference.added : returned).Add(served->sequence);
  }
  // Of a store that could not be read, nobody knows what was in it.
  if (stored.unread > 0) {
    difference.unchecked += returned.count;
  } else {
    difference.returned = std::move(returned);
  }
}

}  // namespace

void Sequences::Add(uint64_t sequence) {
  ++count;
  if (!ranges.empty() && !is_cut && ranges.back().to + 1 == sequence) {
    ranges.back().to = sequence;
  } else if (ranges.size() < kRangesMax) {
    ranges.push_back({sequence, sequence});
  } else {
    is_cut = true;
  }
}

std::string Sequences::Text() const {
  std::string text;
  for (const Range& range : ranges) {
    text += (text.empty() ? "" : ", ") + to_string(range.from);
    if (range.to != range.from) text += "-" + to_string(range.to);
  }
  return text + (is_cut ? " and more" : "");
}

uint64_t Difference::Weight() const {
  return lost.count + returned.count + repeated.count + changed.count + sealed.count + more +
         lost_consumers.size() + wrong_consumers.size() + (is_absent ? 1 : 0);
}

Result<std::vector<Difference>> Compare(const Contents& stored, const Contents& seen,
                                        const ReadTime& time) {
  const Stream none;
  std::vector<Difference> differences;
  for (const auto& [name, stream] : stored) {
    const auto found = seen.find(name);
    const Stream& served = found == seen.end() ? none : found->second;
    Difference& difference = differences.emplace_back();
    difference.stream = name;
    difference.stored = stream.messages.size();
    difference.is_absent = found == seen.end() || served.is_offline;
    difference.is_unanswered = served.is_unanswered || !served.silent_consumers.empty();
    difference.trouble = served.trouble;
    if (served.is_unanswered) continue;
    difference.stalls_at = served.stalls_at;
    difference.more = served.more;
    CompareMessages(stream, served, time.now_ns, difference);
    CompareConsumers(stream, served, time, difference);
    ATREST_TRY(stream.messages.status());
    ATREST_TRY(served.messages.status());
  }
  return differences;
}

}  // namespace atrest::rehearse
