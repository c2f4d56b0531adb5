#include "harness/tools/copies/jetstream/settlement.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/analysis/jetstream/conservation.h"
#include "harness/tools/copies/jetstream/copy_witness.h"
#include "harness/tools/copies/jetstream/doubtful_messages.h"
#include "harness/tools/copies/jetstream/earlier_streams.h"
#include "harness/tools/copies/jetstream/merge_consumers.h"
#include "harness/tools/copies/jetstream/merge_logs.h"
#include "harness/tools/copies/jetstream/older_copies.h"
#include "harness/tools/copies/jetstream/stream_limits.h"

namespace atrest::rescue {
namespace {

using analysis::jetstream::Witness;
using stores::Proof;
using stores::jetstream::ConsumerFiles;
using stores::jetstream::Doubt;
using stores::jetstream::Doubts;
using stores::jetstream::Retention;
using stores::jetstream::Sequences;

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

void AddFactsOfLaterCopy(const StreamCopy& copy, MergedStream& merged, Witness& witness) {
  witness.is_backup = copy.backup != nullptr;
  witness.read_records = [&copy](const Witness::Visitor& visit) {
    const stores::Workers alone;
    for (CopyCursor cursor(copy, alone); cursor.NextRecord();) visit(cursor.message());
  };
  if (std::ranges::none_of(merged.copies,
                           [&](const auto* it) { return MayBeRecreated(copy, *it); }))
    return;
  witness.recreated_ns = CreatedNs(copy);
  merged.changed_settings.insert("the time at which the stream was created");
}

// A queue gets back what only the positions of doubtful consumers have removed from COPY.
Witness CallAsWitness(StreamCopy& copy, MergedStream& merged) {
  StreamContents& contents = copy.contents;
  Witness witness = WitnessOf(copy);
  witness.is_among_older_copies = merged.has_older_copies;
  if (merged.has_older_copies) AddFactsOfLaterCopy(copy, merged, witness);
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

void SetAside(const Doubts& doubts, StreamContents& contents) {
  for (const auto& [doubt, messages] : doubts)
    AddDoubt(doubt, contents.Release(messages), contents.set_aside);
}

Sequences HeldByAny(const std::vector<StreamCopy*>& copies) {
  Sequences held;
  for (const StreamCopy* copy : copies) held = held.With(copy->contents.held);
  return held;
}

class Settlement {
 public:
  Settlement(MergedStream& merged, DoubtPolicy policy) : merged_(merged), policy_(policy) {}

  SettledDoubts Run() {
    SeparateStaleReplicas();
    Rule();
    policy_.keeps_older ? KeepOlder() : DecideAboutOlder();
    Apply();
    for (const std::vector<StreamCopy*>& copies : EarlierStreamsOf(merged_)) SettleEarlier(copies);
    if (policy_.destination == Destination::kStream && !merged_.copies.empty()) FitIntoStream();
    ReturnToUndelivered(policy_.keeps_older, merged_);
    // The repair of a copy may have set messages aside too.
    for (const StreamCopy* copy : merged_.copies) {
      for (const auto& [doubt, messages] : copy->contents.set_aside)
        AddDoubt(doubt, messages, settled_.set_aside);
    }
    if (policy_.keeps_older && !returned_.empty()) {
      Warn("kept " + LostRangesText(returned_.Ranges()) +
           ", that only an older copy has, as requested. Messages that a client has deleted or "
           "erased on purpose may be among them");
    }
    account_.is_overruled = policy_.keeps_older;
    account_.changed_settings = {merged_.changed_settings.begin(), merged_.changed_settings.end()};
    return std::move(settled_);
  }

 private:
  using Fate = OlderAccount::Fate;
  using Evidence = OlderAccount::Evidence;

  void Warn(std::string text) { merged_.remarks.to_check.push_back(std::move(text)); }

  // A node that has missed the deletion of its stream can carry its messages over to the next one.
  void SeparateStaleReplicas() {
    if (merged_.copies.size() < 2) return;
    for (StreamCopy* copy : merged_.copies) {
      const Sequences stale = OlderThanStream(*copy);
      if (stale.empty()) continue;
      if (std::ranges::none_of(merged_.copies, [&](auto* it) { return HasReused(*it, stale); })) {
        older_than_stream_ = older_than_stream_.With(stale);
      } else if (policy_.destination == Destination::kAllVersions) {
        AddDoubt(Doubt::kOtherStream, stale, copy->contents.doubts);
      } else {
        SplitOffEarlierStream(stale, *copy, merged_);
      }
    }
  }

  void Rule() {
    std::vector<Witness> witnesses;
    witnesses.reserve(merged_.copies.size());
    for (StreamCopy* copy : merged_.copies) witnesses.push_back(CallAsWitness(*copy, merged_));
    for (size_t i = 0; i < witnesses.size(); ++i)
      HoldAgain(RemovedBySpreadGap(witnesses[i], witnesses), merged_.copies[i]->contents);
    ruling_ = RuleOnCopies(witnesses);
    // They may be of a deleted stream whose successor has no message yet.
    AddDoubt(Doubt::kDiverged,
             older_than_stream_.SharedWith(ruling_.divided)
                 .Without(ruling_.removed.All().With(AllIn(ruling_.doubts))),
             ruling_.doubts);
    if (merged_.is_only_in_older_copies) {
      const Sequences held = HeldByAny(merged_.copies);
      AddDoubt(Doubt::kOnlyInOlderCopy, held, ruling_.doubts);
      ruling_.doubts = DoubtsAbout(held.Without(ruling_.removed.All()), ruling_.doubts);
    }
    const auto fork = std::ranges::min_element(witnesses, {}, &Witness::forks_after);
    if (fork != witnesses.end() && fork->forks_after != UINT64_MAX)
      Warn("the copies have different messages after sequence " +
           std::to_string(fork->forks_after));
  }

  Sequences InDoubt(Doubt doubt) const {
    return ruling_.doubts.contains(doubt) ? ruling_.doubts.at(doubt) : Sequences();
  }

  // Enters MESSAGES, which only older copies have, in the account.
  void Enter(Fate fate, Sequences messages) {
    const auto take = [&](Evidence evidence, const Sequences& part) {
      account_.Add(fate, evidence, messages.SharedWith(part).size());
      messages = messages.Without(part);
    };
    const Sequences removed = ruling_.removed.All();
    take(Evidence::kDeletion, removed.SharedWith(ruling_.may_be_erased));
    take(Evidence::kAcknowledgement, ruling_.removed.By(Proof::kAcknowledgement));
    take(Evidence::kReplacement, ruling_.removed.By(Proof::kReplacement));
    take(Evidence::kLimit, ruling_.removed.By(Proof::kLimit));
    take(Evidence::kReplication, removed);
    take(Evidence::kDeletion, InDoubt(Doubt::kRemovedInOtherCopy));
    take(Evidence::kChangedSetting, ruling_.by_changed_setting);
    account_.Add(fate, Evidence::kNone, messages.size());
  }

  void KeepOlder() {
    returned_ = ruling_.removed.All()
                    .With(InDoubt(Doubt::kRemovedInOtherCopy))
                    .With(InDoubt(Doubt::kOnlyInOlderCopy));
    Enter(Fate::kKept, returned_);
    ruling_.removed = {};
    ruling_.doubts = DoubtsAbout(AllIn(ruling_.doubts).Without(returned_), ruling_.doubts);
    AddDoubt(Doubt::kOnlyInOlderCopy, returned_, ruling_.doubts);
  }

  void DecideAboutOlder() {
    const Sequences unproven = InDoubt(Doubt::kOnlyInOlderCopy);
    const Sequences deleted = InDoubt(Doubt::kRemovedInOtherCopy);
    const Sequences leaving = policy_.sets_older_aside ? unproven.With(deleted) : deleted;
    const Sequences unsaved = leaving.SharedWith(ruling_.may_be_erased);
    returned_ = unproven.Without(leaving);
    Enter(Fate::kKept, returned_);
    Enter(Fate::kSetAside, leaving.Without(unsaved));
    Enter(Fate::kLeftOut, ruling_.removed.All().With(unsaved));
    ruling_.removed.Add(Proof::kTombstone, unsaved);
    ruling_.doubts = DoubtsAbout(AllIn(ruling_.doubts).Without(unsaved), ruling_.doubts);
    const Sequences dropped = ruling_.removed.All().SharedWith(ruling_.may_be_erased);
    if (!dropped.empty()) {
      Warn("left out " + LostRangesText(dropped.Ranges()) +
           ", without saving them. They may have been erased, and the files do not show whether "
           "their removal was wanted. Keep the older copy until you know");
    }
    const Sequences saved = deleted.Without(unsaved);
    if (!saved.empty() && !policy_.sets_older_aside) {
      Warn("set aside " + LostRangesText(saved.Ranges()) +
           ". A later copy has removed them, but the files do not show whether that was wanted");
    }
    account_.has_unproven_loss = !dropped.empty() || (!saved.empty() && !policy_.sets_older_aside);
  }

  bool IsKept(Doubt doubt) const {
    if (doubt == Doubt::kOnlyInOlderCopy) return policy_.keeps_older || !policy_.sets_older_aside;
    if (doubt == Doubt::kRemovedInOtherCopy) return false;
    return IsWeak(doubt) || !policy_.sets_returned_aside;
  }

  void Apply() {
    Doubts leaving;
    for (const auto& [doubt, messages] : ruling_.doubts)
      (IsKept(doubt) ? settled_.kept : leaving)[doubt] = messages;
    for (StreamCopy* copy : merged_.copies) {
      for (const auto& [proof, messages] : ruling_.removed) copy->contents.Discard(proof, messages);
      SetAside(leaving, copy->contents);
    }
  }

  // COPIES are those of one stream that has the same name, or that the cluster has deleted.
  void SettleEarlier(const std::vector<StreamCopy*>& copies) {
    const uint64_t messages = HeldByAny(copies).size();
    const bool only_lags =
        std::ranges::count(merged_.deleted, copies.front()) > 0 && !merged_.may_be_backup;
    const Evidence evidence = only_lags ? Evidence::kReplication : Evidence::kOtherStream;
    const bool has_lines = policy_.destination == Destination::kAllVersions;
    Sequences appended;
    if (policy_.keeps_older && !has_lines) appended = AppendEarlierStream(copies, merged_);
    returned_ = returned_.With(appended);
    AddDoubt(Doubt::kOnlyInOlderCopy, appended, settled_.kept);
    account_.Add(Fate::kKept, evidence, appended.size());
    const Fate fate = merged_.copies.empty() ? Fate::kLeftOut
                      : has_lines            ? Fate::kKept
                                             : Fate::kSetAside;
    account_.Add(fate, evidence, messages - appended.size());
    for (StreamCopy* copy : copies) {
      if (std::ranges::count(merged_.copies, copy) > 0) continue;
      // The copy may be the backup of a stream whose place a new one has taken.
      if (!merged_.copies.empty())
        SetAside({{Doubt::kOtherStream, copy->contents.held}}, copy->contents);
      copy->contents.Discard(Proof::kDeletedStream, Sequences(copy->contents.held));
    }
    if (policy_.keeps_older && !has_lines && messages > appended.size()) {
      Warn("set aside " + Counted(messages - appended.size(), "message") +
           " of the other stream of this name, which a mirror or a bucket has no place for");
    }
  }

  void FitIntoStream() {
    for (StreamCopy* copy : merged_.copies) {
      if (!copy->contents.oversized.empty())
        SetAside({{Doubt::kTooLarge, copy->contents.oversized}}, copy->contents);
    }
    if (merged_.copies.size() < 2 && returned_.empty()) return;
    if (policy_.keeps_older) {
      account_.new_settings = MakeRoom(returned_, merged_);
      if (!account_.new_settings.empty())
        Warn("changed " + Join(account_.new_settings) + ", so that a server keeps all messages");
      return;
    }
    // Where the copies agree, the stream itself had no room for more either.
    if (settled_.kept.empty() && merged_.changed_settings.empty()) return;
    const std::vector<std::string> settings = SettingsWithoutRoom(merged_, returned_);
    account_.lacks_room = !settings.empty();
    if (!account_.lacks_room) return;
    Warn("under the stream's " + Join(settings, " and ") +
         ", a server removes some of the merged messages at its first start. --keep-older makes "
         "room for them");
  }

  MergedStream& merged_;
  const DoubtPolicy policy_;
  analysis::jetstream::Ruling ruling_;
  SettledDoubts settled_;
  OlderAccount& account_ = settled_.older;
  Sequences older_than_stream_;
  Sequences returned_;  // The kept messages that only older copies have.
};

}  // namespace

SettledDoubts Conserve(MergedStream& merged, DoubtPolicy policy) {
  return Settlement(merged, policy).Run();
}

}  // namespace atrest::rescue
