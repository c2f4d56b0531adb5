#include "harness/tools/copies/jetstream/bucket_keys.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/nats/json_members.h"
#include "harness/nats/subjects.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/analysis/jetstream/removal_evidence.h"

namespace atrest::rescue {
namespace {

using stores::FoundMessage;
using stores::jetstream::Sequences;

struct Revision {
  bool is_marker = false;
  // These three are set only for an object.
  std::string name = {};
  std::string chunk_subject = {};
  uint64_t chunks = 0;
};
using Revisions = std::map<uint64_t, Revision>;  // By sequence.

// The records of all copies, including the removed ones.
struct BucketRecords {
  std::map<std::string, Revisions> keys;  // By subject.
  std::map<std::string, std::vector<uint64_t>> chunks;
  Sequences held;

  explicit BucketRecords(const std::vector<StreamCopy*>& copies) {
    const stores::Workers alone;
    for (const StreamCopy* copy : copies) {
      // Of several versions, the merge keeps the first held one.
      for (CopyCursor cursor(*copy, alone); cursor.NextRecord();) {
        if (!cursor.is_repeat() && !held.Contains(cursor.message().sequence)) Add(cursor.message());
      }
      held = held.With(copy->contents.held);
    }
  }

  void Add(const FoundMessage& message) {
    if (nats::FilterMatches("$O.*.C.>", message.subject))
      return chunks[message.subject].push_back(message.sequence);
    Revision& revision = keys[message.subject][message.sequence];
    revision.is_marker = HidesKey(message);
    if (!nats::FilterMatches("$O.*.M.>", message.subject)) return;
    const nlohmann::json object = nats::JsonOf(AsText(message.payload));
    revision.name = nats::TextOf(object, "name");
    revision.chunk_subject = analysis::jetstream::ChunksOfObject(message).value_or("");
    revision.chunks = nats::NumberOf(object, "chunks");
  }

  Sequences ChunksOf(const Revision& revision) const {
    const auto found = chunks.find(revision.chunk_subject);
    return found == chunks.end() ? Sequences() : Sequences::Of(found->second);
  }

  bool IsWhole(const Revision& revision, const Sequences& available) const {
    uint64_t count = 0;
    ChunksOf(revision).ForEach([&](uint64_t it) { count += available.Contains(it) ? 1 : 0; });
    return count >= revision.chunks;
  }
};

// The name of a key follows "$KV.BUCKET.".
std::string NameOf(const std::string& subject, const Revision& revision) {
  if (!revision.name.empty()) return revision.name;
  return subject.substr(subject.find('.', subject.find('.') + 1) + 1);
}

}  // namespace

bool HasKeys(const StreamCopy& copy) {
  return stores::jetstream::RulesOf(copy.files.meta.json).is_bucket ||
         copy.folder.stream.starts_with("OBJ_");
}

bool HidesKey(const FoundMessage& message) {
  return analysis::jetstream::IsDeleteMarker(message) ||
         (nats::FilterMatches("$O.*.M.>", message.subject) &&
          nats::FlagOf(nats::JsonOf(AsText(message.payload)), "deleted"));
}

KeyChanges ChangesOfKeys(const std::vector<StreamCopy*>& copies, uint64_t since,
                         const std::optional<Sequences>& chosen) {
  const BucketRecords records(copies);
  KeyChanges changes;
  std::vector<uint64_t> markers;
  std::vector<uint64_t> later;
  for (const auto& [subject, revisions] : records.keys) {
    std::vector<uint64_t> held;
    uint64_t value = 0;  // The last held one.
    uint64_t last_written = 0;
    bool existed = false;    // In the older copy.
    bool had_value = false;  // The same, and that value is held.
    for (const auto& [sequence, revision] : revisions) {
      if (!revision.is_marker) last_written = sequence;
      if (sequence <= since) existed = !revision.is_marker;
      if (!records.held.Contains(sequence)) continue;
      held.push_back(sequence);
      if (!revision.is_marker) value = sequence;
      if (sequence <= since) had_value = !revision.is_marker;
    }
    if (existed && !held.empty() && held.back() > since)
      ++(held.back() == value ? changes.overwrites : changes.deletions);
    const auto above = std::ranges::upper_bound(held, value);
    const bool stays_deleted =
        above != held.end() && (chosen ? !chosen->Contains(held.back()) : *above <= since);
    if (value == 0 || stays_deleted) continue;
    const std::string name = NameOf(subject, revisions.at(value));
    if (!records.IsWhole(revisions.at(value), records.held)) {
      changes.incomplete.push_back(name);
      continue;
    }
    const bool is_back = !copies.front()->contents.held.Contains(value);
    if (last_written > value && (is_back || above != held.end())) changes.stale.push_back(name);
    changes.has_old_value_back = changes.has_old_value_back || (is_back && value <= since);
    if (above != held.end()) changes.deleted.push_back(name);
    markers.insert(markers.end(), above, held.end());
    if (!had_value || value <= since) continue;
    changes.overwritten.push_back(name);
    later.insert(later.end(), std::ranges::upper_bound(held, since), above);
  }
  changes.markers = Sequences::Of(std::move(markers));
  changes.later_messages = Sequences::Of(std::move(later));
  return changes;
}

Sequences NewestValuesAmong(const Sequences& removed, const std::vector<StreamCopy*>& copies) {
  const BucketRecords records(copies);
  const Sequences available = records.held.With(removed);
  std::vector<uint64_t> chosen;
  for (const auto& [subject, revisions] : records.keys) {
    const auto newest = std::find_if(revisions.rbegin(), revisions.rend(), [&](const auto& it) {
      return !it.second.is_marker && available.Contains(it.first) &&
             records.IsWhole(it.second, available);
    });
    if (newest == revisions.rend()) continue;
    chosen.push_back(newest->first);
    records.ChunksOf(newest->second).ForEach([&](uint64_t it) { chosen.push_back(it); });
  }
  return Sequences::Of(std::move(chosen)).SharedWith(removed);
}

}  // namespace atrest::rescue
