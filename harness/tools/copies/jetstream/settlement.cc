#include "harness/tools/copies/jetstream/settlement.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/analysis/jetstream/conservation.h"
#include "harness/tools/copies/jetstream/copy_view.h"
#include "harness/tools/copies/jetstream/doubtful_messages.h"
#include "harness/tools/copies/jetstream/earlier_streams.h"
#include "harness/tools/copies/jetstream/merge_logs.h"
#include "harness/tools/copies/jetstream/older_copies.h"
#include "harness/tools/copies/jetstream/passed_messages.h"
#include "harness/tools/copies/jetstream/since_older_copy.h"
#include "harness/tools/copies/jetstream/stream_limits.h"

namespace atrest::rescue {
namespace {

using analysis::jetstream::CopyView;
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

void AddFactsOfLaterCopy(const StreamCopy& copy, MergedStream& merged, CopyView& view) {
  view.is_backup = copy.backup != nullptr;
  view.read_records = [&copy](const CopyView::Visitor& visit) {
    const stores::Workers alone;
    for (CopyCursor cursor(copy, alone); cursor.NextRecord();) visit(cursor.message());
  };
  if (std::ranges::none_of(merged.copies,
                           [&](const auto* it) { return MayBeRecreated(copy, *it); }))
    return;
  view.recreated_ns = CreatedNs(copy);
  merged.changed_settings.insert("the time at which the stream was created");
}

// A queue gets back what only the positions of doubtful consumers have removed from COPY.
CopyView ViewForMerge(StreamCopy& copy, MergedStream& merged) {
  StreamContents& contents = copy.contents;
  CopyView view = ViewOf(copy);
  view.is_among_older_copies = merged.has_older_copies;
  if (merged.has_older_copies) AddFactsOfLaterCopy(copy, merged, view);
  const Retention retention = stores::jetstream::RulesOf(copy.files.meta.json).retention;
  if (retention == Retention::kLimits || merged.copies.size() < 2) return view;
  view.is_misled = merged.misplaced.contains(&copy) ||
                   analysis::jetstream::HasImpossibleConsumer(copy.files, contents.last.sequence);
  for (const auto& [consumer, messages] : merged.undelivered)
    view.undelivered = view.undelivered.With(messages);
  if (merged.abandoned.contains(&copy)) view.abandoned = merged.abandoned.at(&copy);
  view.has_all_consumers =
      retention == Retention::kWorkQueue || HasAllConsumers(copy, merged.copies);
  if (view.is_misled || !view.has_all_consumers) contents.HoldAgain(contents.acknowledged);
  // The abandoned messages are all that the missing consumers still needed.
  view.has_all_consumers = view.has_all_consumers || merged.has_older_copies;
  return view;
}

void SetAside(const Doubts& doubts, StreamContents& contents) {
  for (const auto& [doubt, messages] : doubts)
    AddDoubt(doubt, contents.Release(messages), contents.set_aside);
}

class Settlement {
 public:
  Settlement(MergedStream& merged, const DoubtPolicy& policy) : merged_(merged), policy_(policy) {}

  SettledDoubts Run() {
    SeparateStaleReplicas();
    FindForks();
    const bool has_latest = !merged_.copies.empty() && !merged_.is_only_in_older_copies;
    const Sequences present = has_latest ? merged_.copies.front()->contents.held : Sequences();
    Compare();
    SinceOlderCopy since(merged_, policy_.wish, differences_, account_);
    merged_.is_named() ? KeepOlder(since) : DecideAboutOlder();
    Apply();
    const Sequences undeleted = since.Recover(policy_.destination != Destination::kAllVersions);
    for (const std::vector<StreamCopy*>& copies : EarlierStreamsOf(merged_)) SettleEarlier(copies);
    if (policy_.destination == Destination::kStream && !merged_.copies.empty()) {
      FitIntoStream(returned_.With(undeleted));
      if (merged_.is_named()) ReturnToUndelivered(merged_);
    }
    // The repair of a copy may have set messages aside too.
    for (const StreamCopy* copy : merged_.copies) {
      for (const auto& [doubt, messages] : copy->contents.set_aside)
        AddDoubt(doubt, messages, settled_.set_aside);
    }
    const Sequences unchosen = returned_.Without(since.undone());
    if (merged_.is_named() && !unchosen.empty()) {
      Warn("kept " + LostRangesText(unchosen.Ranges()) +
           ", that only an older copy has, as requested. Messages that a client has removed on "
           "purpose may be among them");
    }
    account_.has_gained =
        !HeldByAny(merged_.copies).Without(present).empty() || !account_.dropped_markers.empty();
    account_.is_overruled = merged_.is_named();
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
        Warn("a replica has missed that the stream was deleted and created again, and still has " +
             LostRangesText(stale.Ranges()) + ", of the earlier stream");
      }
    }
  }

  // After a rollback, one sequence means different messages in two copies. The stream has room only
  // for those of the latest copy, unless the others get new sequences.
  void FindForks() {
    const bool has_lines = policy_.destination == Destination::kAllVersions;
    Sequences conflicts;
    for (StreamCopy* copy : merged_.copies) {
      const Fork fork = ForkFromLatest(*copy, merged_);
      if (fork.after == UINT64_MAX) continue;
      forks_[copy] = fork.after;
      const Sequences own = copy->contents.held.Within({fork.after + 1, UINT64_MAX});
      if (merged_.is_named() && !has_lines && !copy->leftover && !own.empty()) {
        SplitOffEarlierStream(own, *copy, merged_);
        forks_[copy->leftover.get()] = fork.after;
      } else {
        conflicts = conflicts.With(fork.conflicts);
      }
    }
    account_.Add(has_lines ? Fate::kKept : Fate::kSetAside, Evidence::kOtherHistory,
                 conflicts.size());
  }

  void Compare() {
    std::vector<CopyView> views;
    views.reserve(merged_.copies.size());
    for (StreamCopy* copy : merged_.copies) {
      views.push_back(ViewForMerge(*copy, merged_));
      if (forks_.contains(copy)) views.back().forks_after = forks_.at(copy);
    }
    for (size_t i = 0; i < views.size(); ++i)
      merged_.copies[i]->contents.HoldAgain(RemovedBySpreadGap(views[i], views));
    differences_ = CompareCopies(views);
    // They may be of a deleted stream whose successor has no message yet.
    AddDoubt(Doubt::kDiverged,
             older_than_stream_.SharedWith(differences_.divided)
                 .Without(differences_.removed.All().With(AllIn(differences_.doubts))),
             differences_.doubts);
    if (merged_.is_only_in_older_copies) {
      const Sequences held = HeldByAny(merged_.copies);
      AddDoubt(Doubt::kOnlyInOlderCopy, held, differences_.doubts);
      differences_.doubts =
          DoubtsAbout(held.Without(differences_.removed.All()), differences_.doubts);
    }
    const auto fork = std::ranges::min_element(views, {}, &CopyView::forks_after);
    if (fork != views.end() && fork->forks_after != UINT64_MAX)
      Warn("the copies have different messages after sequence " +
           std::to_string(fork->forks_after));
  }

  Sequences InDoubt(Doubt doubt) const {
    return differences_.doubts.contains(doubt) ? differences_.doubts.at(doubt) : Sequences();
  }

  // Enters MESSAGES, which only older copies have, in the account.
  void Enter(Fate fate, Sequences messages) {
    const auto take = [&](Evidence evidence, const Sequences& part) {
      account_.Add(fate, evidence, messages.SharedWith(part).size());
      messages = messages.Without(part);
    };
    const Sequences removed = differences_.removed.All();
    take(Evidence::kDeletion, removed.SharedWith(differences_.may_be_erased));
    take(Evidence::kAcknowledgement, differences_.removed.By(Proof::kAcknowledgement));
    take(Evidence::kReplacement, differences_.removed.By(Proof::kReplacement));
    take(Evidence::kLimit, differences_.removed.By(Proof::kLimit));
    take(Evidence::kReplication, removed);
    take(Evidence::kDeletion, InDoubt(Doubt::kRemovedInOtherCopy));
    take(Evidence::kChangedSetting, differences_.by_changed_setting);
    account_.Add(fate, Evidence::kNone, messages.size());
  }

  // What stays out is saved, unless its removal is proved or may have been an erasure.
  void KeepOlder(const SinceOlderCopy& since) {
    const Sequences older = differences_.removed.All()
                                .With(InDoubt(Doubt::kRemovedInOtherCopy))
                                .With(InDoubt(Doubt::kOnlyInOlderCopy));
    const Sequences leaving = older.SharedWith(since.staying_out());
    const Sequences unsaved =
        leaving.SharedWith(differences_.removed.All().With(since.possibly_erased()));
    returned_ = older.Without(leaving);
    Enter(Fate::kKept, returned_);
    Enter(Fate::kSetAside, leaving.Without(unsaved));
    Enter(Fate::kLeftOut, unsaved);
    differences_.removed = differences_.removed.About(unsaved);
    differences_.removed.Add(Proof::kTombstone, unsaved.Without(differences_.removed.All()));
    differences_.doubts =
        DoubtsAbout(AllIn(differences_.doubts).Without(older), differences_.doubts);
    AddDoubt(Doubt::kOnlyInOlderCopy, returned_, differences_.doubts);
    AddDoubt(Doubt::kRemovedInOtherCopy, leaving.Without(unsaved), differences_.doubts);
    account_.has_unproven_loss = !leaving.empty() && since.undone().empty();
    if (account_.has_unproven_loss) {
      Warn("left out " + LostRangesText(leaving.Ranges()) +
           ", which may have been erased. To get them back, choose their removal under Removed");
    }
  }

  // Setting a consumer back repeats finished jobs, which only the user may decide on. The messages
  // in LEAVING do not stay in any case.
  Sequences SetAsidePassedJobs(const Sequences& leaving) {
    if (policy_.destination != Destination::kStream) return {};
    const Sequences staying =
        HeldByAny(merged_.copies).Without(differences_.removed.All()).Without(leaving);
    const auto by_consumer = PassedMessages(merged_, staying);
    Sequences jobs;
    if (!merged_.copies.empty() &&
        stores::jetstream::RulesOf(merged_.copies.front()->files.meta.json).retention !=
            Retention::kLimits) {
      // In release 2.9, a consumer's file can list a job as pending after its acknowledgement.
      const Sequences removed = merged_.copies.front()->contents.has_block_indexes
                                    ? InDoubt(Doubt::kOnlyInOlderCopy).SharedWith(staying)
                                    : Sequences();
      for (const auto& [consumer, passed] : by_consumer) jobs = jobs.With(passed);
      jobs = FinishedByAll(merged_, jobs.With(removed), removed);
    }
    account_.has_passed_jobs = !by_consumer.empty() || !jobs.empty();
    for (const auto& [consumer, passed] : by_consumer) {
      const Sequences kept = passed.Without(jobs);
      if (kept.empty()) continue;
      Warn("consumer " + consumer + " has passed " + LostRangesText(kept.Ranges()) +
           ", and may never have got them. It gets them only if you name this stream with "
           "--keep-older-in");
    }
    if (jobs.empty()) return {};
    Warn("set aside " + LostRangesText(jobs.Ranges()) +
         ". Their consumers have passed them, but the files do not prove that they were finished. "
         "That is normal if a job was retried. If they were purged or lost, name this stream with "
         "--keep-older-in");
    differences_.doubts =
        DoubtsAbout(AllIn(differences_.doubts).Without(jobs), differences_.doubts);
    AddDoubt(Doubt::kPassedWithoutProof, jobs, differences_.doubts);
    return jobs;
  }

  void DecideAboutOlder() {
    // If the deliveries suffice for all jobs, each was finished or erased.
    if (policy_.destination == Destination::kStream)
      differences_.may_be_erased = differences_.may_be_erased.With(merged_.plausibly_finished);
    const Sequences unproven = InDoubt(Doubt::kOnlyInOlderCopy);
    const Sequences deleted = InDoubt(Doubt::kRemovedInOtherCopy);
    const Sequences leaving = SetsOlderAside() ? unproven.With(deleted) : deleted;
    const Sequences unsaved = leaving.SharedWith(differences_.may_be_erased);
    const Sequences passed = SetAsidePassedJobs(leaving);
    returned_ = unproven.Without(leaving).Without(passed);
    Enter(Fate::kKept, returned_);
    account_.Add(Fate::kSetAside, Evidence::kPassed, passed.SharedWith(unproven).size());
    Enter(Fate::kSetAside, leaving.Without(unsaved));
    Enter(Fate::kLeftOut, differences_.removed.All().With(unsaved));
    differences_.removed.Add(Proof::kTombstone, unsaved);
    differences_.doubts =
        DoubtsAbout(AllIn(differences_.doubts).Without(unsaved), differences_.doubts);
    const Sequences dropped = differences_.removed.All().SharedWith(differences_.may_be_erased);
    if (!dropped.empty()) {
      Warn("left out " + LostRangesText(dropped.Ranges()) +
           ", without saving them. They may have been erased, and the files do not show whether "
           "their removal was wanted. Keep the older copy until you know");
    }
    const Sequences saved = leaving.Without(unsaved);
    if (!saved.empty() && !policy_.sets_older_aside) {
      Warn("set aside " + LostRangesText(saved.Ranges()) +
           ". A later copy has removed them, but the files do not show whether that was wanted. If "
           "it was not, name this stream with --keep-older-in");
    }
    account_.has_unproven_loss = !dropped.empty() || (!saved.empty() && !policy_.sets_older_aside);
  }

  bool SetsOlderAside() const {
    return policy_.sets_older_aside || merged_.naming == Naming::kSpared;
  }

  bool IsKept(Doubt doubt) const {
    if (doubt == Doubt::kOnlyInOlderCopy) return merged_.is_named() || !SetsOlderAside();
    if (doubt == Doubt::kRemovedInOtherCopy || doubt == Doubt::kPassedWithoutProof) return false;
    return IsWeak(doubt) || !policy_.sets_returned_aside;
  }

  void Apply() {
    Doubts leaving;
    for (const auto& [doubt, messages] : differences_.doubts)
      (IsKept(doubt) ? settled_.kept : leaving)[doubt] = messages;
    for (StreamCopy* copy : merged_.copies) {
      for (const auto& [proof, messages] : differences_.removed)
        copy->contents.Discard(proof, messages);
      SetAside(leaving, copy->contents);
    }
  }

  // COPIES are those of one stream that has the same name, or that the cluster has deleted.
  void SettleEarlier(const std::vector<StreamCopy*>& copies) {
    const uint64_t messages = HeldByAny(copies).size();
    const bool only_lags =
        std::ranges::contains(merged_.deleted, copies.front()) && !merged_.may_be_backup;
    const Evidence evidence = only_lags                         ? Evidence::kReplication
                              : merged_.copies.empty()          ? Evidence::kNone
                              : forks_.contains(copies.front()) ? Evidence::kOtherHistory
                                                                : Evidence::kOtherStream;
    const bool has_lines = policy_.destination == Destination::kAllVersions;
    Sequences appended;
    if (merged_.is_named() && !has_lines) appended = AppendEarlierStream(copies, merged_);
    returned_ = returned_.With(appended);
    AddDoubt(Doubt::kOnlyInOlderCopy, appended, settled_.kept);
    account_.Add(Fate::kKept, evidence, appended.size());
    const Fate fate = merged_.copies.empty() ? Fate::kLeftOut
                      : has_lines            ? Fate::kKept
                                             : Fate::kSetAside;
    account_.Add(fate, evidence, messages - appended.size());
    for (StreamCopy* copy : copies) {
      if (std::ranges::contains(merged_.copies, copy)) continue;
      // The copy may be the backup of a stream whose place a new one has taken.
      if (!merged_.copies.empty())
        SetAside({{Doubt::kOtherStream, copy->contents.held}}, copy->contents);
      copy->contents.Discard(Proof::kDeletedStream, Sequences(copy->contents.held));
    }
    if (merged_.is_named() && !has_lines && messages > appended.size()) {
      Warn("set aside " + Counted(messages - appended.size(), "message") +
           " whose sequences other messages have taken. A mirror has no place for them, and a "
           "bucket keeps the present value of a key");
    }
  }

  void FitIntoStream(const Sequences& returned) {
    for (StreamCopy* copy : merged_.copies) {
      if (!copy->contents.oversized.empty())
        SetAside({{Doubt::kTooLarge, copy->contents.oversized}}, copy->contents);
    }
    if (merged_.copies.size() < 2 && returned.empty() && !policy_.wish.undeletes) return;
    if (merged_.is_named()) {
      account_.new_settings = MakeRoom(returned, merged_);
      if (!account_.new_settings.empty())
        Warn("changed " + Join(account_.new_settings) +
             ", so that a server keeps all messages. Set the limits that you want once the "
             "recovered messages have been read, because a limit removes the oldest ones first");
      return;
    }
    // Where the copies agree, the stream itself had no room for more either.
    if (settled_.kept.empty() && merged_.changed_settings.empty()) return;
    const std::vector<std::string> settings = SettingsWithoutRoom(merged_, returned);
    if (settings.empty()) return;
    Warn("under the stream's " + Join(settings, " and ") +
         ", a server removes some of the merged messages at its first start. To make room "
         "for them, name this stream with --keep-older-in");
  }

  MergedStream& merged_;
  const DoubtPolicy& policy_;
  analysis::jetstream::CopyDifferences differences_;
  SettledDoubts settled_;
  OlderAccount& account_ = settled_.older;
  std::map<const StreamCopy*, uint64_t> forks_;  // Fork::after, against the latest copy.
  Sequences older_than_stream_;
  Sequences returned_;  // The kept messages that only older copies have.
};

}  // namespace

SettledDoubts Conserve(MergedStream& merged, const DoubtPolicy& policy) {
  return Settlement(merged, policy).Run();
}

}  // namespace atrest::rescue
