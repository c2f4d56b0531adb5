#include "harness/tools/copies/jetstream/erasures.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/text.h"
#include "harness/nats/headers.h"
#include "harness/nats/json_members.h"
#include "harness/nats/subjects.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/analysis/jetstream/removal_evidence.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::Sequences;

// Returns the narrowest filter that matches both the filter WIDE and SUBJECT.
std::string Widened(const std::string& wide, const std::string& subject) {
  if (nats::FilterMatches(wide, subject)) return wide;
  std::vector<std::string> tokens = nats::TokensOfSubject(wide);
  const std::vector<std::string> others = nats::TokensOfSubject(subject);
  if (tokens.size() != others.size()) {
    tokens.resize(std::min(tokens.size(), others.size()));
    tokens.back() = ">";
  }
  for (size_t i = 0; i < tokens.size(); ++i) {
    if (tokens[i] != ">" && tokens[i] != others[i]) tokens[i] = "*";
  }
  return Join(tokens, ".");
}

// The records of one copy, and the order in which they were removed.
class RemovalOrder {
 public:
  explicit RemovalOrder(const StreamCopy& copy)
      : contents_(copy.contents), rules_(stores::jetstream::RulesOf(copy.files.meta.json)) {
    const stores::Workers alone;
    CopyCursor cursor(copy, alone);
    cursor.WatchTombstones([this](uint64_t sequence) { NoteTombstone(sequence); });
    while (cursor.NextRecord()) {
      if (!cursor.is_repeat()) NoteMessage(cursor.message());
    }
  }

  Sequences PossiblyDeleted() {
    std::vector<uint64_t> deleted;
    std::map<uint64_t, std::vector<const Record*>> series;
    std::map<const std::string*, uint64_t> latest;  // By subject, the latest removal so far.
    for (const Record& record : records_) {
      uint64_t& before = latest[record.subject];
      // Limits and purges take the oldest messages of a subject first.
      const bool is_outlived = before > record.removal && (record.removal > 0 || before == kHeld);
      before = std::max(before, record.removal);
      if (record.removal == kHeld || record.is_replaced ||
          replaced_chunks_.contains(*record.subject))
        continue;
      if (is_outlived) {
        deleted.push_back(record.sequence);
      } else if (record.removal > 0 || !MayBeEvicted(record)) {
        series[record.removal].push_back(&record);
      }
    }
    std::vector<std::vector<const Record*>> longest;
    longest.reserve(series.size());
    for (auto& [removal, records] : series) longest.push_back(std::move(records));
    std::ranges::stable_sort(longest, std::greater(), [](const auto& it) { return it.size(); });
    for (const auto& records : longest) AddWhatNoPurgeExplains(records, deleted);
    return Sequences::Of(std::move(deleted));
  }

 private:
  static constexpr uint64_t kHeld = UINT64_MAX;
  static constexpr uint64_t kComparisonsMax = uint64_t{1} << 30;

  struct Record {
    uint64_t sequence = 0;
    const std::string* subject = nullptr;
    uint64_t removal = 0;      // The number of its series of tombstones; 0 if it has no tombstone.
    bool is_replaced = false;  // A rollup has removed it.
  };

  // A limit leaves no tombstone. Nor does anything else in release 2.9, and a later release can
  // lose one together with its block.
  bool MayBeEvicted(const Record& record) const {
    return !contents_.has_block_indexes &&
           (contents_.held.empty() || record.sequence < contents_.held.first() ||
            rules_.max_messages_per_subject > 0 || rules_.allows_ttl);
  }

  void NoteMessage(const stores::FoundMessage& message) {
    const bool is_held = contents_.held.Contains(message.sequence);
    const std::string* subject = &*subjects_.insert(message.subject).first;
    // The first held message of a subject stands for the later ones.
    if (!is_held || held_subjects_.insert(subject).second)
      records_.push_back({message.sequence, subject, is_held ? kHeld : 0});
    rollup_ = nats::HeaderValue(message.header, "Nats-Rollup").empty() ? nullptr : subject;
    last_message_ = message.sequence;
    last_tombstone_ = UINT64_MAX;
    if (const auto chunks = analysis::jetstream::ChunksOfObject(message); chunks && !is_held)
      chunks_[message.sequence] = *chunks;
  }

  // A purge writes its tombstones together, in ascending order.
  void NoteTombstone(uint64_t sequence) {
    if (sequence <= std::exchange(last_tombstone_, sequence)) ++series_;
    const auto record = std::ranges::lower_bound(records_, sequence, {}, &Record::sequence);
    if (record == records_.end() || record->sequence != sequence || record->removal != 0) return;
    record->removal = series_;
    record->is_replaced = record->subject == rollup_ && sequence < last_message_;
    // A client that replaces or deletes an object purges its chunks.
    if (record->is_replaced && chunks_.contains(sequence))
      replaced_chunks_.insert(chunks_.at(sequence));
  }

  // A purge leaves no earlier message that matches its filter. If the series has several filters, a
  // subject with only one record in it may be a deletion that happened to be next to a purge.
  void AddWhatNoPurgeExplains(const std::vector<const Record*>& series,
                              std::vector<uint64_t>& deleted) {
    std::map<const std::string*, uint64_t> counts;
    std::string filter = *series.front()->subject;
    for (const Record* record : series) {
      if (counts[record->subject]++ == 0) filter = Widened(filter, *record->subject);
    }
    std::set<const std::string*> surviving;
    bool has_one_filter = true;
    const bool is_examined = series.size() > 1 && comparisons_ < kComparisonsMax;
    for (const Record& record : records_) {
      if (!is_examined || record.sequence >= series.back()->sequence) break;
      ++comparisons_;
      if (record.removal <= series.front()->removal) continue;
      if (counts.contains(record.subject)) surviving.insert(record.subject);
      has_one_filter = has_one_filter && !nats::FilterMatches(filter, *record.subject);
    }
    for (const Record* record : series) {
      if (!is_examined || surviving.contains(record->subject) ||
          (!has_one_filter && counts.at(record->subject) == 1))
        deleted.push_back(record->sequence);
    }
  }

  const StreamContents& contents_;
  const stores::jetstream::StreamRules rules_;
  std::set<std::string> subjects_;
  std::set<const std::string*> held_subjects_;
  std::vector<Record> records_;             // By sequence.
  std::map<uint64_t, std::string> chunks_;  // Their subject, by the removed description.
  std::set<std::string> replaced_chunks_;
  const std::string* rollup_ = nullptr;  // The subject of the last message, if that is a rollup.
  uint64_t last_tombstone_ = UINT64_MAX;
  uint64_t last_message_ = 0;
  uint64_t series_ = 0;
  uint64_t comparisons_ = 0;
};

}  // namespace

Sequences PossiblyErasedIn(const StreamCopy& copy) {
  const StreamContents& contents = copy.contents;
  // A bucket has this setting from its creation. Any other stream may have got it later.
  if (stores::jetstream::RulesOf(copy.files.meta.json).is_bucket &&
      nats::FlagOf(nats::JsonOf(copy.files.meta.json), "deny_delete"))
    return contents.erased;
  Sequences logged;
  if (contents.tail) {
    contents.recorded.Without(contents.held).ForEach([&](uint64_t sequence) {
      if (contents.tail->removals.Deletes(sequence) ||
          contents.tail->uncommitted_removals.Deletes(sequence))
        logged.Add(sequence);
    });
  }
  return contents.erased.With(logged).With(RemovalOrder(copy).PossiblyDeleted());
}

}  // namespace atrest::rescue
