#include "harness/tools/rescue/stan/message_runs.h"

#include <algorithm>
#include <iterator>
#include <map>

#include "harness/stores/stan/frames.h"

namespace atrest::rescue {
namespace {

// Bounds the records that must be skipped to reach the middle of a run.
constexpr uint64_t kRunBytesMax = 1 << 20;

// Authenticated decryption is stronger evidence than the checksum.
RecordState StateOfRecord(const stores::StoredMessage& message, const std::string& channel) {
  if (message.subject != channel || message.place.sequence == 0) return RecordState::kDamaged;
  if (!message.opened_by.empty()) return RecordState::kIntact;
  if (!message.crc_ok) return RecordState::kDamaged;
  return message.cipher ? RecordState::kLocked : RecordState::kIntact;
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
  if (runs.empty()) first_subject = message.subject;
  has_one_subject = has_one_subject && message.subject == first_subject;
  const std::pair rank(message.crc_ok, message.timestamp_ns);
  if (!message.opened_by.empty() && (newest_key == 0 || rank >= newest_rank)) {
    newest_key = message.opened_by.front();
    newest_rank = rank;
  }
  const stores::Place& place = message.place;
  const RecordState state = StateOfRecord(message, channel);
  const auto continues = [&](const MessageRun& run) {
    return run.slice == place.slice && run.offset + run.bytes == place.offset &&
           place.sequence != 0 && run.last == place.sequence - 1 && run.state == state &&
           run.opened_by == message.opened_by && run.bytes < kRunBytesMax;
  };
  if (runs.empty() || !continues(runs.back()))
    runs.push_back({place.sequence, 0, place.slice, place.offset, 0, state, message.opened_by});
  runs.back().last = place.sequence;
  runs.back().bytes += stores::kFrameHeaderBytes + message.record_size;
}

void RunCollector::Append(RunCollector later) {
  if (later.runs.empty()) return;
  if (runs.empty()) first_subject = later.first_subject;
  has_one_subject =
      has_one_subject && later.has_one_subject && later.first_subject == first_subject;
  if (later.newest_key != 0 && (newest_key == 0 || later.newest_rank >= newest_rank)) {
    newest_key = later.newest_key;
    newest_rank = later.newest_rank;
  }
  std::ranges::move(later.runs, std::back_inserter(runs));
}

Selection SelectMessages(const std::vector<const RunCollector*>& copies) {
  Selection selection;
  std::map<uint64_t, ChosenRun> chosen;
  for (const RecordState state :
       {RecordState::kIntact, RecordState::kLocked, RecordState::kDamaged}) {
    for (size_t copy = 0; copy < copies.size(); ++copy) {
      if (copies[copy] == nullptr) continue;
      for (auto run = copies[copy]->runs.rbegin(); run != copies[copy]->runs.rend(); ++run) {
        if (run->state != state) continue;
        selection.seen.push_back({0, run->first, run->last});
        if (state == RecordState::kLocked && copies[copy]->newest_key != 0) {
          selection.left_locked.push_back({0, run->first, run->last});
        } else if (state != RecordState::kDamaged) {
          FillFrom(copy, *run, chosen);
        }
      }
    }
  }
  for (const auto& [last, part] : chosen) {
    selection.chosen.push_back(part);
    inspect::AppendRun(selection.kept, {0, part.first, part.last});
  }
  selection.seen = inspect::UnionOf(std::move(selection.seen));
  selection.left_locked =
      inspect::DifferenceOf(inspect::UnionOf(std::move(selection.left_locked)), selection.kept);
  return selection;
}

}  // namespace atrest::rescue
