#include "harness/tools/copies/jetstream/merge.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "harness/base/text.h"
#include "harness/nats/settings.h"
#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/tools/analysis/jetstream/conservation.h"
#include "harness/tools/copies/jetstream/merge_consumers.h"
#include "harness/tools/copies/jetstream/merge_logs.h"
#include "harness/tools/copies/jetstream/older_copies.h"

namespace atrest::rescue {
namespace {

using analysis::jetstream::IsCreatedAgain;
using stores::jetstream::ConsumerFiles;
using stores::jetstream::MetaGroup;
using stores::jetstream::Place;

// COPIES have the most current node first.
void RestoreConfigurations(const std::vector<StreamCopy*>& copies, MergeRemarks& remarks) {
  const auto& current = copies.front()->assignment;
  const bool is_lost = std::ranges::all_of(copies, [&](const StreamCopy* copy) {
    const bool is_outdated =
        current && copy->assignment &&
        copy->assignment->stream.configuration != current->stream.configuration;
    return copy->files.meta.json.empty() || is_outdated;
  });
  std::set<std::string> restored;
  for (StreamCopy* copy : copies) {
    if (!copy->assignment) continue;
    // A stream of which nothing can be decrypted stays out of the new store.
    const bool is_readable = !copy->contents.held.empty() || copy->contents.damage.empty();
    if (is_lost && is_readable && copy->files.meta.json.empty()) {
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
                                : nats::StreamSettings(copy.files.meta.json).created()),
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
  if (newer.assignment && older.assignment)
    return IsCreatedAgain(newer.assignment->stream, older.assignment->stream);
  const Timeline a(newer);
  const Timeline b(older);
  if (!a.created.empty() && a.created == b.created) return false;
  if (a.Contradicts(b) || b.Contradicts(a)) return true;
  // An intact stream never falls back, unless it is a replica that is catching up.
  return !a.created.empty() && !b.created.empty() && !a.is_replicated && !a.has_gaps &&
         a.last.sequence < b.last.sequence && a.first.sequence == 0;
}

bool IsUnused(const StreamCopy& copy) {
  const StreamContents& contents = copy.replayed ? *copy.replayed : copy.contents;
  const uint64_t first = stores::jetstream::RulesOf(copy.files.meta.json).first_sequence;
  return contents.damage.empty() && contents.last.sequence < std::max<uint64_t>(first, 1);
}

void SetAsideEarlierStreams(MergedStream& merged) {
  std::vector<StreamCopy*>& copies = merged.copies;
  if (copies.size() < 2) return;
  const auto age = [](const StreamCopy* copy) {
    const Timeline timeline(*copy);
    // Without the final "Z", a shorter fraction of a second sorts before a longer one.
    return timeline.created.substr(0, timeline.created.find('Z'));
  };
  const bool has_all_times =
      std::ranges::none_of(copies, [&](const StreamCopy* copy) { return age(copy).empty(); });
  // A client that finds its stream gone creates it again, which must not displace the messages.
  const auto rank = [&](const StreamCopy* copy) {
    return std::pair(!IsUnused(*copy), has_all_times ? age(copy) : "");
  };
  const StreamCopy* chosen = std::ranges::max(copies, {}, rank);
  std::erase_if(copies, [&](StreamCopy* copy) {
    const bool is_newer = has_all_times && age(copy) > age(chosen);
    if (copy == chosen ||
        !(is_newer ? IsAnotherStream(*copy, *chosen) : IsAnotherStream(*chosen, *copy)))
      return false;
    if (copy->replayed) copy->contents = *copy->replayed;
    merged.earlier.push_back(copy);
    const std::string text =
        "the stream was deleted and created again. Its copy in " + copy->store_name;
    merged.remarks.to_check.push_back(
        is_newer ? text +
                       " has never had a message, so the messages, settings and consumers are "
                       "those of " +
                       chosen->store_name
                 : text + " (" + Counted(copy->contents.held.size(), "message") +
                       ") belongs to another stream of that name and was set aside. To have both "
                       "on a server, pass that copy alone to `atrest restore` with --as NEW_NAME");
    return true;
  });
}

// Whether the node of COPY lists a stream that NEWEST lacks or has replaced by another one.
bool IsUnlisted(const StreamCopy& copy, const std::string& name, const MetaGroup& newest) {
  return copy.assignment && analysis::jetstream::LacksStream(newest, name, copy.assignment->stream);
}

// Whether NODES can be one cluster of which a minority has missed the deletion of the stream.
// Otherwise some of them may be a backup.
bool MayOnlyLag(const std::string& name, const MetaGroup& newest, const NodeMetadata& nodes) {
  const auto behind = std::ranges::count_if(nodes, [&](const auto& node) {
    return analysis::jetstream::ProvesDeletion(newest, *node, name);
  });
  return 2 * static_cast<size_t>(behind) < nodes.size() &&
         (!newest.peers || nodes.size() <= newest.peers->cluster_size);
}

// Sets aside the copies on nodes that have missed the deletion of the stream.
void SetAsideDeletedStream(const std::string& name, const MetaGroup& newest,
                           const NodeMetadata& nodes, MergedStream& merged) {
  const auto is_deleted = [&](const StreamCopy* copy) {
    return copy->assignment && analysis::jetstream::ProvesDeletion(newest, *copy->metadata, name);
  };
  const bool is_listed = newest.assignments.contains(name);
  // Whoever adds a backup of a deleted stream wants it back, and the nodes may complete it.
  if (!is_listed && !std::ranges::all_of(merged.copies, is_deleted)) return;
  const bool may_displace_backup = !MayOnlyLag(name, newest, nodes);
  const auto is_used_successor = [&](const StreamCopy* it) {
    return !is_deleted(it) && !IsUnused(*it);
  };
  if (may_displace_backup && std::ranges::none_of(merged.copies, is_used_successor)) return;
  std::erase_if(merged.copies, [&](StreamCopy* copy) {
    if (!is_deleted(copy)) return false;
    if (copy->replayed) copy->contents = *copy->replayed;
    merged.deleted.push_back(copy);
    (may_displace_backup ? merged.remarks.to_check : merged.remarks.notes)
        .push_back("left out the copy in " + copy->store_name + " (" +
                   Counted(copy->contents.held.size(), "message") +
                   "), because the cluster deleted the stream" +
                   (is_listed ? " and created it again" : "") +
                   " while that node was behind; rescue that node by itself to get these messages");
    return true;
  });
}

void CheckForDeletion(const std::string& name, const MetaGroup& newest, const NodeMetadata& nodes,
                      MergedStream& merged) {
  if (newest.assignments.contains(name)) {
    merged.may_be_deleted = std::ranges::all_of(
        merged.copies, [&](const StreamCopy* copy) { return IsUnlisted(*copy, name, newest); });
  } else {
    const bool was_listed = std::ranges::any_of(
        nodes, [&](const auto& metadata) { return metadata->assignments.contains(name); });
    merged.may_be_deleted = newest.deleted.contains(name) || (was_listed && newest.is_complete());
  }
}

// The copy that was written to last comes first, in whatever order the copies were given. Without
// a newer message, a stream can only have shrunk.
void PreferLatestCopies(std::vector<StreamCopy*>& copies) {
  const auto progress = [all = copies](const StreamCopy* copy) {
    const StreamContents& it = copy->contents;
    const stores::TreeEntry* meta = copy->folder.Find("meta.inf");
    // The time of the last message may be gone once a stream is empty.
    int64_t time_ns = it.last.timestamp_ns;
    for (const StreamCopy* other : all) {
      if (it.last.timestamp_ns <= 0 && other->contents.last.sequence <= it.last.sequence)
        time_ns = std::max(time_ns, other->contents.last.timestamp_ns);
    }
    return std::tuple(time_ns, it.last.sequence, copy->backup == nullptr,
                      UINT64_MAX - it.held.size(), meta == nullptr ? 0 : meta->modified_ns);
  };
  std::ranges::sort(copies, [&](const StreamCopy* a, const StreamCopy* b) {
    if (progress(a) != progress(b)) return progress(a) > progress(b);
    return std::tie(a->store_name, a->folder.path) < std::tie(b->store_name, b->folder.path);
  });
}

// The limits of the first copy apply to the messages of all.
void CompareLimits(MergedStream& merged) {
  const auto limits = [](const StreamCopy* copy) {
    const auto it = stores::jetstream::RulesOf(copy->files.meta.json);
    return std::tuple(it.max_messages, it.max_bytes, it.max_messages_per_subject, it.max_age_ns);
  };
  const StreamCopy* first = merged.copies.front();
  for (const StreamCopy* other : merged.copies) {
    if (other == first || (first->assignment && other->assignment) ||
        first->files.meta.json.empty() || other->files.meta.json.empty() ||
        limits(first) == limits(other))
      continue;
    merged.remarks.do_limits_differ = true;
    const bool may_be_later =
        other->contents.unread_end || (other->contents.held == first->contents.held &&
                                       (other->backup == nullptr) == (first->backup == nullptr));
    (may_be_later ? merged.remarks.to_check : merged.remarks.notes)
        .push_back("the stream has the limits of " + first->store_name +
                   ", which differ from those of " + other->store_name);
  }
}

// A node that was behind may have an outdated configuration. Other copies keep their places.
void PreferCurrentNodes(std::vector<StreamCopy*>& copies) {
  std::vector<StreamCopy*> nodes = copies;
  std::erase_if(nodes, [](const StreamCopy* copy) { return !copy->assignment; });
  std::ranges::stable_sort(nodes, [](const StreamCopy* a, const StreamCopy* b) {
    return a->metadata->log.IsAheadOf(b->metadata->log);
  });
  auto next = nodes.begin();
  for (StreamCopy*& copy : copies) {
    if (copy->assignment) copy = *next++;
  }
}

}  // namespace

const MetaGroup* NewestOf(const NodeMetadata& nodes) {
  const MetaGroup* newest = nullptr;
  const auto rank = [](const MetaGroup& it) {
    return std::tuple(it.is_complete(), it.assignments.size(), it.deleted.size());
  };
  for (const auto& metadata : nodes) {
    if (newest == nullptr || metadata->log.IsAheadOf(newest->log) ||
        (!newest->log.IsAheadOf(metadata->log) && rank(*metadata) > rank(*newest)))
      newest = metadata.get();
  }
  return newest;
}

// Each step relies on those before it:
// 1. Copies of a deleted or an earlier stream go, since their sequences mean other messages. The
//    cluster's metadata is proof, so it is asked before the times of creation are.
// 2. The most current node comes first. Later steps take the configuration from it, and a lost
//    configuration is restored from the metadata.
// 3. The Raft logs are applied, which gives each copy the messages that its server would have had.
// 4. The consumers are merged. Whether one has skipped a message depends on those messages.
// merge_test.cc checks the result against a model of the stream's history.
MergedStream MergeCopies(std::vector<StreamCopy*> copies, const NodeMetadata& nodes,
                         bool applies_logs) {
  const stores::jetstream::StreamFolder& folder = copies.front()->folder;
  const std::string name = stores::jetstream::QualifiedName(folder.account, folder.stream);
  const MetaGroup* newest = applies_logs ? NewestOf(nodes) : nullptr;
  MergedStream merged{std::move(copies)};
  PreferLatestCopies(merged.copies);
  if (newest != nullptr) SetAsideDeletedStream(name, *newest, nodes, merged);
  if (merged.copies.empty()) return merged;
  SetAsideEarlierStreams(merged);
  if (newest != nullptr) CheckForDeletion(name, *newest, nodes, merged);
  merged.has_older_copies = MayIncludeOlderCopies(merged.copies, nodes);
  merged.is_only_in_older_copies =
      merged.may_be_deleted || std::ranges::all_of(merged.copies, &StreamCopy::is_gone_later);
  if (merged.is_only_in_older_copies) {
    merged.remarks.to_check.push_back(
        merged.may_be_deleted
            ? "the cluster had deleted this stream, but one store still had it"
            : "only an older copy (" + merged.copies.front()->store_name +
                  ") has this stream. It may have been deleted on purpose, or lost");
  }
  PreferCurrentNodes(merged.copies);
  RestoreConfigurations(merged.copies, merged.remarks);
  CompareLimits(merged);
  if (!applies_logs) return merged;
  ApplyRaftLogs(merged.copies, merged.remarks);
  MergeConsumers(name, newest, merged);
  return merged;
}

}  // namespace atrest::rescue
