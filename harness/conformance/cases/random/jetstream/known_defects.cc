#include "harness/conformance/cases/random/jetstream/known_defects.h"

#include <algorithm>
#include <iterator>

#include "harness/conformance/cases/random/jetstream/actions.h"
#include "reference/base/check.h"

namespace atrest::generate::history {
namespace {

constexpr Release kNotFixed = {3, 0, 0};
constexpr AvoidedDefect kAvoidedDefects[] = {
    {"js-22", {2, 10, 0}, {2, 11, 12}}, {"js-22", {2, 12, 0}, {2, 12, 4}},
    {"js-23", {2, 10, 0}, {2, 11, 7}},  {"js-27", {2, 9, 0}, {2, 15, 0}},
    {"js-29", {2, 10, 0}, {2, 11, 6}},  {"js-43", {2, 10, 0}, {2, 11, 17}},
    {"js-51", {2, 14, 0}, kNotFixed},   {"js-52", {2, 9, 0}, {2, 10, 0}},
    {"js-54", {2, 9, 0}, {2, 12, 0}},   {"js-90", {2, 9, 0}, {2, 14, 0}},
    {"js-142", {2, 9, 0}, {2, 11, 17}}, {"js-12", {2, 9, 0}, {2, 11, 0}},
    {"js-147", {2, 9, 0}, {2, 10, 0}},  {"js-48", {2, 9, 18}, {2, 12, 10}},
    {"js-48", {2, 14, 0}, {2, 14, 2}},  {"js-49", {2, 9, 0}, {2, 9, 18}},
};

// On a single server, these releases lose an encrypted stream that they open without an index.
bool NeedsIndex(const Draft& draft) {
  return HasDefect(draft.options.server, "js-22") && !draft.options.cluster &&
         !draft.options.known_defects;
}

// These releases write plaintext into a stream that was empty at a restart, and then lose it.
bool MishandlesEmptyStreams(const HistoryOptions& options) {
  return !options.known_defects &&
         (HasDefect(options.server, "js-29") ||
          HasDefect(options.older_server.value_or(kOldestRelease), "js-29"));
}

bool IsReplicated(const Draft& draft, const StreamState& stream) {
  return stream.config.replicas > 1 || draft.options.will_be_replicated;
}

void FillEmptyStreams(Draft& draft) {
  for (StreamState& stream : draft.streams) {
    if (!stream.was_written) Write(draft, stream);
  }
  for (StreamState& stream : draft.streams) {
    if (!stream.was_written) AwaitCopies(draft, stream);
  }
}

// A key change trusts an index in plaintext, and then skips the closed blocks of an old stream.
bool HasPlainIndex(const StreamState& stream) {
  return stream.is_old() && stream.plain_index == StreamState::PlainIndex::kYes;
}

// Without its index, a server counts superseded messages against the stream's other limits before
// it removes them again, and so removes older messages that it should keep.
bool OverflowsWithoutIndex(const StreamState& stream) {
  const scenario::MakeStream& config = stream.config;
  if (config.memory || stream.superseded == 0) return false;
  return (config.max_bytes != 0 && stream.bytes + stream.superseded_bytes > config.max_bytes) ||
         (config.max_messages != 0 &&
          stream.messages.size() + stream.superseded > config.max_messages);
}

bool IsHarmedByConversion(const Draft& draft, const StreamState& stream) {
  if (stream.config.memory) return false;
  const bool loses_blocks = stream.was_compressed && HasDefect(draft.release(), "js-23");
  // A conversion rebuilds the index, which is the only record of what the limits have removed.
  const bool restores_messages =
      stream.has_regained_room || (stream.has_removals && draft.release() < Release{2, 11, 0});
  return !stream.was_written || loses_blocks || restores_messages || OverflowsWithoutIndex(stream);
}

}  // namespace

std::span<const AvoidedDefect> AvoidedDefects() { return kAvoidedDefects; }

bool HasDefect(Release release, std::string_view id) {
  ATREST_CHECK(std::ranges::contains(kAvoidedDefects, id, &AvoidedDefect::id));
  return std::ranges::any_of(kAvoidedDefects, [&](const AvoidedDefect& defect) {
    return defect.id == id && defect.first <= release && release < defect.fixed;
  });
}

// An encrypted store does not overwrite erased messages. Older servers corrupt a compressed block.
bool MayErase(const Draft& draft, const StreamState& stream) {
  if (stream.was_compressed && HasDefect(draft.release(), "js-43") && !draft.options.known_defects)
    return false;
  return draft.options.known_leaks || !draft.settings.key_option;
}

// Before 2.12, a limit that an update adds does not apply to the stored messages.
bool MayChangeLimitPerSubject(const Draft& draft, const StreamState& stream) {
  return draft.options.known_defects || !HasDefect(draft.release(), "js-54") ||
         stream.config.max_messages_per_subject != 0;
}

// Before 2.15, a server unpacks a backup in plaintext and encrypts it afterwards.
bool MayRestore(const Draft& draft) {
  return draft.options.known_leaks || !draft.settings.key_option ||
         !HasDefect(draft.release(), "js-27");
}

bool MayKill(const Draft& draft) {
  if (draft.options.known_defects) return true;
  if (std::ranges::any_of(draft.streams, OverflowsWithoutIndex)) return false;
  if (HasDefect(draft.release(), "js-12") &&
      std::ranges::any_of(draft.streams, &StreamState::has_new_replicas))
    return false;
  // Before 2.14, the record of a delete is lost with a last block that another delete empties.
  if (!draft.IsAtLeast(14) && std::ranges::any_of(draft.streams, &StreamState::has_deleted_last))
    return false;
  if (!NeedsIndex(draft) || !draft.settings.key_option) return true;
  return draft.mqtt.empty() && std::ranges::all_of(draft.streams, [](const StreamState& stream) {
           return stream.has_index || stream.config.memory;
         });
}

bool MayRemovePeer(const Draft& draft) {
  return draft.options.known_defects || !HasDefect(draft.release(), "js-147");
}

// A replica repeats such a purge at its start, and then deletes later messages.
bool MayPurgeUnwritten(const Draft& draft, const StreamState& stream) {
  return draft.options.known_defects || !IsReplicated(draft, stream) ||
         !HasDefect(draft.release(), "js-48");
}

// Each change of an object purges a subject, which a replica repeats as a purge of everything.
bool MayReplicate(const Draft& draft, const scenario::MakeStream& config) {
  return draft.options.known_defects || !config.object_store ||
         !HasDefect(draft.release(), "js-49");
}

bool MayUpgrade(const Draft& draft) {
  return !NeedsIndex(draft) || draft.options.older_server >= Release{2, 10, 0};
}

// Some of the streams that the server creates for MQTT stay empty.
bool MayUseMqtt(const HistoryOptions& options) { return !MishandlesEmptyStreams(options); }

// Release 2.9 stores other messages twice when it replays a rejected one from its Raft log.
bool MayRefuseMessage(const Draft& draft) {
  const bool has_log = draft.options.cluster || draft.options.will_be_replicated;
  return draft.options.known_defects || !has_log || !HasDefect(draft.release(), "js-52");
}

// From 2.14 on, this refusal stops a replicated stream.
bool MayExpectWrongId(const Draft& draft, const StreamState& stream) {
  return draft.options.known_defects || !IsReplicated(draft, stream) ||
         !HasDefect(draft.release(), "js-51");
}

// No history could go on after it, because the request is never answered.
bool MayDeleteBeyondEnd(const Draft& draft, const StreamState& stream) {
  return !IsReplicated(draft, stream) || !HasDefect(draft.release(), "js-142");
}

// Before 2.14, a server finds no last message on a subject whose newest one was deleted.
bool MayFindLast(const Draft& draft, const StreamState& stream) {
  return draft.options.known_defects || !HasDefect(draft.release(), "js-90") ||
         !stream.has_removals;
}

// Older releases skip the messages of a literal filter that stands beside a wildcard.
bool MayMixFilters(const Draft& draft) {
  return draft.options.known_defects || draft.release() >= Release{2, 12, 4};
}

bool MustStopBeforeKeyChange(const Draft& draft) {
  return !draft.options.known_defects &&
         std::ranges::any_of(draft.streams, [](const StreamState& stream) {
           return stream.is_old() && stream.plain_index != StreamState::PlainIndex::kNo;
         });
}

// Closed blocks stay in plaintext until they are loaded. From 2.12 on, a start loads young ones.
bool MustReadAfterEncryption(const Draft& draft, const StreamState& stream) {
  return !draft.options.known_leaks && (!draft.IsAtLeast(12) || stream.is_old());
}

void PrepareForRestart(Draft& draft) {
  if (!MishandlesEmptyStreams(draft.options)) return;
  FillEmptyStreams(draft);
  for (auto next = draft.streams.begin(); next != draft.streams.end();) {
    StreamState& stream = *next++;
    if (!stream.was_written) RemoveUnlessOrigin(draft, stream);
  }
}

bool PrepareForConversion(Draft& draft, Feature change) {
  if (draft.options.known_defects) return true;
  // A key change leaves consumers and Raft groups under the old key.
  const bool is_key_change = change == Feature::kKeyChanges;
  if (is_key_change && draft.options.cluster) return false;
  // Some of the streams that the server creates for MQTT have never had a message.
  if (!draft.mqtt.empty()) return false;
  FillEmptyStreams(draft);
  for (StreamState& stream : draft.streams) {
    if (is_key_change && HasPlainIndex(stream)) Write(draft, stream);
  }
  const auto is_harmed = [&](const StreamState& stream) {
    return IsHarmedByConversion(draft, stream) || (is_key_change && HasPlainIndex(stream));
  };
  const auto must_stay = [&](const StreamState& stream) {
    return is_harmed(stream) && (draft.IsOrigin(stream) || !draft.Has(Feature::kStreamRemovals));
  };
  if (std::ranges::any_of(draft.streams, must_stay) ||
      std::ranges::all_of(draft.streams, is_harmed))
    return false;
  for (auto next = draft.streams.begin(); next != draft.streams.end();) {
    StreamState& stream = *next++;
    if (is_harmed(stream)) {
      RemoveStream(draft, stream);
    } else if (is_key_change) {
      RemoveConsumers(draft, stream);
    }
  }
  return true;
}

}  // namespace atrest::generate::history
