#include "harness/tools/rescue/jetstream/join.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/divergence.h"
#include "harness/stores/jetstream/json_members.h"

namespace atrest::rescue {
namespace {

namespace jm = stores::jetstream::json_members;
using stores::jetstream::Assignment;
using stores::jetstream::ConsumerFiles;
using stores::jetstream::LogTail;
using stores::jetstream::Place;

void RestoreConfigurations(const std::vector<StreamCopy*>& copies, Rescued& remarks) {
  const bool is_lost = std::ranges::all_of(
      copies, [](const StreamCopy* copy) { return copy->files.meta.json.empty(); });
  std::set<std::string> restored;
  for (StreamCopy* copy : copies) {
    if (!copy->assignment) continue;
    // A stream of which nothing can be decrypted stays out of the new store.
    const bool is_readable = !copy->contents.held.empty() || copy->contents.damage.empty();
    if (is_lost && is_readable) {
      copy->files.meta.json = MetafileOf(copy->assignment->stream, "");
      if (!copy->files.meta.json.empty()) restored.insert("the stream configuration");
    }
    for (ConsumerFiles& consumer : copy->files.consumers) {
      const auto assigned = copy->assignment->consumers.find(consumer.name);
      if (!consumer.meta.json.empty() || !consumer.state ||
          assigned == copy->assignment->consumers.end()) {
        continue;
      }
      consumer.meta.json = MetafileOf(assigned->second, consumer.name);
      restored.insert("the configuration of consumer " + consumer.name);
    }
  }
  for (const std::string& what : restored)
    remarks.mended.push_back("took " + what + " from the cluster metadata");
}

// When a copy was created, and when its messages were stored.
struct Timeline {
  std::string created = {};  // RFC 3339 in UTC, or empty.
  Place first = {};          // Its first message; 0 if it has none.
  Place last = {};
  bool is_replicated = false;
  bool has_gaps = false;

  explicit Timeline(const StreamCopy& copy)
      : created(copy.assignment ? copy.assignment->stream.created
                                : jm::Text(jm::Parse(copy.files.meta.json), "Created")),
        last(copy.contents.last),
        is_replicated(stores::jetstream::IsReplicated(copy.files.meta.json)),
        has_gaps(!copy.contents.damage.empty() || !copy.contents.unreadable.empty()) {
    const stores::Workers alone;
    CopyCursor cursor(copy, alone);
    if (cursor.Next()) first = {cursor.message().sequence, cursor.message().timestamp_ns};
  }

  // Whether this copy has a message that OTHER cannot have had under the same sequence.
  bool Contradicts(const Timeline& other) const {
    if (first.sequence == 0) return false;
    const auto is_before = [&](const Place& place) {
      return place.timestamp_ns != 0 && first.sequence <= place.sequence &&
             first.timestamp_ns > place.timestamp_ns;
    };
    return is_before(other.first) || is_before(other.last);
  }
};

// A stream that is deleted and created again starts its sequences anew. The time of creation alone
// does not show that: up to 2.10 it differs between replicas, and an update can change it.
bool IsAnotherStream(const StreamCopy& newer, const StreamCopy& older) {
  if (newer.assignment && older.assignment) {
    const Assignment& a = newer.assignment->stream;
    const Assignment& b = older.assignment->stream;
    return a.created != b.created && a.group != b.group;
  }
  const Timeline a(newer);
  const Timeline b(older);
  if (!a.created.empty() && a.created == b.created) return false;
  if (a.Contradicts(b) || b.Contradicts(a)) return true;
  // An intact stream never falls back, unless it is a replica that is catching up.
  return !a.created.empty() && !b.created.empty() && !a.is_replicated && !a.has_gaps &&
         a.last.sequence < b.last.sequence && a.first.sequence == 0;
}

void SetAsideEarlierStreams(std::vector<StreamCopy*>& copies, Rescued& remarks) {
  if (copies.size() < 2) return;
  const auto age = [](const StreamCopy* copy) {
    const Timeline timeline(*copy);
    // Without the final "Z", a shorter fraction of a second sorts before a longer one.
    return timeline.created.substr(0, timeline.created.find('Z'));
  };
  const bool has_all_times =
      std::ranges::none_of(copies, [&](const StreamCopy* copy) { return age(copy).empty(); });
  const StreamCopy* newest = has_all_times ? std::ranges::max(copies, {}, age) : copies.front();
  std::erase_if(copies, [&](const StreamCopy* copy) {
    if (copy == newest || !IsAnotherStream(*newest, *copy)) return false;
    remarks.to_check.push_back(
        "the stream was deleted and created again. Its copy in " + copy->store_name + " (" +
        Counted(copy->contents.held.size(), "message") +
        ") belongs to another stream of that "
        "name and was left out; rescue that store by itself to get these messages");
    return true;
  });
}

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
void CheckQuorum(const std::vector<StreamCopy*>& copies, Rescued& remarks) {
  uint64_t replicas = 0;
  uint64_t intact = 0;
  for (const StreamCopy* copy : copies) {
    const LogTail* tail = TailOf(copy);
    if (tail == nullptr) continue;
    replicas = std::max(replicas, jm::Number(jm::Parse(copy->files.meta.json), "num_replicas"));
    if (tail->log.loss.empty() && tail->log.unknown.empty()) ++intact;
  }
  if (2 * intact >= replicas) return;
  remarks.to_check.push_back("only " + std::to_string(intact) + " of its " +
                             std::to_string(replicas) +
                             " replicas came with an intact Raft log, so the cluster may have "
                             "acknowledged newer changes than the new store has");
}

// The joined stream lacks every message that one of the copies has removed.
void CheckDivergence(const std::vector<StreamCopy*>& copies, Rescued& remarks) {
  namespace js = stores::jetstream;
  std::vector<std::pair<const StreamCopy*, js::Replica>> replicas;
  for (const StreamCopy* copy : copies) {
    if (TailOf(copy) == nullptr || !copy->contents.damage.empty()) continue;
    auto replica =
        ReplicaOf(*TailOf(copy), js::RulesOf(copy->files.meta.json), copy->replayed->held);
    if (replica) replicas.emplace_back(copy, std::move(*replica));
  }
  for (const auto& [copy, holder] : replicas) {
    for (const auto& other : replicas) {
      const js::Sequences diverged = DivergedMessages(holder, other.second);
      if (diverged.empty()) continue;
      remarks.to_check.push_back(
          "the replicas have diverged: " + copy->store_name + " has " +
          Counted(diverged.size(), "message") + " from sequence " +
          std::to_string(diverged.first()) + " to " + std::to_string(diverged.last()) + " that " +
          other.first->store_name +
          " has removed. If you need them, rescue that node by itself with --single-server");
      break;
    }
  }
}

void ApplyRaftLogs(const std::vector<StreamCopy*>& copies, Rescued& remarks) {
  CheckQuorum(copies, remarks);
  CheckDivergence(copies, remarks);
  const LogTail* leading = LeadingLog(copies);
  uint64_t stored_last = 0;
  for (const StreamCopy* copy : copies)
    stored_last = std::max(stored_last, copy->contents.last.sequence);
  uint64_t logged = 0;
  bool is_undecided = false;
  for (StreamCopy* copy : copies) {
    for (ConsumerFiles& consumer : copy->files.consumers) {
      if (consumer.state && copy->is_of_node)
        consumer.state_bytes = EncodeConsumerState(*consumer.state);
    }
    const LogTail* tail = TailOf(copy);
    // A log of an earlier term may end with entries that a later leader has replaced.
    if (tail == nullptr || tail->log.last_term != leading->log.last_term) continue;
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

void CompareConsumers(const stores::jetstream::StreamAssignment& assigned, Rescued& stream) {
  std::set<std::string> written;
  for (const stores::FoundConsumer& consumer : stream.consumers) written.insert(consumer.name);
  for (const auto& [name, consumer] : assigned.consumers) {
    if (written.contains(name) ||
        jm::Text(jm::Parse(consumer.configuration), "durable_name").empty())
      continue;
    const std::string subject = "consumer " + name + ": ";
    const bool is_reported = std::ranges::any_of(
        stream.lost, [&](const std::string& line) { return line.starts_with(subject); });
    if (is_reported) continue;
    stream.lost.push_back(subject + "the cluster metadata lists it, but " +
                          (consumer.is_in_memory ? "it was kept in memory"
                                                 : "none of the given nodes has its files"));
  }
}

}  // namespace

JoinedStream JoinCopies(std::vector<StreamCopy*> copies, bool is_single_server) {
  JoinedStream joined;
  SetAsideEarlierStreams(copies, joined.remarks);
  RestoreConfigurations(copies, joined.remarks);
  // A node that was behind may have an outdated configuration.
  if (std::ranges::all_of(copies,
                          [](const StreamCopy* it) { return it->assignment.has_value(); })) {
    std::ranges::stable_sort(copies, [](const StreamCopy* a, const StreamCopy* b) {
      return a->metadata_index > b->metadata_index;
    });
  }
  if (is_single_server) ApplyRaftLogs(copies, joined.remarks);
  joined.copies.assign(copies.begin(), copies.end());
  return joined;
}

void AddRemarks(const Rescued& remarks, Rescued& outcome) {
  outcome.dropped = remarks.dropped;
  if (outcome.is_written)
    outcome.mended.insert(outcome.mended.end(), remarks.mended.begin(), remarks.mended.end());
  outcome.to_check.insert(outcome.to_check.end(), remarks.to_check.begin(), remarks.to_check.end());
}

void CompareWithMetadata(const std::vector<stores::jetstream::MetaGroup>& metadata,
                         Report& report) {
  const stores::jetstream::MetaGroup* newest = nullptr;
  for (const auto& group : metadata) {
    if (newest == nullptr || group.log.IsAheadOf(newest->log)) newest = &group;
  }
  if (newest == nullptr) return;
  std::set<std::string> written;
  for (Rescued& stream : report.streams) {
    written.insert(stream.name);
    const auto assigned = newest->assignments.find(stream.name);
    if (assigned != newest->assignments.end()) {
      if (stream.is_written) CompareConsumers(assigned->second, stream);
      continue;
    }
    const bool was_listed = std::ranges::any_of(
        metadata, [&](const auto& group) { return group.assignments.contains(stream.name); });
    if (newest->deleted.contains(stream.name) || (was_listed && newest->is_complete()))
      stream.to_check.emplace_back(
          "the cluster had deleted this stream, but one store still had it");
  }
  for (const auto& [name, assigned] : newest->assignments) {
    if (written.contains(name)) continue;
    if (assigned.stream.is_in_memory) {
      report.notes.push_back("The stream " + name +
                             " was kept in memory, so the new store does not have it.");
      continue;
    }
    Rescued& stream = report.streams.emplace_back();
    stream.name = name;
    stream.lost.emplace_back(
        "the cluster metadata lists this stream, but none of the given nodes has its files");
  }
}

}  // namespace atrest::rescue
