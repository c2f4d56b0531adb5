#include "harness/tools/copies/jetstream/doubtful_messages.h"

#include <algorithm>
#include <optional>

#include "harness/base/text.h"
#include "harness/tools/copies/jetstream/cut_messages.h"
#include "harness/tools/copies/jetstream/merge_logs.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::Doubt;
using stores::jetstream::Doubts;
using stores::jetstream::Retention;
using stores::jetstream::Sequences;

// Judges the messages that HOLDER has and REMOVER shows as removed.
class CopyConflict {
 public:
  CopyConflict(const StreamCopy& holder, const StreamCopy& remover,
               const std::vector<StreamCopy*>& copies)
      : holder_(holder),
        remover_(remover),
        is_remover_current_(IsCurrentReplica(remover, copies)),
        retention_(stores::jetstream::RulesOf(remover.files.meta.json).retention),
        acknowledgements_(remover.files.consumers) {
    // Between the nodes of a cluster, the Raft logs decide.
    if (!holder.replayed || !remover.replayed) unexplained_ = UnexplainedAbsences(holder, remover);
  }

  // Returns nothing if no server would go on serving the message.
  std::optional<Doubt> DoubtAbout(uint64_t sequence) const {
    const bool is_removed_by_holder =
        holder_.contents.expiring.Contains(sequence) ||
        (holder_.replayed && !holder_.replayed->held.Contains(sequence));
    if (is_removed_by_holder) return std::nullopt;
    if (const auto doubt = stores::jetstream::DoubtAbout(sequence, unexplained_)) return doubt;
    if (IsHolderBehind()) return std::nullopt;
    if (AreOfOneGroup(holder_, remover_)) {
      const bool agrees =
          is_remover_current_ && stores::jetstream::DoubtAbout(sequence, holder_.contents.doubts);
      return agrees || IsConsumed(sequence) ? std::nullopt : std::optional(Doubt::kDiverged);
    }
    const bool is_proven = IsRemoverLater() && remover_.contents.RecordsRemovalOf(sequence);
    return is_proven ? Doubt::kRemovedInOtherCopy : Doubt::kAbsentFromOtherCopy;
  }

 private:
  // If the holder has gone further, the two copies were used independently of each other.
  bool IsRemoverLater() const {
    const stores::jetstream::Place& own = holder_.contents.last;
    const stores::jetstream::Place& other = remover_.contents.last;
    return own.sequence <= other.sequence &&
           (other.timestamp_ns == 0 || own.timestamp_ns <= other.timestamp_ns);
  }

  // Whether the Raft logs of the cluster prove that the holder is outdated.
  bool IsHolderBehind() const {
    if (AreOfOneGroup(holder_, remover_)) return IsLogBehind(holder_, remover_);
    if (is_remover_current_ && IsRemoverLater()) return true;
    return holder_.assignment && remover_.assignment &&
           remover_.metadata->log.IsAheadOf(holder_.metadata->log);
  }

  // Each replica of a queue removes a message when it learns that no consumer needs it, which the
  // log of the stream does not record.
  bool IsConsumed(uint64_t sequence) const {
    return retention_ == Retention::kInterest ||
           (retention_ == Retention::kWorkQueue && acknowledgements_.MayBeAcknowledged(sequence));
  }

  const StreamCopy& holder_;
  const StreamCopy& remover_;
  const bool is_remover_current_;
  const Retention retention_;
  const stores::jetstream::Acknowledgements acknowledgements_;
  Doubts unexplained_;
};

// Adds to DOUBTS the messages of HOLDER that another copy has removed, unless they are stale.
// Returns those that are.
Sequences CompareWithOthers(const StreamCopy& holder, const MergedStream& merged, Doubts& doubts) {
  Sequences stale;
  Doubts own;
  for (const StreamCopy* other : merged.copies) {
    if (other == &holder) continue;
    const CopyConflict conflict(holder, *other, merged.copies);
    Sequences outdated;
    Doubts found;
    holder.contents.held.Without(other->contents.held).ForEach([&](uint64_t sequence) {
      if (!other->contents.WasRemoved(sequence)) return;
      const auto doubt =
          merged.disputed.Contains(sequence) ? Doubt::kDiverged : conflict.DoubtAbout(sequence);
      (doubt ? found[*doubt] : outdated).Add(sequence);
    });
    stale = stale.With(outdated);
    for (const auto& [doubt, messages] : found) AddDoubt(doubt, messages, own);
  }
  for (const auto& [doubt, messages] : own) AddDoubt(doubt, messages.Without(stale), doubts);
  return stale;
}

void SetAside(const Doubts& doubts, StreamContents& contents) {
  for (const auto& [doubt, messages] : doubts)
    AddDoubt(doubt, contents.Release(messages), contents.set_aside);
}

}  // namespace

SettledDoubts SettleDoubts(const MergedStream& merged, DoubtPolicy policy) {
  Doubts doubts;
  Sequences stale;
  for (const StreamCopy* copy : merged.copies)
    stale = stale.With(CompareWithOthers(*copy, merged, doubts));
  // A message that is stale in one copy stays in doubt if it is not stale in another one.
  stale = stale.Without(AllIn(doubts));
  for (StreamCopy* copy : merged.copies) {
    copy->contents.Discard(stale);
    for (const auto& [doubt, messages] : copy->contents.doubts) AddDoubt(doubt, messages, doubts);
  }
  SettledDoubts settled;
  settled.stale = stale.size();
  for (const auto& [doubt, messages] : DoubtsAbout(AllIn(doubts), doubts)) {
    const bool is_kept = policy == DoubtPolicy::kKeep || IsWeak(doubt);
    (is_kept ? settled.kept : settled.set_aside)[doubt] = messages;
  }
  for (StreamCopy* copy : merged.copies) SetAside(settled.set_aside, copy->contents);
  // The repair of a copy may have set messages aside already.
  for (const StreamCopy* copy : merged.copies) {
    for (const auto& [doubt, messages] : copy->contents.set_aside)
      AddDoubt(doubt, messages, settled.set_aside);
  }
  for (StreamCopy* copy : merged.earlier)
    SetAside({{Doubt::kOtherStream, copy->contents.held}}, copy->contents);
  for (StreamCopy* copy : merged.deleted) copy->contents.Discard(Sequences(copy->contents.held));
  return settled;
}

std::string LostRangesText(const std::vector<stores::jetstream::SequenceRange>& ranges) {
  constexpr size_t kRangesShownMax = 1000;
  uint64_t count = 0;
  std::vector<std::string> shown;
  for (const stores::jetstream::SequenceRange& range : ranges) {
    count += range.size();
    if (shown.size() == kRangesShownMax) continue;
    shown.push_back(std::to_string(range.first) +
                    (range.size() > 1 ? " to " + std::to_string(range.last) : ""));
  }
  return Counted(count, "message") + ", sequence " + Join(shown) +
         (shown.size() < ranges.size() ? " and more" : "");
}

std::vector<std::string> KeptWarnings(const Doubts& doubts, const std::string& configuration) {
  const stores::jetstream::StreamRules rules = stores::jetstream::RulesOf(configuration);
  std::vector<std::string> warnings;
  for (const auto& [doubt, messages] : doubts) {
    std::string& text = warnings.emplace_back("kept " + LostRangesText(messages.Ranges()) +
                                              ". The doubt about each: " + Explain(doubt));
    if (IsWeak(doubt)) continue;
    if (rules.max_messages > 0 || rules.max_bytes > 0)
      text += ". It counts against the stream's limits, and can displace an older message";
    text += ". To leave such messages out, use the output of `atrest rescue` as the source";
  }
  return warnings;
}

}  // namespace atrest::rescue
