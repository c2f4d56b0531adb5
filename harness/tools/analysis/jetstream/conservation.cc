#include "harness/tools/analysis/jetstream/conservation.h"

#include <algorithm>
#include <cstdint>

#include "harness/nats/settings.h"
#include "harness/stores/jetstream/stream_rules.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;
using js::Doubt;
using js::Sequences;
using stores::Proof;

// How another copy relates to the copy that holds a message.
enum class Relation {
  kAhead,     // Its cluster has committed changes that the holder has missed.
  kProposed,  // Its Raft log has further changes, which may never have been committed.
  kLevel,     // The holder has all its changes, so the two replicas should be alike.
  kBehind,
  kLater,  // The holder may be its backup.
  kEarlier,
  kUnrelated,  // Its sequences may mean other messages.
};

bool ShareGroup(const CopyView& a, const CopyView& b) {
  return a.log != nullptr && b.log != nullptr &&
         a.log->group->folder.name == b.log->group->folder.name;
}

bool IsCurrent(const CopyView& copy, const std::vector<CopyView>& copies) {
  return copy.log != nullptr && copy.contents->HasWholeLog() &&
         std::ranges::none_of(copies, [&](const CopyView& other) {
           return ShareGroup(copy, other) && other.log->log.IsAheadOf(copy.log->log);
         });
}

bool ReachesEndOf(const CopyView& copy, const CopyView& other) {
  const js::Place& own = copy.contents->last;
  const js::Place& end = other.contents->last;
  return end.sequence <= own.sequence &&
         (own.timestamp_ns == 0 || end.timestamp_ns <= own.timestamp_ns);
}

// A replica that has lost the end of its stream can go on from there, with its log intact.
bool HasFallenBack(const CopyView& other, const CopyView& holder) {
  return ShareGroup(other, holder) && !holder.log->log.IsAheadOf(other.log->log) &&
         other.contents->HasWholeLog() && other.contents->damage.empty() &&
         other.contents->last.sequence <
             holder.contents->held.Within({0, holder.log->committed_last}).last();
}

Relation RelationOf(const CopyView& other, const CopyView& holder,
                    const std::vector<CopyView>& copies) {
  const bool are_assigned = other.assignment != nullptr && holder.assignment != nullptr;
  if (are_assigned && ShareNoPeer(*other.assignment, *holder.assignment))
    return Relation::kUnrelated;
  const bool knows_more = are_assigned && other.metadata->log.IsAheadOf(holder.metadata->log);
  if (!ShareGroup(other, holder)) {
    if (!ReachesEndOf(other, holder)) return Relation::kEarlier;
    return knows_more || IsCurrent(other, copies) ? Relation::kAhead : Relation::kLater;
  }
  const js::RaftLogState& own = holder.log->log;
  const js::RaftLogState& theirs = other.log->log;
  if (own.IsAheadOf(theirs)) return Relation::kBehind;
  if (HasFallenBack(other, holder)) return Relation::kUnrelated;
  // A lower limit removes messages without an entry in the log of the stream.
  if (knows_more && other.assignment->configuration != holder.assignment->configuration)
    return Relation::kAhead;
  // A later leader may have replaced the holder's last entries.
  const uint64_t known = own.last_term == theirs.last_term ? own.last_index : own.commit;
  if (other.log->last_change <= known) return Relation::kLevel;
  const uint64_t committed =
      std::max(theirs.commit, js::SnapshotIndexOf(theirs.snapshot).value_or(0));
  return committed > known ? Relation::kAhead : Relation::kProposed;
}

// Compares one copy, the holder, with the others.
class CopyComparison {
 public:
  CopyComparison(const CopyView& holder, const std::vector<CopyView>& copies)
      : holder_(holder),
        contents_(*holder.contents),
        doubted_(AllIn(contents_.doubts).With(contents_.expiring)) {
    for (const CopyView& other : copies) {
      if (&other == &holder) continue;
      if (other.is_misled && ShareGroup(other, holder) && IsCurrent(holder, copies)) continue;
      OtherCopy it{&other, RelationOf(other, holder, copies),
                   EvidenceIn(contents_.held, *other.contents)};
      // A stream can be emptied without an entry in its log.
      const bool is_emptied = !it.evidence.looks_purged.empty() || !other.abandoned.empty();
      if (holder.is_among_older_copies &&
          (it.relation < Relation::kLevel || (it.relation == Relation::kLevel && is_emptied)))
        it.relation = Relation::kLater;
      others_.push_back(std::move(it));
    }
  }

  // The records come first, because the rules need a pass over the messages.
  CopyDifferences Run() {
    const Sequences spread = SpreadGaps();
    for (const OtherCopy& it : others_) {
      if (it.relation < Relation::kLater)
        ApplyProofs(it, it.evidence.recorded.Without(spread.With(it.view->abandoned)), false);
    }
    for (OtherCopy& it : others_) {
      if (it.relation > Relation::kLater) continue;
      Sequences open = it.evidence.recorded.All().With(it.evidence.Absent());
      if (it.view->log != nullptr) open = open.With(it.evidence.unreadable);
      it.by_rules = ProofsByRules(open.Without(differences_.removed.All()), holder_, *it.view);
      // The holder has not applied a purge that the log of the other copy has.
      if (!it.by_rules.By(Proof::kPurge).empty()) it.relation = Relation::kLater;
      if (it.relation != Relation::kLater) {
        ApplyProofs(it, it.by_rules, true);
        continue;
      }
      for (const Proof proof : {Proof::kAcknowledgement, Proof::kLimit, Proof::kReplacement})
        Remove(it, proof, it.by_rules.By(proof));
    }
    const Sequences proven = differences_.removed.All();
    for (const OtherCopy& it : others_) {
      if (holder_.is_among_older_copies && it.relation != Relation::kUnrelated)
        LeaveOutUnproven(it, contents_.held.SharedWith(it.view->contents->erased).Without(proven));
      if (it.relation == Relation::kLater) ApplyDeletions(it, proven.With(spread));
    }
    if (!holder_.is_among_older_copies)
      differences_.removed.Add(Proof::kPurge, PurgedOnMajority().Without(spread));
    for (const OtherCopy& it : others_) NoteDoubts(it);
    AddDoubt(Doubt::kRemovedInOtherCopy, removed_later_.Without(differences_.removed.All()),
             differences_.doubts);
    return differences_;
  }

 private:
  struct OtherCopy {
    const CopyView* view = nullptr;
    Relation relation = Relation::kUnrelated;
    RemovalEvidence evidence = {};
    Proofs by_rules = {};
  };

  // A replica that catches up from one with a gap deletes the same messages, and records that like
  // any other removal. Its records prove nothing where it lacks the whole gap of another replica.
  Sequences SpreadGaps() const {
    Sequences spread;
    for (const OtherCopy& it : others_) {
      const Sequences bare = it.evidence.cut.With(it.evidence.skipped);
      for (const OtherCopy& other : others_) {
        if (&other == &it || !ShareGroup(*it.view, *other.view)) continue;
        Sequences shared;
        for (const js::SequenceRange& gap : bare.Ranges()) {
          if (gap.size() == 1 && !it.evidence.cut.Contains(gap.first)) continue;
          if (!other.view->contents->held.Within(gap).empty()) continue;
          for (uint64_t i = 0; i < gap.size(); ++i) shared.Add(gap.first + i);
        }
        spread = spread.With(shared);
      }
    }
    return spread;
  }

  // Each replica of a queue removes a message when it learns that no consumer needs it, which the
  // log of the stream does not record.
  static Sequences ConsumedIn(const CopyView& other, const Sequences& messages) {
    const js::Retention retention = js::RulesOf(other.files->meta.json).retention;
    if (retention != js::Retention::kWorkQueue)
      return retention == js::Retention::kInterest ? messages : Sequences();
    const js::Acknowledgements acknowledgements(other.files->consumers);
    Sequences consumed;
    messages.ForEach([&](uint64_t sequence) {
      if (acknowledgements.MayBeAcknowledged(sequence)) consumed.Add(sequence);
    });
    return consumed;
  }

  // PROOFS follow from the rules of the stream, or else from the other copy's records. A replica
  // whose records show a removal that the holder cannot have missed has diverged from it.
  void ApplyProofs(const OtherCopy& it, const Proofs& proofs, bool is_by_rules) {
    for (const auto& [proof, messages] : proofs) {
      const bool binds_all =
          is_by_rules && (proof == Proof::kRaftEntry || proof == Proof::kAcknowledgement ||
                          it.relation == Relation::kProposed);
      if (it.relation == Relation::kAhead || binds_all) {
        differences_.removed.Add(proof, messages);
      } else {
        differences_.removed.Add(proof, messages.SharedWith(doubted_));
        // A level replica may be a later copy whose consumers were changed.
        if (!is_by_rules && (!holder_.is_among_older_copies || it.relation == Relation::kBehind))
          differences_.removed.Add(proof, ConsumedIn(*it.view, messages));
      }
    }
  }

  // Once two copies have gone separate ways, a removal may concern another message.
  void Remove(const OtherCopy& it, Proof proof, const Sequences& messages) {
    differences_.removed.Add(
        proof, messages.Within({0, std::min(holder_.forks_after, it.view->forks_after)}));
    removed_later_ = removed_later_.With(messages);
  }

  void LeaveOutUnproven(const OtherCopy& it, const Sequences& messages) {
    Remove(it, Proof::kTombstone, messages);
    differences_.may_be_erased = differences_.may_be_erased.With(messages);
  }

  // Returns the messages whose intact records show that nobody has erased them. In an encrypted
  // store an erasure leaves the record, and so it does in a backup or a decrypted copy of one.
  Sequences UnerasedIn(const CopyView& other) const {
    const auto is_encrypted = [](const CopyView& it) {
      return it.files->meta.key || !it.files->block_keys.empty();
    };
    return other.is_backup || is_encrypted(other) || is_encrypted(holder_)
               ? Sequences()
               : other.contents->recorded;
  }

  // Returns the messages whose removal is recorded as a deletion would be. Since 2.10, a deletion
  // of the first message has a tombstone.
  static Sequences DeletedIn(const OtherCopy& it) {
    const StreamContents& later = *it.view->contents;
    const Proofs& recorded = it.evidence.recorded;
    Sequences purged = it.by_rules.By(Proof::kPurge).With(recorded.By(Proof::kPurge));
    if (!later.has_block_indexes)
      purged = purged.With(recorded.By(Proof::kIndex).Within({0, later.held.first() - 1}));
    return recorded.All().With(it.by_rules.By(Proof::kRaftEntry)).Without(purged);
  }

  // A deletion, an erasure and a partial purge all leave the same records, which do not show
  // whether anybody wanted them. Their messages are saved if it is certain that nobody has erased
  // them. They stay in the stream if a changed setting accounts for their removal.
  void ApplyDeletions(const OtherCopy& it, const Sequences& settled) {
    const Sequences lacking = it.evidence.recorded.All()
                                  .With(it.evidence.Absent())
                                  .With(it.by_rules.All())
                                  .Without(settled);
    const Sequences changed = RemovedByChangedSettings(lacking, holder_, *it.view)
                                  .With(lacking.SharedWith(it.view->abandoned));
    differences_.by_changed_setting = differences_.by_changed_setting.With(changed);
    const Sequences deleted = DeletedIn(it).Without(settled);
    const Sequences unerased = UnerasedIn(*it.view);
    // The compaction of a block leaves only a hole where a deleted message was.
    differences_.may_be_erased = differences_.may_be_erased.With(
        deleted.With(it.evidence.skipped).Without(settled).Without(unerased));
    LeaveOutUnproven(it, deleted.Without(changed).Without(unerased));
    // Like that hole, a purge of the oldest messages hides any erasure among them.
    const Sequences purged = it.evidence.looks_purged.With(it.evidence.skipped)
                                 .With(it.by_rules.By(Proof::kPurge))
                                 .With(it.evidence.recorded.By(Proof::kPurge))
                                 .Without(settled.With(unerased));
    removed_later_ = removed_later_.With(deleted.With(purged).Without(changed));
    if (contents_.doubts.contains(Doubt::kRemoved))
      Remove(it, Proof::kIndex,
             contents_.doubts.at(Doubt::kRemoved).Without(it.view->contents->held));
  }

  // A snapshot replaces the entry of a purge, and the purge removes the records themselves. What it
  // leaves in the blocks counts if a majority of the replicas shows it.
  Sequences PurgedOnMajority() const {
    std::vector<Sequences> by_votes = {contents_.held};  // Element N has at least N votes.
    uint64_t replicas = 2;
    for (const OtherCopy& it : others_) {
      if (it.relation > Relation::kProposed || it.view->log == nullptr) continue;
      replicas = std::max(replicas, nats::StreamSettings(it.view->files->meta.json).replicas());
      const Sequences own = it.evidence.recorded.All().With(it.evidence.looks_purged);
      by_votes.emplace_back();
      for (size_t votes = by_votes.size() - 1; votes > 0; --votes)
        by_votes[votes] = by_votes[votes].With(by_votes[votes - 1].SharedWith(own));
    }
    return replicas / 2 + 1 < by_votes.size() ? by_votes[replicas / 2 + 1] : Sequences();
  }

  void NoteDoubts(const OtherCopy& it) {
    const Sequences proven = differences_.removed.All().With(removed_later_);
    const Sequences recorded = it.evidence.recorded.All().Without(proven);
    const Sequences lacking = it.evidence.Absent().Without(proven).With(recorded);
    const auto add = [&](Doubt doubt, const Sequences& messages) {
      AddDoubt(doubt, messages, differences_.doubts);
    };
    if (it.relation <= Relation::kBehind)
      differences_.divided = differences_.divided.With(lacking.Without(doubted_));
    if (HasFallenBack(*it.view, holder_))
      differences_.divided =
          differences_.divided.With(contents_.held.Without(it.view->contents->held));
    switch (it.relation) {
      case Relation::kLater:
        return add(Doubt::kOnlyInOlderCopy, lacking);
      case Relation::kProposed:
      case Relation::kLevel:
        return add(Doubt::kDiverged, lacking.Without(doubted_));
      case Relation::kBehind:
        return add(Doubt::kDiverged, recorded);
      case Relation::kEarlier:
        return add(Doubt::kRemovedInEarlierCopy, recorded);
      case Relation::kAhead:
      case Relation::kUnrelated:
        return add(Doubt::kPossiblyCut, lacking);
    }
  }

  const CopyView& holder_;
  const StreamContents& contents_;
  const Sequences doubted_;  // The holder's own files suggest that these are removed.
  std::vector<OtherCopy> others_;
  Sequences removed_later_;
  CopyDifferences differences_;
};

// A guess about one copy does not count against a later one that holds the message without doubt.
void AddOwnDoubts(const CopyView& copy, const std::vector<CopyView>& copies, js::Doubts& doubts) {
  for (auto [doubt, messages] : copy.contents->doubts) {
    for (const CopyView& other : copies) {
      if (!IsProven(doubt) && !ReachesEndOf(copy, other))
        messages = messages.Without(other.contents->held.Without(AllIn(other.contents->doubts)));
    }
    AddDoubt(doubt, messages, doubts);
  }
}

// Nodes that have lost their metadata begin a new history, which lacks streams that nobody has
// deleted. A stream that both have in common rules that out.
bool HaveOneHistory(const js::MetaGroup& a, const js::MetaGroup& b) {
  return std::ranges::any_of(a.assignments, [&](const auto& named) {
    const auto other = b.assignments.find(named.first);
    return other != b.assignments.end() &&
           other->second.stream.created == named.second.stream.created;
  });
}

}  // namespace

bool IsCreatedAgain(const js::Assignment& a, const js::Assignment& b) {
  return a.created != b.created && a.group != b.group;
}

bool LacksStream(const js::MetaGroup& metadata, const std::string& name,
                 const js::Assignment& assigned) {
  const auto current = metadata.assignments.find(name);
  if (current == metadata.assignments.end()) return metadata.is_complete();
  return IsCreatedAgain(current->second.stream, assigned);
}

bool ProvesDeletion(const js::MetaGroup& newer, const js::MetaGroup& older,
                    const std::string& name) {
  const auto listed = older.assignments.find(name);
  return listed != older.assignments.end() && LacksStream(newer, name, listed->second.stream) &&
         newer.log.IsAheadOf(older.log) &&
         (newer.deleted.contains(name) || HaveOneHistory(older, newer));
}

bool ShareNoPeer(const js::Assignment& a, const js::Assignment& b) {
  return !a.peers.empty() &&
         std::ranges::none_of(a.peers, [&](const auto& peer) { return b.peers.contains(peer); });
}

Sequences RemovedBySpreadGap(const CopyView& copy, const std::vector<CopyView>& copies) {
  const js::StreamRules rules = js::RulesOf(copy.files->meta.json);
  if (rules.retention != js::Retention::kLimits || rules.max_messages_per_subject > 0 ||
      rules.allows_ttl)
    return {};
  const StreamContents& own = *copy.contents;
  Sequences removed;
  for (const CopyView& other : copies) {
    if (!ShareGroup(copy, other)) continue;
    for (const auto& [gap, shape] : other.contents->gaps) {
      if (shape == BlockGap::Shape::kCut && gap.size() > 1 &&
          own.held.Within({gap.first - 1, gap.last + 1}) ==
              Sequences::Of({gap.first - 1, gap.last + 1}))
        removed = removed.With(own.recorded.Within(gap).Without(other.contents->proofs.All()));
    }
  }
  return removed;
}

// Where the comparisons of two copies disagree, the one that keeps more prevails.
CopyDifferences CompareCopies(const std::vector<CopyView>& copies) {
  CopyDifferences all;
  Sequences unproven;
  Sequences undoubted;
  for (const CopyView& holder : copies) {
    const CopyDifferences own = CopyComparison(holder, copies).Run();
    const Sequences left = holder.contents->held.Without(own.removed.All());
    unproven = unproven.With(left);
    undoubted = undoubted.With(left.Without(AllIn(own.doubts)));
    for (const auto& [proof, messages] : own.removed) all.removed.Add(proof, messages);
    for (const auto& [doubt, messages] : own.doubts) AddDoubt(doubt, messages, all.doubts);
    all.may_be_erased = all.may_be_erased.With(own.may_be_erased);
    all.by_changed_setting = all.by_changed_setting.With(own.by_changed_setting);
    all.divided = all.divided.With(own.divided);
  }
  all.removed = all.removed.Without(unproven);
  Sequences& removed = all.doubts[Doubt::kRemovedInOtherCopy];
  removed = removed.Without(all.doubts[Doubt::kOnlyInOlderCopy]);
  all.doubts = DoubtsAbout(unproven.Without(undoubted), all.doubts);
  for (const CopyView& copy : copies) AddOwnDoubts(copy, copies, all.doubts);
  all.doubts = DoubtsAbout(unproven, all.doubts);
  return all;
}

}  // namespace atrest::analysis::jetstream
