#include "harness/tools/copies/jetstream/merge_logs.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "harness/base/text.h"
#include "harness/nats/settings.h"
#include "harness/stores/jetstream/cluster_nodes.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::LogTail;
using stores::jetstream::Sequences;

const LogTail* TailOf(const StreamCopy* copy) {
  return copy->replayed ? copy->replayed->tail.get() : nullptr;
}

// The log that a cluster of these nodes would go on with; null if there is none.
const LogTail* LeadingLog(const std::vector<StreamCopy*>& copies) {
  const LogTail* leading = nullptr;
  for (const StreamCopy* copy : copies) {
    const LogTail* tail = TailOf(copy);
    if (tail == nullptr) continue;
    const bool is_better = leading == nullptr || tail->log.IsAheadOf(leading->log) ||
                           (!leading->log.IsAheadOf(tail->log) &&
                            tail->stored_last.sequence > leading->stored_last.sequence);
    if (is_better) leading = tail;
  }
  return leading;
}

// An acknowledged message is on a majority of the replicas, so any half of them has it.
void CheckQuorum(const std::vector<StreamCopy*>& copies, MergeRemarks& remarks) {
  uint64_t replicas = 0;
  uint64_t intact = 0;
  for (const StreamCopy* copy : copies) {
    const LogTail* tail = TailOf(copy);
    if (tail == nullptr) continue;
    replicas = std::max(replicas, nats::StreamSettings(copy->files.meta.json).replicas());
    if (tail->log.loss.empty() && tail->log.unknown.empty()) ++intact;
  }
  if (2 * intact >= replicas) return;
  remarks.to_check.push_back("only " + std::to_string(intact) + " of its " +
                             std::to_string(replicas) +
                             " replicas came with an intact Raft log, so the cluster may have "
                             "acknowledged newer changes than the new store has");
}

// A change in the number of replicas can end a Raft group. The terms and indexes of its log say
// nothing about a later group, and its last entries may never have been committed.
void DropAbandonedLogs(const std::vector<StreamCopy*>& copies) {
  const auto current =
      std::ranges::find_if(copies, [](const StreamCopy* it) { return it->assignment.has_value(); });
  if (current == copies.end()) return;
  const stores::jetstream::Assignment& assigned = (*current)->assignment->stream;
  for (StreamCopy* copy : copies) {
    if (TailOf(copy) == nullptr || !copy->assignment ||
        !(*current)->metadata->log.IsAheadOf(copy->metadata->log))
      continue;
    if (!stores::jetstream::IsReplicated(assigned.configuration) ||
        assigned.group != TailOf(copy)->group->folder.name)
      copy->replayed.reset();
  }
}

// A log of an earlier term may end with entries that the LEADING one has replaced. Its other
// messages count all the same, since the other nodes may have lost them.
void ApplyOvertakenLog(const StreamContents& leading, StreamCopy& copy) {
  const LogTail& tail = *TailOf(&copy);
  const StreamContents& replayed = *copy.replayed;
  StreamContents& contents = copy.contents;
  const Sequences logged = replayed.recorded.Without(contents.recorded);
  if (logged.empty()) return;
  const Sequences uncommitted = logged.Within({tail.committed_last + 1, UINT64_MAX});
  const Sequences unreplaced =
      uncommitted.Within({0, leading.last.sequence}).Without(leading.recorded);
  contents.proofs.Add(stores::Proof::kRaftEntry, uncommitted.Without(unreplaced));
  for (const auto& [proof, messages] : replayed.proofs.About(logged)) {
    if (tail.uncommitted_removals.empty() && proof != stores::Proof::kAcknowledgement)
      contents.proofs.Add(proof, messages);
  }
  contents.tail = replayed.tail;
  contents.recorded = replayed.recorded;
  contents.held = contents.held.With(logged.Without(contents.proofs.All()));
  AddDoubt(stores::jetstream::Doubt::kDiverged, unreplaced.SharedWith(contents.held),
           contents.doubts);
  contents.is_settled = false;
  contents.last.sequence = std::max(contents.last.sequence, contents.held.last());
}

}  // namespace

bool AreOfOneGroup(const StreamCopy& a, const StreamCopy& b) {
  return TailOf(&a) != nullptr && TailOf(&b) != nullptr &&
         TailOf(&a)->group->folder.name == TailOf(&b)->group->folder.name;
}

bool IsCurrentReplica(const StreamCopy& copy, const std::vector<StreamCopy*>& copies) {
  return copy.contents.HasWholeLog() && std::ranges::none_of(copies, [&](const StreamCopy* other) {
           return IsLogBehind(copy, *other);
         });
}

bool IsLogBehind(const StreamCopy& a, const StreamCopy& b) {
  return AreOfOneGroup(a, b) && TailOf(&b)->log.IsAheadOf(TailOf(&a)->log);
}

void ApplyRaftLogs(const std::vector<StreamCopy*>& copies, MergeRemarks& remarks) {
  DropAbandonedLogs(copies);
  CheckQuorum(copies, remarks);
  const LogTail* leading = LeadingLog(copies);
  uint64_t stored_last = 0;
  for (const StreamCopy* copy : copies)
    stored_last = std::max(stored_last, copy->contents.last.sequence);
  uint64_t logged = 0;
  bool is_undecided = false;
  for (StreamCopy* copy : copies) {
    const LogTail* tail = TailOf(copy);
    if (tail == nullptr) continue;
    if (tail->log.last_term != leading->log.last_term) {
      ApplyOvertakenLog(*(*std::ranges::find(copies, leading, TailOf))->replayed, *copy);
      continue;
    }
    // Where another node has applied the same entries, its blocks show what became of them.
    if (tail->undecided > 0 && tail->stored_last.sequence < stored_last) continue;
    is_undecided = is_undecided || tail->undecided > 0;
    copy->contents = *copy->replayed;
    logged = std::max(logged, copy->contents.held.Within({stored_last + 1, UINT64_MAX}).size());
  }
  if (logged > 0) {
    remarks.mended.push_back("stored " + Counted(logged, "message") + " that only a Raft log had");
  }
  if (is_undecided) {
    remarks.to_check.push_back("the messages after sequence " + std::to_string(stored_last) +
                               " come from a Raft log, and the cluster may have rejected or "
                               "changed some of them");
  }
}

void AddLogHistory(const std::vector<StreamCopy*>& copies) {
  const StreamCopy& latest = *copies.front();
  if (!latest.contents.tail || latest.contents.held.size() == latest.contents.last.sequence) return;
  std::vector<StreamCopy*> replicas = copies;
  std::erase_if(replicas, [&](const StreamCopy* it) { return !AreOfOneGroup(*it, latest); });
  auto longest = std::make_shared<stores::jetstream::LogHistory>();
  for (const StreamCopy* copy : replicas) {
    stores::jetstream::LogHistory own = ReadLogHistory(*TailOf(copy));
    if (own.messages.size() > longest->messages.size()) *longest = std::move(own);
  }
  if (longest->messages.empty()) return;
  const Sequences unrecorded = longest->messages.Without(RecordedByAny(copies));
  for (StreamCopy* copy : replicas) {
    StreamContents& contents = copy->contents;
    contents.history = longest;
    unrecorded.ForEach([&](uint64_t sequence) {
      if (contents.CountsAsRemoved(sequence)) contents.only_in_history.Add(sequence);
    });
    contents.recorded = contents.recorded.With(contents.only_in_history);
    contents.removed = contents.removed.With(contents.only_in_history);
    contents.proofs.Add(stores::Proof::kPurge, contents.only_in_history);
  }
}

}  // namespace atrest::rescue
