#include "harness/tools/copies/jetstream/removal_traces.h"

#include <algorithm>
#include <utility>

#include "harness/nats/headers.h"
#include "harness/nats/json_members.h"
#include "harness/nats/subjects.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/analysis/jetstream/removal_evidence.h"
#include "harness/tools/copies/jetstream/bucket_keys.h"

namespace atrest::rescue {

using stores::jetstream::Sequences;

RemovalTraces::RemovalTraces(const std::vector<const StreamCopy*>& copies)
    : has_keys_(HasKeys(*copies.front())) {
  const StreamContents& latest = copies.front()->contents;
  uint64_t last_removed = 0;
  for (const StreamCopy* copy : copies)
    last_removed = std::max(last_removed, copy->contents.recorded.Without(latest.held).last());
  ReadLatest(*copies.front(), last_removed);
  Sequences known = latest.recorded;
  const stores::Workers alone;
  for (const StreamCopy* copy : copies) {
    const Sequences further = copy->contents.held.Without(known);
    for (CopyCursor cursor(*copy, alone); !further.empty() && cursor.Next();) {
      const uint64_t sequence = cursor.message().sequence;
      if (further.Contains(sequence) && latest.CountsAsRemoved(sequence))
        Note(cursor.message(), false, false);
    }
    known = known.With(further);
  }
  std::ranges::stable_sort(records_, {}, &Record::sequence);
  ApplyTombstones();
}

void RemovalTraces::ReadLatest(const StreamCopy& latest, uint64_t last_removed) {
  const StreamContents& contents = latest.contents;
  const stores::Workers alone;
  CopyCursor cursor(latest, alone);
  // This leaves out a tombstone that only remembers the last sequence after a purge.
  const Sequences tombstones = contents.proofs.By(stores::Proof::kTombstone);
  cursor.WatchTombstones([&](uint64_t sequence) {
    if (tombstones.Contains(sequence)) NoteTombstone(sequence);
  });
  // Without tombstones and markers, the later messages say nothing about a removal.
  const uint64_t end = has_keys_ || !tombstones.empty() ? UINT64_MAX : last_removed;
  while (cursor.NextRecord() && cursor.message().sequence <= end) {
    const stores::FoundMessage& message = cursor.message();
    if (cursor.is_repeat()) continue;
    const bool is_in_blocks = !contents.only_in_history.Contains(message.sequence);
    Note(message, contents.held.Contains(message.sequence), is_in_blocks);
    if (!is_in_blocks) continue;
    const bool is_rollup =
        !message.header.empty() && nats::HeaderValue(message.header, "Nats-Rollup") == "sub";
    rollup_ = is_rollup ? &SubjectCalled(message.subject) : nullptr;
    last_message_ = {message.sequence, message.timestamp_ns};
    last_tombstone_ = UINT64_MAX;
    for (; first_open_series_ < series_.size(); ++first_open_series_) {
      series_[first_open_series_].next = message.sequence;
      series_[first_open_series_].before_ns = message.timestamp_ns;
    }
  }
}

RemovalTraces::Subject& RemovalTraces::SubjectCalled(const std::string& name) {
  auto& [stored, subject] = *subjects_.try_emplace(name).first;
  subject.name = &stored;
  return subject;
}

void RemovalTraces::Note(const stores::FoundMessage& message, bool is_held, bool is_in_blocks) {
  Subject& subject = SubjectCalled(message.subject);
  if (has_keys_) NoteKey(message, subject);
  if (is_held && subject.first_held != 0) return;
  if (is_held) subject.first_held = message.sequence;
  records_.push_back({.sequence = message.sequence,
                      .timestamp_ns = message.timestamp_ns,
                      .subject = &subject,
                      .bytes = analysis::jetstream::RecordBytesOf(message),
                      .is_held = is_held,
                      .is_in_blocks = is_in_blocks});
  if (is_held || message.header.empty()) return;
  Record& record = records_.back();
  record.rolls_up_subject = nats::HeaderValue(message.header, "Nats-Rollup") == "sub";
  record.rolls_up_all = nats::HeaderValue(message.header, "Nats-Rollup") == "all";
  if (const int64_t ttl = stores::jetstream::TimeToLive(message.header); ttl > 0)
    record.expires_ns = stores::jetstream::SecondsAfter(message.timestamp_ns, ttl);
}

void RemovalTraces::NoteKey(const stores::FoundMessage& message, Subject& subject) {
  if (nats::FilterMatches("$O.*.C.>", message.subject)) return;
  if (HidesKey(message)) {
    const bool is_purge = nats::HeaderValue(message.header, "KV-Operation") == "PURGE";
    markers_[message.sequence] = {message.timestamp_ns, &subject, is_purge};
    subject.last_marker = std::max(subject.last_marker, message.sequence);
    return;
  }
  subject.last_value = std::max(subject.last_value, message.sequence);
  if (const auto name = analysis::jetstream::ChunksOfObject(message)) {
    Subject& chunks = SubjectCalled(*name);
    if (chunks.owner_sequence > message.sequence) return;
    chunks.owner = &subject;
    chunks.owner_sequence = message.sequence;
  }
}

void RemovalTraces::NoteTombstone(uint64_t sequence) {
  if (sequence <= std::exchange(last_tombstone_, sequence))
    series_.push_back({.position = last_message_.sequence, .after_ns = last_message_.timestamp_ns});
  tombstones_.push_back(
      {sequence, series_.size() - 1, sequence < last_message_.sequence ? rollup_ : nullptr});
}

void RemovalTraces::ApplyTombstones() {
  for (const Tombstone& tombstone : std::exchange(tombstones_, {})) {
    Series& series = series_[tombstone.series];
    series.position = std::max(series.position, tombstone.sequence);
    const auto record =
        std::ranges::lower_bound(records_, tombstone.sequence, {}, &Record::sequence);
    if (record == records_.end() || record->sequence != tombstone.sequence) {
      series.without_record.push_back(tombstone.sequence);
    } else if (record->series == 0 && !record->is_held) {
      record->series = tombstone.series;
      record->is_replaced = record->subject == tombstone.rollup;
      series.after_ns = std::max(series.after_ns, record->timestamp_ns);
    }
  }
}

}  // namespace atrest::rescue
