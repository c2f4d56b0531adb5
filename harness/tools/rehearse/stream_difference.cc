#include "harness/tools/rehearse/stream_difference.h"

#include <algorithm>

namespace atrest::rehearse {
namespace {

using std::to_string;

// Messages of STREAM from behind AFTER up to LAST.
uint64_t CountWithin(const Stream& stream, uint64_t after, uint64_t last) {
  if (after >= last) return 0;
  const auto from = std::ranges::upper_bound(stream.messages, after, {}, &Message::sequence);
  const auto to = std::ranges::upper_bound(stream.messages, last, {}, &Message::sequence);
  return static_cast<uint64_t>(to - from);
}

std::string Messages(uint64_t count) {
  return to_string(count) + (count == 1 ? " message" : " messages");
}

// What is wrong with where a consumer is; "" where nothing is. Servers move one past what is gone.
std::string WhatIsWrong(const Stream& stream, const Consumer& stored, const Consumer& seen) {
  if (!stored.is_known || !seen.is_known) return "";
  if (const uint64_t again = CountWithin(stream, seen.acknowledged, stored.acknowledged))
    return "would again receive " + Messages(again) + " that it has already acknowledged";
  if (const uint64_t skipped = CountWithin(stream, stored.delivered, seen.delivered))
    return "would never receive " + Messages(skipped);
  if (const uint64_t again = CountWithin(stream, seen.delivered, stored.delivered))
    return "would receive " + Messages(again) + " a second time, marked as new";
  const uint64_t there = CountWithin(stream, stored.acknowledged, stored.delivered);
  const uint64_t owed = std::min(stored.pending, there);
  if (seen.pending < owed) {
    return "would miss the redelivery of " + Messages(owed - seen.pending) +
           " that it has not acknowledged";
  }
  return "";
}

void CompareConsumers(const Stream& stored, const Stream& seen, Difference& difference) {
  for (const auto& [name, consumer] : stored.consumers) {
    const auto found = seen.consumers.find(name);
    if (found == seen.consumers.end()) {
      if (!consumer.is_passing) difference.lost_consumers.push_back(name);
      continue;
    }
    const std::string wrong = WhatIsWrong(stored, consumer, found->second);
    if (!wrong.empty()) difference.wrong_consumers.push_back(name + " " + wrong);
  }
}

void CompareMessages(const Stream& stored, const Stream& seen, int64_t now_ns,
                     Difference& difference) {
  auto given = seen.messages.begin();
  const auto end = seen.messages.end();
  Sequences returned;
  for (const Message& message : stored.messages) {
    for (; given != end && given->sequence < message.sequence; ++given)
      returned.Add(given->sequence);
    if (given == end || given->sequence != message.sequence) {
      (message.ends_ns <= now_ns ? difference.passed : difference.lost).Add(message.sequence);
      continue;
    }
    if (message.sealed_sum != 0 && given->sum == message.sealed_sum) {
      difference.sealed.Add(message.sequence);
    } else if (!message.is_known) {
      ++difference.unchecked;
    } else if (given->sum != message.sum) {
      difference.changed.Add(message.sequence);
    }
    ++given;
  }
  for (; given != end; ++given) returned.Add(given->sequence);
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
  return lost.count + returned.count + changed.count + sealed.count + more + lost_consumers.size() +
         wrong_consumers.size() + (is_absent ? 1 : 0);
}

std::vector<Difference> Compare(const Contents& stored, const Contents& seen, int64_t now_ns) {
  std::vector<Difference> differences;
  for (const auto& [name, stream] : stored) {
    Difference& difference = differences.emplace_back();
    difference.stream = name;
    difference.stored = stream.messages.size();
    const auto found = seen.find(name);
    if (found == seen.end()) {
      difference.is_absent = true;
      CompareMessages(stream, {}, now_ns, difference);
      for (const auto& [consumer, unused] : stream.consumers)
        difference.lost_consumers.push_back(consumer);
      continue;
    }
    difference.trouble = found->second.trouble;
    difference.stalls_at = found->second.stalls_at;
    difference.more = found->second.more;
    CompareMessages(stream, found->second, now_ns, difference);
    CompareConsumers(stream, found->second, difference);
  }
  return differences;
}

}  // namespace atrest::rehearse
