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

// How a witness relates to the copy that holds a message.
enum class Standing {
  kAhead,     // Its cluster has committed changes that the holder has missed.
  kProposed,  // Its Raft log has further changes, which may never have been committed.
  kLevel,     // The holder has all its changes, so the two replicas should be alike.
  kBehind,
  kLater,  // The holder may be its backup.
  kEarlier,
  kUnrelated,  // Its sequences may mean other messages.
};

bool ShareGroup(const Witness& a, const Witness& b) {
  return a.log != nullptr && b.log != nullptr &&
         a.log->group->folder.name == b.log->group->folder.name;
}

bool IsCurrent(const Witness& copy, const std::vector<Witness>& copies) {
  return copy.log != nullptr && copy.contents->HasWholeLog() &&
         std::ranges::none_of(copies, [&](const Witness& other) {
           return ShareGroup(copy, other) && other.log->log.IsAheadOf(copy.log->log);
         });
}

bool ReachesEndOf(const Witness& copy, const Witness& other) {
  const js::Place& own = copy.contents->last;
  const js::Place& end = other.contents->last;
  return end.sequence <= own.sequence &&
         (own.timestamp_ns == 0 || end.timestamp_ns <= own.timestamp_ns);
}

// A replica that has lost the end of its stream can go on from there, with its log intact.
bool HasFallenBack(const Witness& witness, const Witness& holder) {
  return ShareGroup(witness, holder) && !holder.log->log.IsAheadOf(witness.log->log) &&
         witness.contents->HasWholeLog() && witness.contents->damage.empty() &&
         witness.contents->last.sequence <
             holder.contents->held.Within({0, holder.log->committed_last}).last();
}

Standing StandingOf(const Witness& witness, const Witness& holder,
                    const std::vector<Witness>& copies) {
  const bool are_assigned = witness.assignment != nullptr && holder.assignment != nullptr;
  if (are_assigned && ShareNoPeer(*witness.assignment, *holder.assignment))
    return Standing::kUnrelated;
  const bool knows_more = are_assigned && witness.metadata->log.IsAheadOf(holder.metadata->log);
  if (!ShareGroup(witness, holder)) {
    if (!ReachesEndOf(witness, holder)) return Standing::kEarlier;
    return knows_more || IsCurrent(witness, copies) ? Standing::kAhead : Standing::kLater;
  }
  const js::RaftLogState& own = holder.log->log;
  const js::RaftLogState& other = witness.log->log;
  if (own.IsAheadOf(other)) return Standing::kBehind;
  if (HasFallenBack(witness, holder)) return Standing::kUnrelated;
  // A lower limit removes messages without an entry in the log of the stream.
  if (knows_more && witness.assignment->configuration != holder.assignment->configuration)
    return Standing::kAhead;
  // A later leader may have replaced the holder's last entries.
  const uint64_t known = own.last_term == other.last_term ? own.last_index : own.commit;
  if (witness.log->last_change <= known) return Standing::kLevel;
  const uint64_t committed =
      std::max(other.commit, js::SnapshotIndexOf(other.snapshot).value_or(0));
  return committed > known ? Standing::kAhead : Standing::kProposed;
}

// Hears all other copies on the messages of one holder.
class Hearing {
 public:
  Hearing(const Witness& holder, const std::vector<Witness>& copies)
      : holder_(holder),
        contents_(*holder.contents),
        conceded_(AllIn(contents_.doubts).With(contents_.expiring)) {
    for (const Witness& witness : copies) {
      if (&witness == &holder) continue;
      if (witness.is_misled && ShareGroup(witness, holder) && IsCurrent(holder, copies)) continue;
      Statement it{&witness, StandingOf(witness, holder, copies),
                   TestimonyOn(contents_.held, *witness.contents)};
      // A stream can be emptied without an entry in its log.
      const bool is_emptied = !it.says.looks_purged.empty() || !witness.abandoned.empty();
      if (holder.is_among_older_copies &&
          (it.standing < Standing::kLevel || (it.standing == Standing::kLevel && is_emptied)))
        it.standing = Standing::kLater;
      statements_.push_back(std::move(it));
    }
  }

  // The records come first, because the rules need a pass over the messages.
  Ruling Run() {
    const Sequences spread = SpreadGaps();
    for (const Statement& it : statements_) {
      if (it.standing < Standing::kLater)
        Admit(it, it.says.recorded.Without(spread.With(it.witness->abandoned)), false);
    }
    for (Statement& it : statements_) {
      if (it.standing > Standing::kLater) continue;
      Sequences open = it.says.recorded.All().With(it.says.Absent());
      if (it.witness->log != nullptr) open = open.With(it.says.unreadable);
      it.by_rules = ProofsByRules(open.Without(ruling_.removed.All()), holder_, *it.witness);
      // The holder has not applied a purge that the log of the witness has.
      if (!it.by_rules.By(Proof::kPurge).empty()) it.standing = Standing::kLater;
      if (it.standing != Standing::kLater) {
        Admit(it, it.by_rules, true);
        continue;
      }
      for (const Proof proof : {Proof::kAcknowledgement, Proof::kLimit, Proof::kReplacement})
        Remove(it, proof, it.by_rules.By(proof));
    }
    const Sequences proven = ruling_.removed.All();
    for (const Statement& it : statements_) {
      if (holder_.is_among_older_copies && it.standing != Standing::kUnrelated)
        LeaveOutUnproven(it,
                         contents_.held.SharedWith(it.witness->contents->erased).Without(proven));
      if (it.standing == Standing::kLater) AdmitDeletions(it, proven.With(spread));
    }
    if (!holder_.is_among_older_copies)
      ruling_.removed.Add(Proof::kPurge, PurgedOnMajority().Without(spread));
    for (const Statement& it : statements_) NoteDoubts(it);
    AddDoubt(Doubt::kRemovedInOtherCopy, removed_later_.Without(ruling_.removed.All()),
             ruling_.doubts);
    return ruling_;
  }

 private:
  struct Statement {
    const Witness* witness = nullptr;
    Standing standing = Standing::kUnrelated;
    Testimony says = {};
    Proofs by_rules = {};
  };

  // A replica that catches up from one with a gap deletes the same messages, and records that like
  // any other removal. Its records prove nothing where it lacks the whole gap of another replica.
  Sequences SpreadGaps() const {
    Sequences spread;
    for (const Statement& it : statements_) {
      const Sequences bare = it.says.cut.With(it.says.skipped);
      for (const Statement& other : statements_) {
        if (&other == &it || !ShareGroup(*it.witness, *other.witness)) continue;
        Sequences shared;
        for (const js::SequenceRange& gap : bare.Ranges()) {
          if (gap.size() == 1 && !it.says.cut.Contains(gap.first)) continue;
          if (!other.witness->contents->held.Within(gap).empty()) continue;
          for (uint64_t i = 0; i < gap.size(); ++i) shared.Add(gap.first + i);
        }
        spread = spread.With(shared);
      }
    }
    return spread;
  }

  // Each replica of a queue removes a message when it learns that no consumer needs it, which the
  // log of the stream does not record.
  static Sequences ConsumedIn(const Witness& witness, const Sequences& messages) {
    const js::Retention retention = js::RulesOf(witness.files->meta.json).retention;
    if (retention != js::Retention::kWorkQueue)
      return retention == js::Retention::kInterest ? messages : Sequences();
    const js::Acknowledgements acknowledgements(witness.files->consumers);
    Sequences consumed;
    messages.ForEach([&](uint64_t sequence) {
      if (acknowledgements.MayBeAcknowledged(sequence)) consumed.Add(sequence);
    });
    return consumed;
  }

  // PROOFS follow from the rules of the stream, or else from the witness's own records. A replica
  // whose records show a removal that the holder cannot have missed has diverged from it.
  void Admit(const Statement& it, const Proofs& proofs, bool is_by_rules) {
    for (const auto& [proof, messages] : proofs) {
      const bool binds_all =
          is_by_rules && (proof == Proof::kRaftEntry || proof == Proof::kAcknowledgement ||
                          it.standing == Standing::kProposed);
      if (it.standing == Standing::kAhead || binds_all) {
        ruling_.removed.Add(proof, messages);
      } else {
        ruling_.removed.Add(proof, messages.SharedWith(conceded_));
        // A level replica may be a later copy whose consumers were changed.
        if (!is_by_rules && (!holder_.is_among_older_copies || it.standing == Standing::kBehind))
          ruling_.removed.Add(proof, ConsumedIn(*it.witness, messages));
      }
    }
  }

  // Once two copies have gone separate ways, a removal may concern another message.
  void Remove(const Statement& it, Proof proof, const Sequences& messages) {
    ruling_.removed.Add(
        proof, messages.Within({0, std::min(holder_.forks_after, it.witness->forks_after)}));
    removed_later_ = removed_later_.With(messages);
  }

  void LeaveOutUnproven(const Statement& it, const Sequences& messages) {
    Remove(it, Proof::kTombstone, messages);
    ruling_.may_be_erased = ruling_.may_be_erased.With(messages);
  }

  // Returns the messages whose intact records show that nobody has erased them. In an encrypted
  // store an erasure leaves the record, and so it does in a backup or a decrypted copy of one.
  Sequences UnerasedIn(const Witness& witness) const {
    const auto is_encrypted = [](const Witness& it) {
      return it.files->meta.key || !it.files->block_keys.empty();
    };
    return witness.is_backup || is_encrypted(witness) || is_encrypted(holder_)
               ? Sequences()
               : witness.contents->recorded;
  }

  // Returns the messages whose removal is recorded as a deletion would be. Since 2.10, a deletion
  // of the first message has a tombstone.
  static Sequences DeletedIn(const Statement& it) {
    const StreamContents& later = *it.witness->contents;
    const Proofs& recorded = it.says.recorded;
    Sequences purged = it.by_rules.By(Proof::kPurge).With(recorded.By(Proof::kPurge));
    if (!later.has_block_indexes)
      purged = purged.With(recorded.By(Proof::kIndex).Within({0, later.held.first() - 1}));
    return recorded.All().With(it.by_rules.By(Proof::kRaftEntry)).Without(purged);
  }

  // A deletion, an erasure and a partial purge all leave the same records, which do not show
  // whether anybody wanted them. Their messages are saved if it is certain that nobody has erased
  // them. They stay in the stream if a changed setting accounts for their removal.
  void AdmitDeletions(const Statement& it, const Sequences& settled) {
    const Sequences lacking =
        it.says.recorded.All().With(it.says.Absent()).With(it.by_rules.All()).Without(settled);
    const Sequences changed = RemovedByChangedSettings(lacking, holder_, *it.witness)
                                  .With(lacking.SharedWith(it.witness->abandoned));
    ruling_.by_changed_setting = ruling_.by_changed_setting.With(changed);
    const Sequences deleted = DeletedIn(it).Without(settled);
    const Sequences unerased = UnerasedIn(*it.witness);
    // The compaction of a block leaves only a hole where a deleted message was.
    ruling_.may_be_erased = ruling_.may_be_erased.With(
        deleted.With(it.says.skipped).Without(settled).Without(unerased));
    LeaveOutUnproven(it, deleted.Without(changed).Without(unerased));
    removed_later_ = removed_later_.With(deleted.Without(changed));
    if (contents_.doubts.contains(Doubt::kRemoved))
      Remove(it, Proof::kIndex,
             contents_.doubts.at(Doubt::kRemoved).Without(it.witness->contents->held));
  }

  // A snapshot replaces the entry of a purge, and the purge removes the records themselves. What it
  // leaves in the blocks counts if a majority of the replicas shows it.
  Sequences PurgedOnMajority() const {
    std::vector<Sequences> by_votes = {contents_.held};  // Element N has at least N votes.
    uint64_t replicas = 2;
    for (const Statement& it : statements_) {
      if (it.standing > Standing::kProposed || it.witness->log == nullptr) continue;
      replicas = std::max(replicas, nats::StreamSettings(it.witness->files->meta.json).replicas());
      const Sequences own = it.says.recorded.All().With(it.says.looks_purged);
      by_votes.emplace_back();
      for (size_t votes = by_votes.size() - 1; votes > 0; --votes)
        by_votes[votes] = by_votes[votes].With(by_votes[votes - 1].SharedWith(own));
    }
    return replicas / 2 + 1 < by_votes.size() ? by_votes[replicas / 2 + 1] : Sequences();
  }

  void NoteDoubts(const Statement& it) {
    const Sequences proven = ruling_.removed.All().With(removed_later_);
    const Sequences recorded = it.says.recorded.All().Without(proven);
    const Sequences lacking = it.says.Absent().Without(proven).With(recorded);
    const auto add = [&](Doubt doubt, const Sequences& messages) {
      AddDoubt(doubt, messages, ruling_.doubts);
    };
    if (it.standing <= Standing::kBehind)
      ruling_.divided = ruling_.divided.With(lacking.Without(conceded_));
    if (HasFallenBack(*it.witness, holder_))
      ruling_.divided = ruling_.divided.With(contents_.held.Without(it.witness->contents->held));
    switch (it.standing) {
      case Standing::kLater:
        return add(Doubt::kOnlyInOlderCopy, lacking);
      case Standing::kProposed:
      case Standing::kLevel:
        return add(Doubt::kDiverged, lacking.Without(conceded_));
      case Standing::kBehind:
        return add(Doubt::kDiverged, recorded);
      case Standing::kEarlier:
        return add(Doubt::kRemovedInEarlierCopy, recorded);
      case Standing::kAhead:
      case Standing::kUnrelated:
        return add(Doubt::kPossiblyCut, lacking);
    }
  }

  const Witness& holder_;
  const StreamContents& contents_;
  const Sequences conceded_;  // The holder's own files suggest that these are removed.
  std::vector<Statement> statements_;
  Sequences removed_later_;
  Ruling ruling_;
};

// A guess about one copy does not count against a later one that holds the message without doubt.
void AddOwnDoubts(const Witness& copy, const std::vector<Witness>& copies, js::Doubts& doubts) {
  for (auto [doubt, messages] : copy.contents->doubts) {
    for (const Witness& other : copies) {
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

Sequences RemovedBySpreadGap(const Witness& copy, const std::vector<Witness>& copies) {
  const js::StreamRules rules = js::RulesOf(copy.files->meta.json);
  if (rules.retention != js::Retention::kLimits || rules.max_messages_per_subject > 0 ||
      rules.allows_ttl)
    return {};
  const StreamContents& own = *copy.contents;
  Sequences removed;
  for (const Witness& other : copies) {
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

// Where the hearings of two holders differ, the one that keeps more prevails.
Ruling RuleOnCopies(const std::vector<Witness>& copies) {
  Ruling all;
  Sequences unproven;
  Sequences unchallenged;
  for (const Witness& holder : copies) {
    const Ruling own = Hearing(holder, copies).Run();
    const Sequences left = holder.contents->held.Without(own.removed.All());
    unproven = unproven.With(left);
    unchallenged = unchallenged.With(left.Without(AllIn(own.doubts)));
    for (const auto& [proof, messages] : own.removed) all.removed.Add(proof, messages);
    for (const auto& [doubt, messages] : own.doubts) AddDoubt(doubt, messages, all.doubts);
    all.may_be_erased = all.may_be_erased.With(own.may_be_erased);
    all.by_changed_setting = all.by_changed_setting.With(own.by_changed_setting);
    all.divided = all.divided.With(own.divided);
  }
  all.removed = all.removed.Without(unproven);
  Sequences& removed = all.doubts[Doubt::kRemovedInOtherCopy];
  removed = removed.Without(all.doubts[Doubt::kOnlyInOlderCopy]);
  all.doubts = DoubtsAbout(unproven.Without(unchallenged), all.doubts);
  for (const Witness& copy : copies) AddOwnDoubts(copy, copies, all.doubts);
  all.doubts = DoubtsAbout(unproven, all.doubts);
  return all;
}

}  // namespace atrest::analysis::jetstream
