#include "harness/tools/copies/jetstream/merge.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "harness/base/text.h"
#include "harness/nats/json_members.h"
#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/tools/analysis/jetstream/conservation.h"
#include "harness/tools/copies/jetstream/merge_consumers.h"
#include "harness/tools/copies/jetstream/merge_logs.h"
#include "harness/tools/copies/jetstream/older_copies.h"
#include "harness/tools/copies/jetstream/stream_limits.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::ConsumerFiles;
using stores::jetstream::MetaGroup;

constexpr char kSinceCopy[] =
    "Any later messages are gone, and its consumers repeat what they have finished since";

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

bool IsUnused(const StreamCopy& copy) {
  const StreamContents& contents = copy.replayed ? *copy.replayed : copy.contents;
  const uint64_t first = stores::jetstream::RulesOf(copy.files.meta.json).first_sequence;
  return contents.damage.empty() && contents.last.sequence < std::max<uint64_t>(first, 1);
}

// Whether the clients of the unused stream NEWER would notice nothing but further messages.
bool CanStandIn(const StreamCopy& older, const StreamCopy& newer) {
  const auto settings_of = [](const StreamCopy& copy) {
    nlohmann::json settings = nats::JsonOf(copy.files.meta.json);
    if (!settings.is_object()) return settings;
    settings.erase("Created");
    settings.erase("metadata");  // It names the release of the server.
    return settings;
  };
  return newer.files.consumers.empty() &&
         (newer.files.meta.json.empty() || settings_of(older) == settings_of(newer));
}

void SetAsideEarlierStreams(bool keeps_older, MergedStream& merged) {
  std::vector<StreamCopy*>& copies = merged.copies;
  if (copies.size() < 2) return;
  const auto age = [](const StreamCopy* copy) { return CreatedNs(*copy); };
  const bool has_all_times =
      std::ranges::none_of(copies, [&](const StreamCopy* copy) { return age(copy) == 0; });
  // A client that finds its stream gone creates it again, which must not displace the messages.
  const StreamCopy* newest = std::ranges::max(copies, {}, age);
  const auto rank = [&](const StreamCopy* copy) {
    const bool may_win = keeps_older || !has_all_times || !AreOtherStreams(*copy, *newest) ||
                         (merged.naming == Naming::kNone && CanStandIn(*copy, *newest));
    return std::pair(may_win && !IsUnused(*copy), has_all_times ? age(copy) : 0);
  };
  const StreamCopy* chosen = std::ranges::max(copies, {}, rank);
  std::erase_if(copies, [&](StreamCopy* copy) {
    const bool is_newer = has_all_times && age(copy) > age(chosen);
    const bool is_separate = chosen->on_other_servers.contains(copy);
    if (copy == chosen || !(is_separate || AreOtherStreams(*chosen, *copy))) return false;
    if (copy->replayed) copy->contents = *copy->replayed;
    merged.earlier.push_back(copy);
    std::string text = is_separate ? "another server has a stream of this name"
                                   : "the stream was deleted and created again";
    text += ". Its copy in " + copy->store_name;
    if (is_newer) {
      text += " has never had a message, so the messages, settings and consumers are those of " +
              chosen->store_name;
    } else {
      text += " (" + Counted(copy->contents.held.size(), "message") +
              ") belongs to another stream of that name";
      if (!keeps_older)
        text +=
            " and was set aside. To get its messages back, name the stream with --keep-older-in, "
            "or pass that copy alone to `atrest restore` with --as NEW_NAME";
    }
    merged.remarks.to_check.push_back(text);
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
                           const NodeMetadata& nodes, bool keeps_older, MergedStream& merged) {
  const auto is_deleted = [&](const StreamCopy* copy) {
    return copy->assignment && analysis::jetstream::ProvesDeletion(newest, *copy->metadata, name);
  };
  const bool is_listed = newest.assignments.contains(name);
  // Whoever adds a backup of a deleted stream wants it back, and the nodes may complete it.
  if (!is_listed && !std::ranges::all_of(merged.copies, is_deleted)) return;
  const bool may_displace_backup = keeps_older || !MayOnlyLag(name, newest, nodes);
  const auto is_used_successor = [&](const StreamCopy* it) {
    return !is_deleted(it) && !IsUnused(*it);
  };
  if (may_displace_backup && std::ranges::none_of(merged.copies, is_used_successor)) return;
  std::erase_if(merged.copies, [&](StreamCopy* copy) {
    if (!is_deleted(copy)) return false;
    if (copy->replayed) copy->contents = *copy->replayed;
    merged.deleted.push_back(copy);
    merged.may_be_backup = may_displace_backup;
    if (keeps_older) return true;
    (may_displace_backup ? merged.remarks.to_check : merged.remarks.notes)
        .push_back("left out the copy in " + copy->store_name + " (" +
                   Counted(copy->contents.held.size(), "message") +
                   "), because the cluster deleted the stream" +
                   (is_listed ? " and created it again" : "") +
                   " after that copy; to get these messages, name the stream with --keep-older-in, "
                   "or rescue that node by itself");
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

// The settings of the first copy apply to the messages of all.
void CompareSettings(MergedStream& merged) {
  const StreamCopy* first = merged.copies.front();
  for (const StreamCopy* other : merged.copies) {
    if (other == first || first->files.meta.json.empty() || other->files.meta.json.empty())
      continue;
    const std::vector<std::string> changed = ChangedSettings(*other, *first);
    if (merged.has_older_copies) merged.changed_settings.insert(changed.begin(), changed.end());
    if (changed.empty() || merged.is_named() || (first->assignment && other->assignment)) continue;
    const bool may_be_later =
        other->contents.unread_end || (other->contents.held == first->contents.held &&
                                       (other->backup == nullptr) == (first->backup == nullptr));
    (may_be_later ? merged.remarks.to_check : merged.remarks.notes)
        .push_back("the stream has the limits of " + first->store_name +
                   ", which differ from those of " + other->store_name);
  }
}

void NoteAbsence(MergedStream& merged) {
  const StreamCopy& copy = *std::ranges::min(merged.copies, {}, &StreamCopy::absence);
  merged.is_only_in_older_copies = merged.may_be_deleted || copy.absence == Absence::kLater;
  std::vector<std::string>& to_check = merged.remarks.to_check;
  if (merged.is_only_in_older_copies && merged.naming == Naming::kSpared) {
    to_check.push_back("left out this stream, which only an older copy (" + copy.store_name +
                       ") has. If it was not deleted on purpose, name it with --keep-older-in");
    merged.deleted.insert(merged.deleted.end(), merged.copies.begin(), merged.copies.end());
    merged.copies.clear();
    merged.may_be_backup = true;
  } else if (merged.may_be_deleted) {
    to_check.push_back(
        std::string("the cluster had deleted this stream, but one store still had it. ") +
        kSinceCopy);
  } else if (copy.absence == Absence::kLater) {
    to_check.push_back("only an older copy (" + copy.store_name +
                       ") has this stream. It may have been deleted on purpose, or lost. " +
                       kSinceCopy);
  } else if (copy.absence == Absence::kUnordered) {
    to_check.push_back("only " + copy.store_name +
                       " has this stream, and no time shows which copy is older. The stream was "
                       "kept, but may have been deleted on purpose, or have had erased messages");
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
                         bool applies_logs, Naming naming) {
  const bool keeps_older = naming == Naming::kNamed;
  const stores::jetstream::StreamFolder& folder = copies.front()->folder;
  const std::string name = stores::jetstream::QualifiedName(folder.account, folder.stream);
  const MetaGroup* newest = applies_logs ? NewestOf(nodes) : nullptr;
  MergedStream merged{std::move(copies)};
  merged.naming = naming;
  PreferLatestCopies(merged.copies);
  if (newest != nullptr) SetAsideDeletedStream(name, *newest, nodes, keeps_older, merged);
  if (merged.copies.empty()) return merged;
  SetAsideEarlierStreams(keeps_older, merged);
  if (newest != nullptr) CheckForDeletion(name, *newest, nodes, merged);
  merged.has_only_replicas = !MayIncludeOlderCopies(merged.copies, nodes);
  merged.has_older_copies = (keeps_older && merged.copies.size() > 1) || !merged.has_only_replicas;
  NoteAbsence(merged);
  if (merged.copies.empty()) return merged;
  PreferCurrentNodes(merged.copies);
  RestoreConfigurations(merged.copies, merged.remarks);
  CompareSettings(merged);
  if (!applies_logs) return merged;
  ApplyRaftLogs(merged.copies, merged.remarks);
  if (keeps_older) AddLogHistory(merged.copies);
  MergeConsumers(name, newest, merged);
  return merged;
}

}  // namespace atrest::rescue
