#include "harness/tools/copies/jetstream/accounting.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/analysis/jetstream/conservation.h"
#include "harness/tools/copies/jetstream/copy_witness.h"
#include "harness/tools/copies/jetstream/doubtful_messages.h"
#include "harness/tools/copies/jetstream/merge_consumers.h"
#include "harness/tools/copies/jetstream/merge_logs.h"
#include "harness/tools/copies/jetstream/merged_cursor.h"
#include "harness/tools/copies/jetstream/older_copies.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

using analysis::jetstream::Witness;
using stores::jetstream::ConsumerFiles;
using stores::jetstream::Doubt;
using stores::jetstream::Doubts;
using stores::jetstream::Retention;
using stores::jetstream::Sequences;

// Tells the versions of contested sequences apart. The copies must come in the order of their
// preference, because the first held version is the one that was written.
class Versions {
 public:
  explicit Versions(Sequences contested) : contested_(std::move(contested)) {}

  void BeginCopy() { unheld_.clear(); }

  // Whether the record is neither the written message nor a duplicate of an earlier record.
  bool IsOther(const StreamCopy& copy, const CopyCursor& cursor) {
    const stores::FoundMessage& message = cursor.message();
    if (!contested_.Contains(message.sequence)) return false;
    const stores::Digest32 digest = stores::jetstream::ContentDigest(message);
    if (!cursor.is_repeat() && !copy.contents.held.Contains(message.sequence)) {
      unheld_.insert(digest);
      return false;
    }
    const bool is_written = !cursor.is_repeat() && written_.insert(message.sequence).second;
    return !unheld_.contains(digest) && known_.insert(digest).second && !is_written;
  }

 private:
  const Sequences contested_;
  std::set<uint64_t> written_;
  std::set<stores::Digest32> known_;
  std::set<stores::Digest32> unheld_;  // Those of the current copy that are removed or set aside.
};

// Shows VISIT the other versions, and with WITH_DOUBTFUL also StreamContents::set_aside.
Status VisitRecords(const std::vector<const StreamCopy*>& copies, const Sequences& differing,
                    bool with_doubtful, const SetAsideVisitor& visit) {
  Sequences contested = differing;
  for (const StreamCopy* copy : copies) contested = contested.With(copy->contents.repeated);
  Versions versions(contested);
  const stores::Workers alone;
  for (const StreamCopy* copy : copies) {
    const StreamContents& contents = copy->contents;
    if (contested.empty() && (!with_doubtful || contents.set_aside.empty())) continue;
    versions.BeginCopy();
    uint64_t read = 0;
    for (CopyCursor cursor(*copy, alone); cursor.NextRecord(); ++read) {
      auto doubt = with_doubtful && !cursor.is_repeat()
                       ? DoubtAbout(cursor.message().sequence, contents.set_aside)
                       : std::nullopt;
      if (versions.IsOther(*copy, cursor)) doubt = Doubt::kOtherVersion;
      if (doubt) ATREST_TRY(visit(*copy, cursor.message(), *doubt));
    }
    if (read < contents.recorded.size() + contents.repeats) return ChangedMeanwhile(*copy);
  }
  return {};
}

// Counts the records that are in WRITTEN, and all repeats, as duplicates.
RecordAccount AccountOfCopy(const StreamContents& contents, const Sequences& written) {
  Sequences rest = contents.recorded;
  const auto take = [&](const Sequences& part) {
    const uint64_t before = rest.size();
    rest = rest.Without(part);
    return before - rest.size();
  };
  RecordAccount account;
  account.read = contents.recorded.size() + contents.repeats;
  account.duplicates = take(contents.held.SharedWith(written)) + contents.repeats;
  account.set_aside = take(AllIn(contents.set_aside));
  account.dropped = take(contents.unselected);
  for (const auto& [proof, messages] : contents.proofs) account.Remove(proof, take(messages));
  return account;
}

bool HasAllConsumers(const StreamCopy& copy, const std::vector<StreamCopy*>& copies) {
  std::set<std::string> own;
  for (const ConsumerFiles& consumer : copy.files.consumers) own.insert(consumer.name);
  return std::ranges::all_of(copies, [&](const StreamCopy* other) {
    return std::ranges::all_of(other->files.consumers,
                               [&](const ConsumerFiles& it) { return own.contains(it.name); });
  });
}

void HoldAgain(const Sequences& messages, StreamContents& contents) {
  if (messages.empty()) return;
  contents.held = contents.held.With(messages);
  contents.removed = contents.removed.Without(messages);
  contents.proofs = contents.proofs.Without(messages);
}

// A queue gets back what only the positions of doubtful consumers have removed from COPY.
Witness CallAsWitness(StreamCopy& copy, const MergedStream& merged) {
  StreamContents& contents = copy.contents;
  Witness witness = WitnessOf(copy);
  witness.is_among_older_copies = merged.has_older_copies;
  const StreamCopy& latest = *merged.copies.front();
  if (merged.has_older_copies && !AreOfOneGroup(copy, latest) &&
      contents.held != latest.contents.held.Within({0, contents.last.sequence}))
    witness.forks_after = EndOfCommonHistory(copy, latest);
  const Retention retention = stores::jetstream::RulesOf(copy.files.meta.json).retention;
  if (retention == Retention::kLimits || merged.copies.size() < 2) return witness;
  witness.is_misled =
      merged.misplaced.contains(&copy) ||
      analysis::jetstream::HasImpossibleConsumer(copy.files, contents.last.sequence);
  for (const auto& [consumer, messages] : merged.undelivered)
    witness.undelivered = witness.undelivered.With(messages);
  if (merged.abandoned.contains(&copy)) witness.abandoned = merged.abandoned.at(&copy);
  witness.has_all_consumers =
      retention == Retention::kWorkQueue || HasAllConsumers(copy, merged.copies);
  if (witness.is_misled || !witness.has_all_consumers) HoldAgain(contents.acknowledged, contents);
  // The abandoned messages are all that the missing consumers still needed.
  witness.has_all_consumers = witness.has_all_consumers || merged.has_older_copies;
  return witness;
}

bool IsKept(Doubt doubt, DoubtPolicy policy) {
  if (doubt == Doubt::kOnlyInOlderCopy) return !policy.sets_older_aside;
  if (doubt == Doubt::kRemovedInOtherCopy || doubt == Doubt::kRemovedInEarlierCopy) return false;
  return IsWeak(doubt) || !policy.sets_returned_aside;
}

void SetAside(const Doubts& doubts, StreamContents& contents) {
  for (const auto& [doubt, messages] : doubts)
    AddDoubt(doubt, contents.Release(messages), contents.set_aside);
}

}  // namespace

SettledDoubts Conserve(MergedStream& merged, DoubtPolicy policy) {
  std::vector<Witness> witnesses;
  witnesses.reserve(merged.copies.size());
  for (StreamCopy* copy : merged.copies) witnesses.push_back(CallAsWitness(*copy, merged));
  for (size_t i = 0; i < witnesses.size(); ++i)
    HoldAgain(RemovedBySpreadGap(witnesses[i], witnesses), merged.copies[i]->contents);
  analysis::jetstream::Ruling ruling = RuleOnCopies(witnesses);
  if (merged.is_only_in_older_copies) {
    Sequences held;
    for (const StreamCopy* copy : merged.copies) held = held.With(copy->contents.held);
    AddDoubt(Doubt::kOnlyInOlderCopy, held, ruling.doubts);
    ruling.doubts = DoubtsAbout(held.Without(ruling.removed.All()), ruling.doubts);
  }
  const auto fork = std::ranges::min_element(witnesses, {}, &Witness::forks_after);
  if (fork != witnesses.end() && fork->forks_after != UINT64_MAX) {
    merged.remarks.to_check.push_back("the copies have different messages after sequence " +
                                      std::to_string(fork->forks_after));
  }
  if (!ruling.possibly_purged.empty()) {
    merged.remarks.to_check.push_back(
        "left out " + LostRangesText(ruling.possibly_purged.Ranges()) +
        ", without saving them. Clients have purged, deleted or erased them, and the files do not "
        "show which. If that was an accident, export them from the older copy alone");
  }
  SettledDoubts settled;
  settled.stale = ruling.removed.All().size();
  Doubts leaving;
  for (const auto& [doubt, messages] : ruling.doubts)
    (IsKept(doubt, policy) ? settled.kept : leaving)[doubt] = messages;
  for (StreamCopy* copy : merged.copies) {
    for (const auto& [proof, messages] : ruling.removed) copy->contents.Discard(proof, messages);
    SetAside(leaving, copy->contents);
    // The repair of a copy may have set messages aside already.
    for (const auto& [doubt, messages] : copy->contents.set_aside)
      AddDoubt(doubt, messages, settled.set_aside);
  }
  for (StreamCopy* copy : merged.earlier)
    SetAside({{Doubt::kOtherStream, copy->contents.held}}, copy->contents);
  for (StreamCopy* copy : merged.deleted) {
    // The copy may be the backup of a stream whose place a new one has taken.
    if (!merged.copies.empty())
      SetAside({{Doubt::kOtherStream, copy->contents.held}}, copy->contents);
    copy->contents.Discard(stores::Proof::kDeletedStream, Sequences(copy->contents.held));
  }
  ReturnToUndelivered(merged);
  return settled;
}

Result<StreamAccount> AccountFor(const std::vector<const StreamCopy*>& copies,
                                 const std::vector<const StreamCopy*>& unused,
                                 const WrittenStream& written) {
  std::vector<uint64_t> contested;
  const auto note = [&](const StreamCopy&, const stores::FoundMessage& message, Doubt) {
    contested.push_back(message.sequence);
    return Status();
  };
  ATREST_TRY(VisitRecords(copies, written.differing, false, note));
  StreamAccount account{{}, contested.size(), Sequences::Of(contested)};
  RecordAccount& records = account.records;
  for (const StreamCopy* copy : copies) records += AccountOfCopy(copy->contents, written.messages);
  for (const StreamCopy* copy : unused) {
    records += AccountOfCopy(copy->contents, {});
    ATREST_TRY(VisitRecords({copy}, {}, false, note));
  }
  records.written = written.messages.size();
  records.set_aside += contested.size();
  records.duplicates -= std::min(records.duplicates, records.written + contested.size());
  ATREST_TRY(records.Check((copies.empty() ? unused : copies).front()->folder.shown));
  return account;
}

Status ForEachSetAside(const std::vector<const StreamCopy*>& copies, const Sequences& differing,
                       const SetAsideVisitor& visit) {
  return VisitRecords(copies, differing, true, visit);
}

}  // namespace atrest::rescue
