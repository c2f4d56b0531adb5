#include "harness/tools/copies/jetstream/older_copies.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/nats/settings.h"
#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/tools/analysis/jetstream/conservation.h"
#include "harness/tools/common/message_selection.h"
#include "harness/tools/copies/jetstream/merge.h"
#include "harness/tools/copies/jetstream/merge_logs.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::ConsumerFiles;
using stores::jetstream::Place;
using StreamsOfStore = std::map<std::string, StreamCopy*>;

// When the messages of a copy were stored.
struct Timeline {
  Place first_record = {};  // Even if its message was removed; 0 if it has none.
  Place first = {};         // Its first message; 0 if it has none.
  Place last = {};

  explicit Timeline(const StreamCopy& copy)
      : first_record(FirstOf(copy, &CopyCursor::NextRecord)),
        first(FirstOf(copy, &CopyCursor::Next)),
        last(copy.contents.last) {}

  static Place FirstOf(const StreamCopy& copy, bool (CopyCursor::*next)()) {
    const stores::Workers alone;
    CopyCursor cursor(copy, alone);
    if (!(cursor.*next)()) return {};
    return {cursor.message().sequence, cursor.message().timestamp_ns};
  }

  // Whether this copy has a message that OTHER cannot have had under the same sequence.
  bool Contradicts(const Timeline& other) const {
    const auto follows = [&](const Place& own) {
      const auto is_before = [&](const Place& place) {
        return place.timestamp_ns != 0 && own.sequence <= place.sequence &&
               own.timestamp_ns > place.timestamp_ns;
      };
      return own.sequence != 0 && (is_before(other.first) || is_before(other.last));
    };
    return follows(first) || follows(first_record);
  }
};

const ConsumerFiles* ConsumerCalled(const std::string& name, const StreamCopy& copy) {
  const auto found = std::ranges::find(copy.files.consumers, name, &ConsumerFiles::name);
  return found == copy.files.consumers.end() ? nullptr : &*found;
}

int64_t LastMessageNs(const StreamCopy& copy) {
  return (copy.replayed ? *copy.replayed : copy.contents).last.timestamp_ns;
}

int64_t FirstRecordNs(const StreamCopy& copy) {
  return Timeline::FirstOf(copy, &CopyCursor::NextRecord).timestamp_ns;
}

// Release 2.9 replaces the time of creation at every start, and 2.10 at an update after one.
int64_t BeganNs(const StreamCopy& copy) {
  const int64_t first_ns = FirstRecordNs(copy);
  return first_ns == 0 ? CreatedNs(copy) : std::min(first_ns, CreatedNs(copy));
}

bool ShareConsumer(const StreamCopy& a, const StreamCopy& b) {
  return std::ranges::any_of(a.files.consumers, [&](const ConsumerFiles& it) {
    const ConsumerFiles* same = ConsumerCalled(it.name, b);
    const std::string created = nats::ConsumerSettings(it.meta.json).created();
    return same != nullptr && !created.empty() &&
           created == nats::ConsumerSettings(same->meta.json).created();
  });
}

// Compares two stores by the times at which their streams, consumers and messages were created.
class StorePair {
 public:
  StorePair(const StreamsOfStore& store, const StreamsOfStore& other)
      : store_(store), other_(other) {
    for (const auto& [name, copy] : store) {
      if (!other.contains(name)) continue;
      has_common_name_ = true;
      if (AreOneStream(*copy, *other.at(name))) common_.insert(name);
    }
  }

  // Marks in the first store what the other one lacks.
  void Mark() const {
    if (AreSeparateServers()) return MarkSeparate();
    // A backup need not have every stream or consumer.
    if (!IsBackup(store_) && IsBackup(other_)) return;
    const Absence absence = AbsenceFromOther();
    for (const auto& [name, copy] : store_) {
      const auto found = other_.find(name);
      if (found == other_.end()) {
        copy->absence = std::max(copy->absence, absence);
      } else if (found->second->backup == nullptr || !found->second->backup->is_incomplete) {
        MarkConsumers(absence, *found->second, *copy);
      }
    }
  }

 private:
  static bool IsBackup(const StreamsOfStore& store) {
    return store.begin()->second->backup != nullptr;
  }

  static int64_t LatestIn(const StreamsOfStore& store) {
    int64_t latest = 0;
    for (const auto& [name, copy] : store) {
      latest = std::max({latest, CreatedNs(*copy), LastMessageNs(*copy)});
      for (const ConsumerFiles& it : copy->files.consumers)
        latest = std::max(latest, NanosecondsOf(nats::ConsumerSettings(it.meta.json).created()));
    }
    return latest;
  }

  static bool AreOneStream(const StreamCopy& a, const StreamCopy& b) {
    if (CreatedNs(a) != 0 && CreatedNs(a) == CreatedNs(b)) return true;
    return !AreOtherStreams(a, b) && !MayBeRecreated(a, b) && !MayBeRecreated(b, a);
  }

  // A store that was copied at some time has every stream that existed by then.
  bool Precedes(const StreamsOfStore& earlier, const StreamsOfStore& later) const {
    const int64_t end_ns = LatestIn(earlier);
    return end_ns < LatestIn(later) &&
           std::ranges::all_of(
               later,
               [&](const auto& named) {
                 return common_.contains(named.first) || BeganNs(*named.second) > end_ns ||
                        (IsBackup(earlier) && !earlier.contains(named.first));
               });
  }

  // A stream or consumer that only the first store has is no evidence, since it may be new in that
  // store as well as deleted from the other one.
  bool LeadsInCommonStreams() const {
    const int64_t end_ns = LatestIn(other_);
    return std::ranges::any_of(store_, [&](const auto& named) {
      const auto found = other_.find(named.first);
      if (found == other_.end()) return false;
      const StreamCopy& own = *named.second;
      const auto has_delivered_more = [&](const ConsumerFiles& it) {
        const ConsumerFiles* same = ConsumerCalled(it.name, *found->second);
        return same != nullptr && it.state && same->state && it.meta.json == same->meta.json &&
               it.state->delivered.consumer > same->state->delivered.consumer;
      };
      return std::max(CreatedNs(own), LastMessageNs(own)) > end_ns ||
             std::ranges::any_of(own.files.consumers, has_delivered_more);
    });
  }

  Absence AbsenceFromOther() const {
    const bool is_backup_of_store = IsBackup(store_) && !IsBackup(other_);
    if (!has_common_name_ && !is_backup_of_store) return Absence::kNone;
    if (Precedes(store_, other_)) return Absence::kLater;
    return LeadsInCommonStreams() ? Absence::kNone : Absence::kUnordered;
  }

  // One server cannot have had two streams of one name at the same time.
  bool AreSeparateServers() const {
    const auto is_dated = [](const auto& named) {
      return CreatedNs(*named.second) != 0 && !named.second->is_of_node;
    };
    const auto lived_together = [&](const auto& named) {
      const auto found = other_.find(named.first);
      return found != other_.end() && BeganNs(*named.second) <= LatestIn(other_) &&
             BeganNs(*found->second) <= LatestIn(store_);
    };
    return common_.empty() && std::ranges::all_of(store_, is_dated) &&
           std::ranges::all_of(other_, is_dated) && std::ranges::any_of(store_, lived_together);
  }

  void MarkSeparate() const {
    for (const auto& [name, copy] : store_) {
      if (other_.contains(name)) copy->on_other_servers.insert(other_.at(name));
    }
  }

  static void MarkConsumers(Absence absence, const StreamCopy& other, StreamCopy& copy) {
    for (const ConsumerFiles& consumer : copy.files.consumers) {
      if (ConsumerCalled(consumer.name, other) != nullptr) continue;
      Absence& known = copy.absent_consumers[consumer.name];
      known = std::max(known, absence);
    }
  }

  const StreamsOfStore& store_;
  const StreamsOfStore& other_;
  bool has_common_name_ = false;
  std::set<std::string> common_;  // The names under which both have the same stream.
};

}  // namespace

int64_t NanosecondsOf(const std::string& time) {
  if (time.empty()) return 0;
  const auto parsed = selection::ParseTime(time, 0);
  return parsed.ok() ? std::max<int64_t>(parsed.value(), 0) : 0;
}

int64_t CreatedNs(const StreamCopy& copy) {
  return NanosecondsOf(copy.assignment ? copy.assignment->stream.created
                                       : nats::StreamSettings(copy.files.meta.json).created());
}

// A stream that is deleted and created again starts its sequences anew. The time of creation alone
// does not show that: up to 2.10 it differs between replicas, and an update can change it.
bool AreOtherStreams(const StreamCopy& a, const StreamCopy& b) {
  if (a.assignment && b.assignment)
    return analysis::jetstream::IsCreatedAgain(a.assignment->stream, b.assignment->stream);
  if (CreatedNs(a) != 0 && CreatedNs(a) == CreatedNs(b)) return false;
  const StreamCopy& newer = CreatedNs(a) > CreatedNs(b) ? a : b;
  const StreamCopy& older = &newer == &a ? b : a;
  const Timeline own(newer);
  const Timeline other(older);
  if (own.Contradicts(other) || other.Contradicts(own)) return true;
  // An intact stream never falls back, unless it is a replica that is catching up.
  return CreatedNs(older) != 0 && !stores::jetstream::IsReplicated(newer.files.meta.json) &&
         newer.contents.damage.empty() && newer.contents.unreadable.empty() &&
         own.last.sequence < other.last.sequence && own.first.sequence == 0;
}

bool MayBeRecreated(const StreamCopy& copy, const StreamCopy& older) {
  const int64_t created_ns = CreatedNs(copy);
  if (CreatedNs(older) == 0 || created_ns <= CreatedNs(older)) return false;
  // In release 2.9 a new time is usual, and only the consumers of a queue make up for it.
  const bool is_queue =
      nats::StreamSettings(copy.files.meta.json).retention() != nats::Retention::kLimits;
  if (ShareConsumer(copy, older) || (copy.contents.has_block_indexes && !is_queue)) return false;
  const int64_t own_ns = FirstRecordNs(copy);
  const int64_t older_ns = FirstRecordNs(older);
  return older_ns != 0 && older_ns < created_ns &&
         (own_ns == 0 || own_ns > std::max(older_ns, LastMessageNs(older)));
}

stores::jetstream::Sequences OlderThanStream(const StreamCopy& copy) {
  const int64_t created_ns = copy.assignment ? CreatedNs(copy) : 0;
  stores::jetstream::Sequences earlier;
  const stores::Workers alone;
  for (CopyCursor cursor(copy, alone);
       created_ns != 0 && cursor.Next() && cursor.message().timestamp_ns < created_ns;)
    earlier.Add(cursor.message().sequence);
  return earlier;
}

bool HasReused(const StreamCopy& copy, const stores::jetstream::Sequences& earlier) {
  const Place first = Timeline::FirstOf(copy, &CopyCursor::NextRecord);
  return copy.assignment && first.timestamp_ns >= CreatedNs(copy) &&
         first.sequence <= earlier.last();
}

bool MayIncludeOlderCopies(const std::vector<StreamCopy*>& copies, const NodeMetadata& nodes) {
  uint64_t replicas = 1;
  uint64_t commit = 0;
  for (const StreamCopy* copy : copies) {
    replicas = std::max(replicas, nats::StreamSettings(copy->files.meta.json).replicas());
    if (copy->replayed) commit = std::max(commit, copy->replayed->tail->log.commit);
  }
  // At any one time, most replicas have every committed entry.
  const auto current = std::ranges::count_if(copies, [&](const StreamCopy* copy) {
    return !copy->replayed || copy->replayed->tail->log.last_index >= commit;
  });
  const auto is_too_small = [&](const auto& node) {
    return node->peers && node->peers->cluster_size < nodes.size();
  };
  return copies.size() > 1 &&
         (copies.size() != replicas || 2 * static_cast<uint64_t>(current) <= replicas ||
          !std::ranges::all_of(copies, &StreamCopy::is_of_node) ||
          (!nodes.empty() && std::ranges::all_of(nodes, is_too_small)));
}

void MarkWhatLaterStoresLack(std::vector<StreamCopy>& copies) {
  // One input may be a directory with several stores.
  std::map<std::pair<std::string, std::string>, StreamsOfStore> by_store;
  for (StreamCopy& copy : copies) {
    const stores::jetstream::StreamFolder& folder = copy.folder;
    if (folder.is_raft) continue;
    const size_t end = folder.path.rfind(folder.account + "/streams/");
    by_store[{copy.store_name, end == std::string::npos ? "" : folder.path.substr(0, end)}]
            [stores::jetstream::QualifiedName(folder.account, folder.stream)] = &copy;
  }
  for (const auto& [place, store] : by_store) {
    for (const auto& [other_place, other] : by_store) {
      // The metadata decides between nodes.
      const bool are_nodes = store.begin()->second->metadata && other.begin()->second->metadata;
      if (place != other_place && !are_nodes) StorePair(store, other).Mark();
    }
  }
}

Fork ForkFromLatest(const StreamCopy& copy, const MergedStream& merged) {
  const StreamCopy& latest = *merged.copies.front();
  if (!merged.has_older_copies || &copy == &latest ||
      (merged.has_only_replicas && AreOfOneGroup(copy, latest)))
    return {};
  const stores::Workers alone;
  CopyCursor left(copy, alone);
  CopyCursor right(latest, alone);
  Fork fork;
  uint64_t common = 0;
  for (bool has_more = left.NextRecord() && right.NextRecord(); has_more;) {
    const stores::FoundMessage& one = left.message();
    const stores::FoundMessage& other = right.message();
    if (one.sequence == other.sequence && !left.is_repeat() && !right.is_repeat()) {
      if (one.subject == other.subject && AsText(one.header) == AsText(other.header) &&
          AsText(one.payload) == AsText(other.payload)) {
        common = one.sequence;
      } else {
        fork.after = std::min(fork.after, common);
        if (copy.contents.held.Contains(one.sequence) &&
            latest.contents.held.Contains(one.sequence))
          fork.conflicts.Add(one.sequence);
      }
    }
    has_more = (one.sequence < other.sequence ? left : right).NextRecord();
  }
  return fork;
}

}  // namespace atrest::rescue
