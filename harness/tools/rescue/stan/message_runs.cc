#include "harness/tools/rescue/stan/message_runs.h"

#include <algorithm>
#include <iterator>
#include <map>

#include "harness/stores/stan/frames.h"

namespace atrest::rescue {
namespace {

// Bounds the records that must be skipped to reach the middle of a run.
constexpr uint64_t kRunBytesMax = 1 << 20;

bool IsDropped(const stores::StoredMessage& message, const selection::MessageSelection& selection) {
  stores::FoundMessage found;
  found.subject = message.subject;
  found.sequence = message.place.sequence;
  found.timestamp_ns = message.timestamp_ns;
  return !selection.Keeps(found);
}

// If the checksum is wrong, decryption can still authenticate the payload, and the index the rest.
RecordState StateOfRecord(const stores::StoredMessage& message, const RunCollector& collector) {
  if (message.subject != collector.channel || message.place.sequence == 0 ||
      (message.opened_by.empty() && !message.crc_ok))
    return RecordState::kDamaged;
  if (collector.selection != nullptr && IsDropped(message, *collector.selection))
    return RecordState::kDropped;
  if (!message.crc_ok && message.index != stores::IndexState::kAgrees)
    return RecordState::kUnverified;
  if (collector.marks_empty && message.data_size.value_or(0) == 0) return RecordState::kEmpty;
  return message.cipher && message.opened_by.empty() ? RecordState::kLocked : RecordState::kIntact;
}

void Include(uint64_t sequence, int64_t timestamp_ns, RunCollector& to) {
  if (sequence == 0) return;
  const bool is_first = to.last_sequence == 0;
  to.first_sequence = is_first ? sequence : std::min(to.first_sequence, sequence);
  to.first_ns = is_first ? timestamp_ns : std::min(to.first_ns, timestamp_ns);
  to.last_sequence = std::max(to.last_sequence, sequence);
  to.last_ns = std::max(to.last_ns, timestamp_ns);
}

// Adds the sequences of RUN that CHOSEN, which is indexed by the last sequence, does not have yet.
void FillFrom(size_t copy, const MessageRun& run, std::map<uint64_t, ChosenRun>& chosen) {
  uint64_t next = run.first;
  for (auto taken = chosen.lower_bound(next);
       taken != chosen.end() && taken->second.first <= run.last; ++taken) {
    const uint64_t taken_first = taken->second.first;
    if (taken_first > next) chosen[taken_first - 1] = {copy, &run, next, taken_first - 1};
    if (taken->second.last >= run.last) return;
    next = taken->second.last + 1;
  }
  chosen[run.last] = {copy, &run, next, run.last};
}

}  // namespace

void RunCollector::Add(const stores::StoredMessage& message) {
  // Not even its sequence can be believed. Slice::garbled has that of the index.
  if (!message.crc_ok && message.index == stores::IndexState::kDiffers) return;
  if (runs.empty()) first_subject = message.subject;
  has_one_subject = has_one_subject && message.subject == first_subject;
  has_decrypted = has_decrypted || !message.opened_by.empty();
  const stores::Place& place = message.place;
  const RecordState state = StateOfRecord(message, *this);
  if (message.crc_ok) Include(place.sequence, message.timestamp_ns, *this);
  const auto continues = [&](const MessageRun& run) {
    return run.slice == place.slice && run.offset + run.bytes == place.offset &&
           place.sequence != 0 && run.last == place.sequence - 1 && run.state == state &&
           run.opened_by == message.opened_by && run.inner_layer == message.inner_layer &&
           run.bytes < kRunBytesMax;
  };
  if (runs.empty() || !continues(runs.back()))
    runs.push_back({place.sequence, 0, place.slice, place.offset, 0, state, message.opened_by});
  runs.back().last = place.sequence;
  runs.back().inner_layer = message.inner_layer;
  runs.back().time_sum += static_cast<uint64_t>(message.timestamp_ns);
  runs.back().bytes += stores::kFrameHeaderBytes + message.record_size;
}

void RunCollector::Append(RunCollector later) {
  if (later.runs.empty()) return;
  if (runs.empty()) first_subject = later.first_subject;
  has_one_subject =
      has_one_subject && later.has_one_subject && later.first_subject == first_subject;
  has_decrypted = has_decrypted || later.has_decrypted;
  Include(later.first_sequence, later.first_ns, *this);
  Include(later.last_sequence, later.last_ns, *this);
  std::ranges::move(later.runs, std::back_inserter(runs));
}

bool RunCollector::Has(uint64_t sequence, int64_t timestamp_ns) const {
  if (timestamp_ns < first_ns || timestamp_ns > last_ns) return false;
  const auto run = std::ranges::lower_bound(runs, sequence, {}, &MessageRun::last);
  return run != runs.end() && run->first <= sequence && sequence <= run->last &&
         (run->state == RecordState::kIntact || run->state == RecordState::kDropped);
}

bool RunCollector::IsReplacedBy(const RunCollector& other) const {
  // An empty message has the time of the one after it, so it can be newer than the one it replaces.
  const auto is_empty = [](const MessageRun& run) { return run.state == RecordState::kEmpty; };
  return other.first_sequence != 0 && other.first_sequence <= last_sequence &&
         last_ns < other.first_ns && !(is_empty(other.runs.front()) && other.first_sequence > 1);
}

void Selection::DiscardBefore(uint64_t first) {
  std::erase_if(kept, [&](const inspect::NumberRun& run) { return run.last + 1 < first; });
  const uint64_t oldest = kept.empty() ? first : std::min(first, kept.front().first);
  std::erase_if(chosen, [&](const ChosenRun& part) { return part.last < oldest; });
  if (oldest < 2) return;
  seen = inspect::DifferenceOf(seen, {{0, 0, oldest - 1}});
  left_locked = inspect::DifferenceOf(left_locked, {{0, 0, oldest - 1}});
}

Selection SelectMessages(const std::vector<const RunCollector*>& copies) {
  Selection selection;
  std::map<uint64_t, ChosenRun> chosen;
  for (const RecordState state :
       {RecordState::kDropped, RecordState::kIntact, RecordState::kLocked, RecordState::kEmpty,
        RecordState::kUnverified, RecordState::kDamaged}) {
    for (size_t copy = 0; copy < copies.size(); ++copy) {
      if (copies[copy] == nullptr) continue;
      for (auto run = copies[copy]->runs.rbegin(); run != copies[copy]->runs.rend(); ++run) {
        if (run->state != state) continue;
        selection.seen.push_back({0, run->first, run->last});
        const size_t parts = chosen.size();
        if (state == RecordState::kLocked && copies[copy]->has_decrypted) {
          selection.left_locked.push_back({0, run->first, run->last});
        } else if (state != RecordState::kDamaged) {
          FillFrom(copy, *run, chosen);
        }
        // In a single copy, a sequence that is taken already is itself the damage.
        if (state == RecordState::kUnverified && (copies.size() == 1 || chosen.size() > parts))
          selection.unverified += run->last - run->first + 1;
      }
    }
  }
  for (const auto& [last, part] : chosen) {
    const bool is_dropped = part.run->state == RecordState::kDropped;
    if (!is_dropped) selection.chosen.push_back(part);
    inspect::AppendRun(is_dropped ? selection.dropped : selection.kept, {0, part.first, part.last});
  }
  selection.seen = inspect::UnionOf(std::move(selection.seen));
  selection.left_locked =
      inspect::DifferenceOf(inspect::UnionOf(std::move(selection.left_locked)), selection.kept);
  return selection;
}

}  // namespace atrest::rescue
