#include "harness/tools/copies/jetstream/merge_consumers.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "harness/nats/filter_index.h"
#include "harness/nats/settings.h"
#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/consumer_log.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/analysis/jetstream/removal_evidence.h"
#include "harness/tools/copies/jetstream/copy_view.h"
#include "harness/tools/copies/jetstream/deliveries.h"
#include "harness/tools/copies/jetstream/merge_logs.h"
#include "harness/tools/copies/jetstream/older_copies.h"
#include "harness/tools/copies/jetstream/passed_messages.h"
#include "harness/tools/copies/jetstream/stream_limits.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::Assignment;
using stores::jetstream::ConsumerFiles;
using stores::jetstream::ConsumerState;
using stores::jetstream::MetaGroup;
using stores::jetstream::RaftLogState;
using stores::jetstream::Sequences;

// Up to 2.10, each replica of a consumer notes its own time of creation.
constexpr int64_t kCreationSpreadNs = 1'000'000'000;

// One copy of a consumer.
struct ConsumerCopy {
  StreamCopy* stream = nullptr;
  ConsumerFiles* files = nullptr;
  const Assignment* assignment = nullptr;  // From the metadata of its own node.
  std::string group = {};                  // The name of its Raft group, if that is known.
  int64_t created_ns = 0;                  // By its meta.inf; 0 if unknown.
  std::optional<RaftLogState> log = {};    // It is read only if the copies differ.

  uint64_t deliveries() const { return files->state ? files->state->delivered.consumer : 0; }
  uint64_t position() const { return files->state ? files->state->position() : 0; }
  int64_t AssignedOrCreatedNs() const {
    return assignment != nullptr ? NanosecondsOf(assignment->created) : created_ns;
  }
};
using CopiesOfConsumer = std::vector<ConsumerCopy>;

std::map<std::string, CopiesOfConsumer> CopiesByConsumer(const std::vector<StreamCopy*>& streams) {
  std::map<std::string, CopiesOfConsumer> consumers;
  for (StreamCopy* stream : streams) {
    for (ConsumerFiles& files : stream->files.consumers) {
      ConsumerCopy copy{stream, &files};
      copy.created_ns = NanosecondsOf(nats::ConsumerSettings(files.meta.json).created());
      if (stream->assignment && stream->assignment->consumers.contains(files.name)) {
        copy.assignment = &stream->assignment->consumers.at(files.name);
        copy.group = copy.assignment->group;
      } else if (stream->consumer_groups.contains(files.name)) {
        copy.group = stream->consumer_groups.at(files.name)->folder.name;
      }
      consumers[files.name].push_back(std::move(copy));
    }
  }
  return consumers;
}

bool IsImpossible(const ConsumerCopy& copy) {
  return stores::jetstream::IsImpossiblePosition(copy.position(),
                                                 copy.stream->contents.last.sequence);
}

bool IsFurther(const ConsumerCopy& one, const ConsumerCopy& other) {
  const std::optional<ConsumerState>& a = one.files->state;
  const std::optional<ConsumerState>& b = other.files->state;
  if (!a || !b) return a.has_value();
  // With the same deliveries, the one with fewer pending messages has more acknowledgements.
  return std::tuple(a->acknowledged.stream, a->delivered.stream, b->pending.size()) >
         std::tuple(b->acknowledged.stream, b->delivered.stream, a->pending.size());
}

bool HaveSameState(const ConsumerCopy& one, const ConsumerCopy& other) {
  const std::optional<ConsumerState>& a = one.files->state;
  const std::optional<ConsumerState>& b = other.files->state;
  return a && b ? EncodeConsumerState(*a) == EncodeConsumerState(*b) : !a && !b;
}

// Returns the sequence after which COPY has finished with a message that OTHER is still waiting for
// or has not reached. Returns the position of COPY if there is no such message.
uint64_t AgreedPosition(const ConsumerCopy& copy, const ConsumerCopy& other) {
  const uint64_t agreed = std::min(copy.position(), other.position());
  const std::optional<ConsumerState>& own = copy.files->state;
  // A single server has no defect that moves a consumer, so only a reset makes its copies disagree.
  if (!own || !other.files->state || !stores::jetstream::IsReplicated(copy.stream->files.meta.json))
    return agreed;
  for (const auto& [sequence, delivery] : other.files->state->pending) {
    const bool is_finished =
        sequence <= own->acknowledged.stream || !own->pending.contains(sequence);
    if (is_finished && sequence > 0) return std::min(agreed, sequence - 1);
  }
  return agreed;
}

// Whether OLDER belongs to a consumer that was deleted before NEWER was created.
bool IsEarlierConsumer(const ConsumerCopy& older, const ConsumerCopy& newer) {
  const bool are_assigned = older.assignment != nullptr && newer.assignment != nullptr;
  const int64_t older_ns = are_assigned ? older.AssignedOrCreatedNs() : older.created_ns;
  const int64_t newer_ns = are_assigned ? newer.AssignedOrCreatedNs() : newer.created_ns;
  if (older_ns == 0 || older_ns >= newer_ns) return false;
  if (!older.group.empty() && !newer.group.empty()) return older.group != newer.group;
  return !stores::jetstream::IsReplicated(newer.stream->files.meta.json) ||
         newer_ns - older_ns >= kCreationSpreadNs;
}

// Returns the copy in OLDER of the consumer that LATER has; null if it is a new one.
const ConsumerFiles* SameConsumer(const CopiesOfConsumer& copies, const StreamCopy& older,
                                  const StreamCopy& later) {
  const auto before = std::ranges::find(copies, &older, &ConsumerCopy::stream);
  const auto now = std::ranges::find(copies, &later, &ConsumerCopy::stream);
  return before == copies.end() || IsEarlierConsumer(*before, *now) ? nullptr : before->files;
}

void ReadLogs(CopiesOfConsumer& copies) {
  for (ConsumerCopy& copy : copies) {
    const auto group = copy.stream->consumer_groups.find(copy.files->name);
    if (group == copy.stream->consumer_groups.end()) continue;
    stores::jetstream::RaftLog log(*group->second);
    while (log.Next()) continue;
    copy.log = log.state();
  }
}

// Whether CURRENT has everything that the cluster committed of the log of STALE, and more.
bool IsOvertaken(const ConsumerCopy& stale, const ConsumerCopy& current) {
  return stale.log && current.log && stale.group == current.group && current.files->state &&
         current.log->loss.empty() && current.log->unknown.empty() &&
         current.log->IsAheadOf(*stale.log);
}

// Removes each of COPIES for which LOSES holds against another one, unless that leaves none.
template <typename Loses>
void RemoveLosers(CopiesOfConsumer& copies, const Loses& loses) {
  CopiesOfConsumer left = copies;
  std::erase_if(left, [&](const ConsumerCopy& copy) {
    return std::ranges::any_of(copies,
                               [&](const ConsumerCopy& other) { return loses(copy, other); });
  });
  if (!left.empty()) copies = std::move(left);
}

// Includes the messages that the consumers of COPY seem to have finished with.
Sequences HeldOrAcknowledged(const StreamCopy& copy) {
  return Sequences::UnionOf({&copy.contents.held, &copy.contents.acknowledged});
}

// Returns the messages of COPY that match each filter of the consumers in ALL copies. One pass
// serves them all, since there may be thousands.
std::map<std::string, Sequences> MatchFilters(StreamCopy copy,
                                              const std::vector<StreamCopy*>& all) {
  std::map<std::string, Sequences> matches;
  nats::FilterIndex index;
  std::vector<Sequences*> by_id;
  for (const StreamCopy* other : all) {
    for (const ConsumerFiles& consumer : other->files.consumers) {
      for (const std::string& filter : nats::ConsumerSettings(consumer.meta.json).filters()) {
        const auto [entry, is_new] = matches.try_emplace(filter);
        if (!is_new) continue;
        index.Add(filter, by_id.size());
        by_id.push_back(&entry->second);
      }
    }
  }
  copy.contents.held = HeldOrAcknowledged(copy);
  const stores::Workers alone;
  for (CopyCursor cursor(copy, alone); cursor.Next();) {
    const stores::FoundMessage& message = cursor.message();
    index.AnyMatch(message.subject, [&](size_t id) {
      by_id[id]->Add(message.sequence);
      return false;
    });
  }
  return matches;
}

class ConsumerMerge {
 public:
  ConsumerMerge(const std::string& stream, const MetaGroup* newest, MergedStream& merged)
      : merged_(merged),
        streams_(merged.copies),
        stream_(stream),
        newest_(newest),
        remarks_(merged.remarks) {}

  // Positions can be compared only within one life of a consumer, so copies of earlier lives go
  // first: by the cluster's metadata, which is proof, and then by their times of creation.
  void Run() {
    FindSkippedGaps();
    for (auto& [name, copies] : CopiesByConsumer(streams_)) {
      if (merged_.has_older_copies) FindAbandoned(name, copies);
      if (merged_.has_older_copies) FindBacklogOfEarlier(name, copies);
      if (!SettleIfOnlyInOlderCopy(name, copies)) SetAsideDeleted(name, copies);
      SetAsideEarlier(name, copies);
      std::erase_if(copies, [](const ConsumerCopy& it) { return it.files->meta.json.empty(); });
      if (!copies.empty()) Settle(name, copies);
    }
    for (const auto& outdated : outdated_) {
      const std::string& name = outdated.second;
      std::erase_if(outdated.first->files.consumers,
                    [&](const ConsumerFiles& files) { return files.name == name; });
      std::erase_if(outdated.first->findings,
                    [&](const analysis::Finding& finding) { return finding.consumer == name; });
    }
  }

 private:
  // This needs the positions that the copies had before the merge.
  void FindSkippedGaps() {
    const auto consumers = CopiesByConsumer(streams_);
    for (const StreamCopy* copy : streams_) {
      const auto note = [&](const std::map<std::string, Sequences>& by_consumer) {
        for (const auto& [name, passed] : by_consumer)
          skipped_[{copy, name}] = skipped_[{copy, name}].With(passed);
      };
      if (merged_.is_named() && merged_.has_only_replicas)
        note(CountDeliveries(nullptr, *copy, {}).passed);
      for (const StreamCopy* holder : streams_) {
        if (holder == copy) continue;
        analysis::jetstream::CopyView view = ViewOf(*copy);
        view.is_among_older_copies = merged_.has_older_copies;
        note(SkippedByConsumers(ViewOf(*holder), view));
        if (!merged_.has_older_copies) continue;
        const UnprovenDeliveries unproven =
            CountDeliveries(holder, *copy, [&](const std::string& name) {
              return SameConsumer(consumers.at(name), *holder, *copy);
            });
        note(unproven.passed);
        merged_.plausibly_finished =
            merged_.plausibly_finished.With(unproven.plausible.Without(copy->contents.recorded));
      }
    }
  }

  // An interest stream drops what a consumer was waiting for when it loses that consumer, or when
  // an update makes the consumer give up on those messages.
  void FindAbandoned(const std::string& name, const CopiesOfConsumer& copies) {
    for (const StreamCopy* stream : streams_) {
      const auto retention = stores::jetstream::RulesOf(stream->files.meta.json).retention;
      if (retention == stores::jetstream::Retention::kLimits) continue;
      const auto own = std::ranges::find(copies, stream, &ConsumerCopy::stream);
      for (const ConsumerCopy& copy : copies) {
        const bool is_gone = own == copies.end() || own->files->meta.json.empty();
        const bool is_lost = is_gone || IsEarlierConsumer(copy, *own);
        const std::vector<std::string> changed =
            is_gone ? std::vector<std::string>() : ChangedSettings(*copy.files, *own->files);
        if (stream == streams_.front())
          merged_.changed_settings.insert(changed.begin(), changed.end());
        if (retention != stores::jetstream::Retention::kInterest || (!is_lost && changed.empty()))
          continue;
        const Sequences gone = GivenUp(*copy.stream, *copy.files, is_lost ? nullptr : own->files)
                                   .Without(stream->contents.held)
                                   .Within({0, stream->contents.last.sequence});
        merged_.abandoned[stream] = merged_.abandoned[stream].With(gone);
        skipped_[{stream, name}] = skipped_[{stream, name}].With(gone);
      }
    }
  }

  // A consumer that was created again can start after messages that the earlier one still needed.
  void FindBacklogOfEarlier(const std::string& name, const CopiesOfConsumer& copies) {
    const ConsumerCopy& now = copies.front();
    const nats::ConsumerSettings settings(now.files->meta.json);
    if (!settings.is_durable() || settings.deliver_policy() == nats::DeliverPolicy::kAll) return;
    for (const ConsumerCopy& copy : copies) {
      if (!IsEarlierConsumer(copy, now)) continue;
      merged_.changed_settings.insert("the time at which consumer " + name + " was created");
      if (!merged_.is_named()) continue;
      const uint64_t floor = copy.files->state ? copy.files->state->acknowledged.stream : 0;
      const uint64_t start = now.position() - std::min(now.position(), now.deliveries());
      merged_.undelivered[name] =
          merged_.undelivered[name].With(HeldByAny(streams_).Within({floor + 1, start}));
    }
  }

  // Names a durable consumer that only older copies have, or may have. It is kept, except in a
  // spared stream.
  bool SettleIfOnlyInOlderCopy(const std::string& name, CopiesOfConsumer& copies) {
    Absence absence = Absence::kLater;
    for (const ConsumerCopy& copy : copies) {
      const auto& absent = copy.stream->absent_consumers;
      if (!IsDeleted(name, copy))
        absence = std::min(absence, absent.contains(name) ? absent.at(name) : Absence::kNone);
    }
    if (!merged_.has_older_copies || absence == Absence::kNone ||
        !nats::ConsumerSettings(copies.front().files->meta.json).is_durable())
      return false;
    const std::string& store = copies.front().stream->store_name;
    if (absence == Absence::kLater && merged_.naming == Naming::kSpared) {
      for (const ConsumerCopy& copy : copies) outdated_.emplace_back(copy.stream, name);
      copies.clear();
      remarks_.to_check.push_back("left out the consumer " + name + ", which only an older copy (" +
                                  store +
                                  ") has. If it was not deleted on purpose, name this "
                                  "stream with --keep-older-in");
      return true;
    }
    remarks_.to_check.push_back(
        absence == Absence::kLater
            ? "only an older copy (" + store + ") has the consumer " + name +
                  ", which was kept, and repeats what it has finished since. It may have been "
                  "deleted on purpose, or lost"
            : "only " + store + " has the consumer " + name +
                  ", which was kept. No time shows whether it is new or was deleted");
    return true;
  }

  // Whether the newest metadata shows that the cluster has deleted the consumer of COPY.
  bool IsDeleted(const std::string& name, const ConsumerCopy& copy) const {
    if (newest_ == nullptr || !copy.stream->is_of_node) return false;
    const auto stream = newest_->assignments.find(stream_);
    if (stream == newest_->assignments.end()) return false;
    const auto& own = copy.stream->assignment;
    if (own && own->stream.created != stream->second.stream.created) return false;
    const auto current = stream->second.consumers.find(name);
    if (current != stream->second.consumers.end()) {
      return copy.assignment != nullptr && copy.assignment->created != current->second.created &&
             copy.assignment->group != current->second.group;
    }
    return newest_->is_complete() &&
           (copy.assignment != nullptr || newest_->deleted.contains(stream_ + "/" + name));
  }

  // No current copy of a deleted consumer is left to show whether COPY had skipped messages. What a
  // queue has removed on its account therefore counts only if the current replicas agree.
  void LeaveOut(const std::string& name, const ConsumerCopy& copy) {
    outdated_.emplace_back(copy.stream, name);
    const StreamCopy& own = *copy.stream;
    const auto retention = stores::jetstream::RulesOf(own.files.meta.json).retention;
    if (retention == stores::jetstream::Retention::kLimits) return;
    const bool is_disputed = std::ranges::any_of(streams_, [&](const StreamCopy* other) {
      if (!AreOfOneGroup(own, *other) || !IsCurrentReplica(*other, streams_)) return false;
      bool has_removed = false;
      other->contents.held.Within({0, copy.position()}).ForEach([&](uint64_t sequence) {
        has_removed = has_removed || own.contents.CountsAsRemoved(sequence);
      });
      return has_removed;
    });
    if (!is_disputed) return;
    merged_.misplaced.insert(&own);
    remarks_.to_check.push_back("the deleted consumer " + name + " had reached sequence " +
                                std::to_string(copy.position()) + " in " + own.store_name +
                                ", but a current replica still has messages up to there. They may "
                                "have been processed already");
  }

  void SetAsideDeleted(const std::string& name, CopiesOfConsumer& copies) {
    std::erase_if(copies, [&](const ConsumerCopy& copy) {
      if (!IsDeleted(name, copy)) return false;
      LeaveOut(name, copy);
      remarks_.notes.push_back("left out the consumer " + name + " in " + copy.stream->store_name +
                               ", which the cluster had deleted");
      return true;
    });
  }

  // Without the metadata there is no proof: an update can change the time of creation as well.
  void SetAsideEarlier(const std::string& name, CopiesOfConsumer& copies) {
    const CopiesOfConsumer all = copies;
    RemoveLosers(copies, IsEarlierConsumer);
    for (const ConsumerCopy& copy : all) {
      if (std::ranges::contains(copies, copy.files, &ConsumerCopy::files)) continue;
      LeaveOut(name, copy);
      if (std::ranges::any_of(copies, [&](const ConsumerCopy& it) { return !IsFurther(copy, it); }))
        continue;
      remarks_.to_check.push_back(
          "consumer " + name + " was deleted and created again. Its position in " +
          copy.stream->store_name + " (delivered up to " + std::to_string(copy.position()) +
          ") belongs to the earlier consumer and was left out");
    }
  }

  // Once copies have diverged, a later sequence means another message in each of them. A position
  // in an older copy therefore counts only up to the fork, and not at all if the consumer has
  // come that far in the latest history too.
  CopiesOfConsumer InLatestHistory(CopiesOfConsumer copies) {
    const auto fork_of = [&](const ConsumerCopy& copy) {
      const auto [known, is_new] = forks_.try_emplace(copy.stream);
      if (is_new) known->second = ForkFromLatest(*copy.stream, merged_).after;
      return known->second;
    };
    std::optional<uint64_t> reached;
    for (const ConsumerCopy& copy : copies) {
      if (fork_of(copy) == UINT64_MAX && !IsImpossible(copy))
        reached = std::max(reached.value_or(0), copy.position());
    }
    std::erase_if(copies, [&](const ConsumerCopy& copy) { return reached >= fork_of(copy); });
    for (const ConsumerCopy& copy : copies) {
      if (copy.position() <= fork_of(copy) || IsImpossible(copy)) continue;
      MoveBack(fork_of(copy), fork_of(copy), *copy.files->state);
      copy.files->state_bytes = EncodeConsumerState(*copy.files->state);
    }
    return copies;
  }

  // Gives all COPIES, which are of one consumer, the position and the configuration that count.
  void Settle(const std::string& name, const CopiesOfConsumer& copies) {
    const CopiesOfConsumer rivals = InLatestHistory(copies);
    const bool do_differ = !std::ranges::all_of(
        rivals, [&](const ConsumerCopy& it) { return HaveSameState(it, rivals.front()); });
    const ConsumerCopy best = do_differ ? ChoosePosition(name, rivals) : rivals.front();
    for (const ConsumerCopy& copy : copies) {
      if (copy.deliveries() == best.deliveries())
        merged_.undelivered[name] = merged_.undelivered[name].With(skipped_[{copy.stream, name}]);
    }
    std::optional<ConsumerState>& state = best.files->state;
    if (state && (best.stream->is_of_node || do_differ))
      best.files->state_bytes = EncodeConsumerState(*state);
    // A node that was behind may have missed an update.
    const ConsumerCopy& first = copies.front();
    const bool is_first_newer = first.assignment != nullptr && best.assignment != nullptr &&
                                first.assignment->configuration != best.assignment->configuration;
    const ConsumerFiles& configured = is_first_newer ? *first.files : *best.files;
    for (const ConsumerCopy& copy : copies) {
      copy.files->state = state;
      copy.files->state_bytes = best.files->state_bytes;
      copy.files->meta.json = configured.meta.json;
      copy.files->is_checksum_right = configured.is_checksum_right;
    }
  }

  // The furthest copy is usually the newest. Two things break that rule: a client can reset the
  // consumer, which also restarts its count of deliveries, and a node of release 2.9 can move it
  // past messages without delivering them. The rounds remove these exceptions first, since a wrong
  // position that is too far loses messages, whereas one that is too near only repeats them.
  ConsumerCopy ChoosePosition(const std::string& name, CopiesOfConsumer copies) {
    const auto note_misplaced = [&](const ConsumerCopy& copy) {
      merged_.misplaced.insert(copy.stream);
      remarks_.notes.push_back("consumer " + name + " had reached sequence " +
                               std::to_string(copy.position()) + " in " + copy.stream->store_name +
                               ", which its deliveries do not explain; that position was not used");
    };
    ReadLogs(copies);
    RemoveLosers(copies,
                 [](const ConsumerCopy& copy, const ConsumerCopy&) { return IsImpossible(copy); });
    // 1. A node that missed a reset has more deliveries, but an older log. It must go first,
    // because the next two rounds trust the count of deliveries.
    RemoveLosers(copies, [](const ConsumerCopy& copy, const ConsumerCopy& other) {
      return IsOvertaken(copy, other) && copy.deliveries() > other.deliveries();
    });
    // 2. A copy with fewer deliveries is older, so it cannot rightly have finished with more.
    const auto is_too_far = [](const ConsumerCopy& copy, const ConsumerCopy& other) {
      return copy.deliveries() < other.deliveries() &&
             AgreedPosition(copy, other) < copy.position();
    };
    for (const ConsumerCopy& copy : copies) {
      const auto refutes = [&](const ConsumerCopy& other) {
        return is_too_far(copy, other) && Skips(copy, AgreedPosition(copy, other));
      };
      if (std::ranges::any_of(copies, refutes)) note_misplaced(copy);
    }
    RemoveLosers(copies, is_too_far);
    // 3. Copies with equally many deliveries should be at one position. A further one is moved
    // back, not removed, as it may have the newest acknowledgements. All limits are computed before
    // any copy moves, so that the order of the copies does not matter.
    std::vector<std::pair<uint64_t, uint64_t>> limits;
    limits.reserve(copies.size());
    for (const ConsumerCopy& copy : copies) limits.push_back(ExplainedPosition(copy, copies));
    for (size_t i = 0; i < copies.size(); ++i) {
      if (!Skips(copies[i], limits[i].first)) continue;
      note_misplaced(copies[i]);
      MoveBack(limits[i].first, limits[i].second, *copies[i].files->state);
    }
    // 4. Only now do the logs decide. The node with the newest log can be the one that has skipped,
    // and the older copies were the evidence against it.
    RemoveLosers(copies, IsOvertaken);
    // 5. Of the rest, the furthest one wins. If two are equally far, redeliveries decide.
    return *std::ranges::min_element(copies, [](const ConsumerCopy& a, const ConsumerCopy& b) {
      return IsFurther(a, b) || (!IsFurther(b, a) && a.deliveries() > b.deliveries());
    });
  }

  // Whether COPY has passed a message after POSITION that is meant for it. A purge also moves a
  // consumer without a delivery, and only a replica that missed the purge has those messages.
  bool Skips(const ConsumerCopy& copy, uint64_t position) {
    if (copy.position() <= position) return false;
    const stores::jetstream::SequenceRange passed{position + 1, copy.position()};
    const auto filters = nats::ConsumerSettings(copy.files->meta.json).filters();
    return std::ranges::any_of(streams_, [&](const StreamCopy* stream) {
      if (IsLogBehind(*stream, *copy.stream) || HeldOrAcknowledged(*stream).Within(passed).empty())
        return false;
      if (filters.empty()) return true;
      if (!matches_.contains(stream)) matches_[stream] = MatchFilters(*stream, streams_);
      return std::ranges::any_of(filters, [&](const std::string& filter) {
        return !matches_[stream][filter].Within(passed).empty();
      });
    });
  }

  // Returns the highest position and ack floor that the deliveries of COPY explain, judged by ALL
  // copies. A node of release 2.9 can move a consumer past messages that nobody has received.
  std::pair<uint64_t, uint64_t> ExplainedPosition(const ConsumerCopy& copy,
                                                  const CopiesOfConsumer& all) {
    if (copy.position() == 0) return {0, 0};
    uint64_t position = copy.position();
    uint64_t floor = position;
    bool has_unset = false;
    const bool is_confirmed = std::ranges::count(all, position, &ConsumerCopy::position) > 1;
    for (const ConsumerCopy& other : all) {
      if (other.deliveries() != copy.deliveries() || (is_confirmed && IsOvertaken(other, copy)))
        continue;
      // A follower may not have noted where the delivery policy lets the consumer start.
      if (other.position() == 0) {
        has_unset = has_unset || other.deliveries() == 0;
        continue;
      }
      position = std::min(position, other.position());
      const ConsumerState::Position& acknowledged = other.files->state->acknowledged;
      if (acknowledged.consumer == copy.files->state->acknowledged.consumer)
        floor = std::min(floor, acknowledged.stream);
    }
    return {has_unset ? std::min(position, StartByPolicy(copy)) : position, floor};
  }

  // Returns the highest sequence that the delivery policy of COPY lets it pass.
  uint64_t StartByPolicy(const ConsumerCopy& copy) {
    using Policy = nats::DeliverPolicy;
    const nats::ConsumerSettings settings(copy.files->meta.json);
    const Policy policy = settings.deliver_policy();
    if (policy == Policy::kByStartSequence)
      return std::max<uint64_t>(settings.start_sequence(), 1) - 1;
    if (policy == Policy::kByStartTime)
      return LastStoredBefore(NanosecondsOf(settings.start_time()));
    if (policy != Policy::kNew && policy != Policy::kLast) return 0;
    const uint64_t last = LastStoredBefore(copy.AssignedOrCreatedNs());
    return policy == Policy::kNew ? last : std::max<uint64_t>(last, 1) - 1;
  }

  // Returns the sequence before the first message that was stored at TIME_NS or later.
  uint64_t LastStoredBefore(int64_t time_ns) {
    const auto [known, is_new] = last_before_.try_emplace(time_ns, UINT64_MAX);
    uint64_t& last = known->second;
    if (!is_new) return last;
    const stores::Workers alone;
    uint64_t end = 0;
    for (const StreamCopy* stream : streams_) {
      const StreamContents& contents = stream->contents;
      end = std::max(end, contents.last.sequence);
      for (CopyCursor cursor(*stream, alone); cursor.Next() && cursor.message().sequence <= last;) {
        if (cursor.message().timestamp_ns >= time_ns) last = cursor.message().sequence - 1;
      }
    }
    return last = std::min(last, end);
  }

  MergedStream& merged_;
  const std::vector<StreamCopy*>& streams_;
  const std::string& stream_;
  const MetaGroup* const newest_;
  MergeRemarks& remarks_;
  std::vector<std::pair<StreamCopy*, std::string>> outdated_;  // With the name of the consumer.
  std::map<std::pair<const StreamCopy*, std::string>, Sequences> skipped_;  // By copy and consumer.
  std::map<const StreamCopy*, std::map<std::string, Sequences>> matches_;   // Of MatchFilters.
  std::map<const StreamCopy*, uint64_t> forks_;  // Fork::after, against the latest copy.
  std::map<int64_t, uint64_t> last_before_;      // The results of LastStoredBefore.
};

}  // namespace

void MergeConsumers(const std::string& stream, const MetaGroup* newest, MergedStream& merged) {
  ConsumerMerge(stream, newest, merged).Run();
}

}  // namespace atrest::rescue
