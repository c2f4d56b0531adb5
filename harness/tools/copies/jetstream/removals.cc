#include "harness/tools/copies/jetstream/removals.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "harness/nats/json_members.h"
#include "harness/nats/settings.h"
#include "harness/nats/subjects.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/analysis/jetstream/removal_evidence.h"
#include "harness/tools/copies/jetstream/bucket_keys.h"
#include "harness/tools/copies/jetstream/deliveries.h"
#include "harness/tools/copies/jetstream/purges.h"
#include "harness/tools/copies/jetstream/removal_traces.h"

namespace atrest::rescue {
namespace {

namespace js = stores::jetstream;
using js::Sequences;
using stores::Proof;
using Kind = Removal::Kind;
using Record = RemovalTraces::Record;
using Records = PurgeFinder::Records;
using Subject = RemovalTraces::Subject;

constexpr size_t kSubjectsListedMax = 100;
// Of more removals than this, the earlier ones of each kind are listed as one.
constexpr size_t kRemovalsMax = 1000;
// Delete markers that are further apart belong to different removals.
constexpr int64_t kMarkerPauseNs = 60'000'000'000;

// A removal, before its records are counted.
struct Draft {
  Removal removal = {};
  Records records = {};
  std::vector<const Subject*> keys = {};
  size_t order = 0;       // Among those that the same message precedes.
  uint64_t position = 0;  // It has taken no message after this sequence.
};

class RemovalFinder {
 public:
  RemovalFinder(const std::vector<const StreamCopy*>& copies,
                const analysis::jetstream::Proofs& regular, uint64_t since)
      : latest_(*copies.front()),
        contents_(latest_.contents),
        rules_(js::RulesOf(latest_.files.meta.json)),
        regular_(regular),
        since_(since),
        traces_(copies),
        consumers_(latest_.files.consumers) {
    for (const StreamCopy* copy : copies) {
      recorded_ = recorded_.With(copy->contents.recorded);
      is_sealed_ = is_sealed_ || copy->is_sealed();
      if (copy->contents.tail) logs_.push_back(copy->contents.tail.get());
      if (copy->contents.history) logs_.push_back(&copy->contents.history->log);
    }
    holes_ = analysis::jetstream::EvidenceIn(recorded_, contents_).skipped;
    for (const js::LogTail* log : logs_) {
      for (const js::LoggedPurge& purge : log->purges) purges_.emplace(purge.index, &purge);
    }
    for (const auto& [index, purge] : purges_) {
      const bool is_literal = purge->filter.find_first_of("*>") == std::string::npos;
      purges_by_subject_[is_literal ? purge->filter : ""].push_back(purge);
    }
    if (is_queue()) FindUnprovenJobs();
  }

  Removals Run() {
    FindDeletedKeys();
    for (const Record& record : traces_.records()) Sort(record);
    for (auto& [index, records] : by_purge_) AddLoggedPurge(*purges_.at(index), std::move(records));
    PurgeFinder finder(traces_);
    for (auto& [series, records] : by_series_) {
      if (series == 0) std::ranges::stable_sort(records, {}, NameOf);
      AddSeries(series, finder.Divide(records));
    }
    AddOldest();
    AddDeletions();
    for (auto& [kind, records] : routine_) Add(kind, std::move(records)).removal.is_routine = true;
    return {Finish(), has_limit() || is_queue() ? 0 : MissingAtFront()};
  }

 private:
  static const std::string& NameOf(const Record* record) { return *record->subject->name; }

  bool is_queue() const { return rules_.retention != js::Retention::kLimits; }
  bool has_limit() const {
    return rules_.max_messages > 0 || rules_.max_bytes > 0 || rules_.max_age_ns > 0 ||
           removes_by_subject();
  }
  bool removes_by_subject() const {
    return rules_.max_messages_per_subject > 0 || rules_.allows_ttl;
  }

  // A purge moves a consumer just as acknowledgements do.
  void FindUnprovenJobs() {
    for (const auto& [consumer, passed] : CountDeliveries(nullptr, latest_, {}).passed)
      unproven_ = unproven_.With(passed);
    const auto reads_all = [](const js::ConsumerFiles& it) {
      return nats::ConsumerSettings(it.meta.json).deliver_policy() == nats::DeliverPolicy::kAll;
    };
    unproven_ = std::ranges::all_of(latest_.files.consumers, reads_all)
                    ? unproven_.With(recorded_.Without(contents_.recorded))
                    : recorded_;
  }

  bool IsPassed(const Record* record) const {
    return is_queue() && consumers_.Of(record->sequence, NameOf(record)) != js::Acknowledged::kNo;
  }

  // A bucket denies deletions from its creation. Any other stream may have done so only later. In
  // plaintext an erasure overwrites the record, but not in a backup of an encrypted stream.
  bool MayBeErased(const Record* record) const {
    if (denies_deletion_) return contents_.erased.Contains(record->sequence);
    return is_sealed_ || latest_.backup != nullptr || !record->is_in_blocks;
  }

  Draft& Add(Kind kind, Records records) {
    Draft& draft = drafts_.emplace_back(Draft{{kind}, std::move(records)});
    for (const Record* record : draft.records) {
      draft.removal.after_ns = std::max(draft.removal.after_ns, record->timestamp_ns);
      draft.position = std::max(draft.position, record->sequence);
    }
    return draft;
  }

  // Adds a removal that has left the tombstones of SERIES, or none if that is 0.
  Draft& AddOfSeries(Kind kind, size_t series, Records records) {
    Draft& draft = Add(kind, std::move(records));
    const RemovalTraces::Series& own = traces_.series()[series];
    draft.removal.after_ns = std::max(draft.removal.after_ns, own.after_ns);
    draft.removal.before_ns = own.before_ns;
    draft.removal.may_be_erasure =
        std::ranges::any_of(draft.records, [&](const Record* it) { return MayBeErased(it); });
    draft.order = series;
    draft.position = own.next > 0 ? std::max(own.position, own.next - 1) : contents_.last.sequence;
    return draft;
  }

  // Markers that follow each other without another write are one removal.
  void FindDeletedKeys() {
    const std::pair<const uint64_t, RemovalTraces::Marker>* previous = nullptr;
    bool is_open = false;
    for (const auto& entry : traces_.markers()) {
      const auto& [sequence, marker] = entry;
      is_open = is_open && previous->first + 1 == sequence &&
                previous->second.is_purge == marker.is_purge &&
                marker.timestamp_ns - previous->second.timestamp_ns < kMarkerPauseNs;
      previous = &entry;
      const Subject& key = *marker.subject;
      if (key.last_marker != sequence || key.last_value > sequence) continue;
      if (!std::exchange(is_open, true))
        Add(Kind::kKeys, {}).removal.after_ns = marker.timestamp_ns;
      Draft& draft = drafts_.back();
      draft.removal.before_ns = marker.timestamp_ns;
      if (key.last_value == 0) {
        ++draft.removal.lost;
        continue;
      }
      draft.removal.markers.Add(sequence);
      draft.keys.push_back(&key);
      deleted_keys_[&key] = drafts_.size() - 1;
    }
  }

  // Clients read only the last value of a key. Returns whether RECORD needs no other removal.
  bool SettleAsValue(const Record& record) {
    const Subject* const owner = record.subject->owner;
    const Subject& key = owner != nullptr ? *owner : *record.subject;
    if (key.last_value + key.last_marker == 0) return false;
    if ((owner != nullptr ? record.subject->owner_sequence : record.sequence) != key.last_value)
      return true;
    const auto deleted = deleted_keys_.find(&key);
    if (deleted != deleted_keys_.end()) drafts_[deleted->second].records.push_back(&record);
    return deleted != deleted_keys_.end();
  }

  bool IsDeletedInLog(uint64_t sequence) const {
    return std::ranges::any_of(logs_, [&](const js::LogTail* log) {
      return log->removals.Deletes(sequence) || log->uncommitted_removals.Deletes(sequence);
    });
  }

  // Returns the first of the purges under KEY that covers RECORD, or null.
  const js::LoggedPurge* FirstPurge(const std::string& key, const Record& record) const {
    const auto own = purges_by_subject_.find(key);
    if (own == purges_by_subject_.end()) return nullptr;
    const auto first = std::ranges::find_if(own->second, [&](const js::LoggedPurge* it) {
      return record.sequence < it->before && nats::FilterMatches(it->filter, NameOf(&record));
    });
    return first == own->second.end() ? nullptr : *first;
  }

  // A tombstone or a snapshot can show that the message was gone before a purge that matches it.
  const js::LoggedPurge* PurgeInLog(const Record& record) const {
    const js::LoggedPurge* purge = FirstPurge("", record);
    const js::LoggedPurge* literal = FirstPurge(NameOf(&record), record);
    if (purge == nullptr || (literal != nullptr && literal->index < purge->index)) purge = literal;
    if (purge == nullptr) return nullptr;
    const RemovalTraces::Series& series = traces_.series()[record.series];
    const auto was_gone = [&](const js::LogTail* log) {
      return js::SnapshotIndexOf(log->log.snapshot).value_or(purge->index) < purge->index &&
             log->FindRemoval(record.sequence, NameOf(&record)) == 0;
    };
    const bool has_earlier_tombstone = series.before_ns != 0 &&
                                       series.before_ns <= purge->timestamp_ns &&
                                       series.position < purge->position;
    return has_earlier_tombstone || std::ranges::any_of(logs_, was_gone) ? nullptr : purge;
  }

  // Limits and purges take the oldest messages of a subject first.
  bool IsOutlived(const Record& record) {
    size_t& latest = last_series_[record.subject];
    const uint64_t held = record.subject->first_held;
    const bool is_outlived =
        (held != 0 && held < record.sequence) || (record.series > 0 && latest > record.series);
    latest = std::max(latest, record.series);
    return is_outlived;
  }

  void Sort(const Record& record) {
    if (record.is_held || SettleAsValue(record)) return;
    const uint64_t sequence = record.sequence;
    const auto proof = regular_.Of(sequence);
    const bool is_outlived = IsOutlived(record);
    const bool is_deleted = contents_.erased.Contains(sequence) || IsDeletedInLog(sequence);
    const bool is_first = contents_.held.empty() || sequence < contents_.held.first();
    const bool has_trace = record.series > 0 || record.is_in_blocks || holes_.Contains(sequence);
    const bool is_finished = proof == Proof::kAcknowledgement ||
                             (IsPassed(&record) && (is_deleted || !unproven_.Contains(sequence)));
    if (is_finished && !contents_.erased.Contains(sequence)) {
      routine_[Kind::kAcknowledgement].push_back(&record);
    } else if (is_deleted) {
      deletions_.push_back(&record);
    } else if (record.is_replaced || proof == Proof::kReplacement) {
      routine_[Kind::kRollup].push_back(&record);
    } else if (const js::LoggedPurge* purge =
                   proof == Proof::kLimit ? nullptr : PurgeInLog(record)) {
      by_purge_[purge->index].push_back(&record);
    } else if (record.series == 0 &&
               (is_first || (has_trace && removes_by_subject() && !is_outlived))) {
      oldest_.push_back(&record);
    } else if (has_trace) {
      (is_outlived ? deletions_ : by_series_[record.series]).push_back(&record);
    }
  }

  // The log also has the messages that a limit or a rollup had removed before the purge.
  void AddLoggedPurge(const js::LoggedPurge& purge, Records records) {
    Records taken;
    uint64_t bytes = 0;
    std::map<const Subject*, uint64_t> counts;
    const auto exceeds = [](uint64_t amount, uint64_t limit) {
      return limit > 0 && amount > limit;
    };
    std::set<const Subject*> rolled_up;
    bool is_all_rolled_up = false;
    std::ranges::reverse(records);
    for (const Record* record : records) {
      if (is_all_rolled_up || rolled_up.contains(record->subject)) {
        routine_[Kind::kRollup].push_back(record);
        continue;
      }
      if (rules_.allows_rollup && record->rolls_up_subject) rolled_up.insert(record->subject);
      is_all_rolled_up = rules_.allows_rollup && record->rolls_up_all;
      const bool was_evicted =
          (rules_.allows_ttl && record->expires_ns < purge.timestamp_ns) ||
          exceeds(++counts[record->subject], rules_.max_messages_per_subject) ||
          exceeds(taken.size() + 1, rules_.max_messages) ||
          exceeds(bytes += record->bytes, rules_.max_bytes) ||
          (rules_.max_age_ns > 0 && purge.timestamp_ns - record->timestamp_ns > rules_.max_age_ns);
      (was_evicted ? routine_[Kind::kLimit] : taken).push_back(record);
    }
    if (taken.empty()) return;
    Draft& draft = Add(Kind::kPurge, std::move(taken));
    draft.removal.after_ns = draft.removal.before_ns = purge.timestamp_ns;
    draft.position = purge.before - 1;
    const auto is_unlogged = [&](const Record* it) {
      return !it->is_in_blocks &&
             !(contents_.history && contents_.history->messages.Contains(it->sequence));
    };
    draft.removal.may_hide_erasure =
        !denies_deletion_ &&
        (!contents_.HasWholeLog() || std::ranges::any_of(draft.records, is_unlogged));
  }

  void AddSeries(size_t series, std::vector<PurgeFinder::Part> parts) {
    std::vector<uint64_t> unrecorded = traces_.series()[series].without_record;
    std::erase_if(unrecorded, [&](uint64_t it) { return contents_.erased.Contains(it); });
    auto counted = unrecorded.begin();
    for (PurgeFinder::Part& part : parts) {
      const auto end = &part == &parts.back()
                           ? unrecorded.end()
                           : std::ranges::upper_bound(unrecorded, part.records.front()->sequence);
      const auto lost = static_cast<uint64_t>(end - std::exchange(counted, end));
      if (std::ranges::none_of(part.beside, [&](const Record* it) { return MayBeErased(it); })) {
        part.records.insert(part.records.end(), part.beside.begin(), part.beside.end());
        part.beside.clear();
      }
      // The first messages of a stream need no tombstones, so they look like those of a limit.
      const auto is_matched = [&](const Record* it) {
        return nats::FilterMatches(part.filter, NameOf(it));
      };
      const bool takes_front = series == 0 || (!removes_by_subject() && part.records.size() > 1 &&
                                               std::ranges::all_of(oldest_, is_matched));
      for (; takes_front && !oldest_.empty() && is_matched(oldest_.back()); oldest_.pop_back())
        part.records.push_back(oldest_.back());
      deletions_.insert(deletions_.end(), part.beside.begin(), part.beside.end());
      const bool is_passed =
          std::ranges::all_of(part.records, [&](const Record* it) { return IsPassed(it); });
      if (part.records.size() + lost == 1) {
        (is_passed ? routine_[Kind::kAcknowledgement] : deletions_).push_back(part.records.front());
        continue;
      }
      const Kind kind = is_passed ? Kind::kPurgeOrAcknowledgement : Kind::kPurge;
      Removal& removal = AddOfSeries(kind, series, std::move(part.records)).removal;
      removal.lost = lost;
      for (const Record* it : part.beside)
        removal.beside = removal.beside.With(Sequences::Of({it->sequence}));
    }
  }

  // An update leaves meta.key alone, whereas a copy or a change of key gives both a new time.
  int64_t UpdatedNs() const {
    const stores::TreeEntry* meta = latest_.folder.Find("meta.inf");
    const stores::TreeEntry* key = latest_.folder.Find("meta.key");
    const bool is_copied = key != nullptr && key->modified_ns > oldest_.back()->timestamp_ns;
    return meta != nullptr && !is_copied ? meta->modified_ns : 0;
  }

  // Neither a limit nor a purge of the oldest messages leaves a tombstone. The removal is routine
  // if the limits are older than the messages, and nothing suggests a purge.
  void AddOldest() {
    const auto is_proven = [&](const Record* it) { return regular_.Of(it->sequence).has_value(); };
    const auto is_unexplained = [&](const Record* it) {
      return !is_proven(it) && !contents_.recorded.Contains(it->sequence);
    };
    if (oldest_.empty()) return;
    const bool is_updated = UpdatedNs() > oldest_.back()->timestamp_ns;
    const bool has_unexplained = std::ranges::any_of(oldest_, is_unexplained);
    if (has_limit() && !is_updated && !has_unexplained) {
      Records& routine = routine_[Kind::kLimit];
      routine.insert(routine.end(), oldest_.begin(), oldest_.end());
      return;
    }
    Records open;
    for (const Record* it : oldest_) (is_proven(it) ? routine_[Kind::kLimit] : open).push_back(it);
    if (open.empty()) return;
    // In release 2.9, a deletion leaves no tombstone either.
    const bool may_be_deleted = contents_.has_block_indexes && !has_unexplained;
    if (may_be_deleted && open.size() == 1) return deletions_.push_back(open.front());
    const bool is_passed =
        std::ranges::all_of(open, [&](const Record* it) { return IsPassed(it); });
    const Kind kind = has_limit() ? Kind::kLimit
                      : is_passed ? Kind::kPurgeOrAcknowledgement
                                  : Kind::kPurge;
    Draft& draft = may_be_deleted ? AddOfSeries(kind, 0, open) : Add(kind, open);
    draft.removal.may_hide_erasure =
        !denies_deletion_ && !std::ranges::all_of(open, &Record::is_in_blocks);
    // A stream that a lowered limit has cut back is full.
    const bool has_room = rules_.max_messages > contents_.held.size();
    draft.removal.is_dated_by_update =
        kind == Kind::kLimit && is_updated && !has_room && !contents_.has_block_indexes;
    if (draft.removal.is_dated_by_update) draft.removal.after_ns = UpdatedNs();
    const uint64_t next = contents_.held.Within({draft.position + 1, UINT64_MAX}).first();
    draft.position = next > 0 ? next - 1 : contents_.last.sequence;
  }

  void AddDeletions() {
    std::map<std::pair<size_t, std::string>, Records> groups;
    for (const Record* record : deletions_)
      groups[{record->series, NameOf(record)}].push_back(record);
    for (auto& [key, records] : groups) AddOfSeries(Kind::kDeletion, key.first, std::move(records));
  }

  uint64_t MissingAtFront() const {
    const uint64_t start = std::max({since_ + 1, rules_.first_sequence});
    return recorded_.empty() ? 0 : recorded_.first() - std::min(recorded_.first(), start);
  }

  // Returns the last sequence of each run of messages that have left no trace. A limit or an
  // acknowledgement that has taken the first record has taken the messages before it too.
  std::vector<uint64_t> TracelessRuns() const {
    const uint64_t start = std::max({since_ + 1, rules_.first_sequence});
    const Sequences known = recorded_.With(contents_.proofs.By(Proof::kTombstone));
    std::vector<uint64_t> ends;
    for (const js::SequenceRange& range : known.Ranges()) {
      if (range.first > start) ends.push_back(range.first - 1);
    }
    if (contents_.last.sequence > known.last()) ends.push_back(contents_.last.sequence);
    return ends;
  }

  void NoteTraceless() {
    const std::vector<uint64_t> ends = TracelessRuns();
    const auto has_first = [&](const Draft& it) {
      return std::ranges::contains(it.records, recorded_.first(), &Record::sequence);
    };
    const auto first = std::ranges::find_if(drafts_, has_first);
    const bool is_front_explained = first != drafts_.end() && (first->removal.is_routine ||
                                                               first->removal.kind == Kind::kLimit);
    for (auto draft = drafts_.begin(); draft != drafts_.end(); ++draft) {
      const Kind kind = draft->removal.kind;
      const auto after = std::ranges::upper_bound(ends, draft->position);
      if (kind > Kind::kLimit || after == ends.begin()) continue;
      const uint64_t end = *std::prev(after);
      if (end > recorded_.first() || !is_front_explained || draft == first)
        draft->removal.traceless_up_to = end;
    }
  }

  void JoinEarliest() {
    if (drafts_.size() <= kRemovalsMax) return;
    std::map<Kind, Draft> joined;
    const auto end = drafts_.end() - kRemovalsMax;
    for (const Draft& draft : std::span(drafts_.begin(), end)) {
      const Removal& part = draft.removal;
      Draft& all = joined[part.kind];
      if (all.records.empty() && all.keys.empty())
        all.removal = {.kind = part.kind, .after_ns = part.after_ns, .is_routine = true};
      all.records.insert(all.records.end(), draft.records.begin(), draft.records.end());
      all.keys.insert(all.keys.end(), draft.keys.begin(), draft.keys.end());
      part.markers.ForEach([&](uint64_t sequence) { all.removal.markers.Add(sequence); });
      all.removal.may_be_erasure = all.removal.may_be_erasure || part.may_be_erasure;
    }
    drafts_.erase(drafts_.begin(), end);
    for (auto& [kind, draft] : joined) drafts_.insert(drafts_.begin(), std::move(draft));
  }

  static void Count(Draft& draft) {
    std::set<const Subject*> subjects(draft.keys.begin(), draft.keys.end());
    std::vector<uint64_t> sequences;
    sequences.reserve(draft.records.size());
    for (const Record* record : draft.records) {
      sequences.push_back(record->sequence);
      if (draft.keys.empty()) subjects.insert(record->subject);
    }
    Removal& removal = draft.removal;
    removal.messages = Sequences::Of(std::move(sequences));
    removal.subject_count = subjects.size();
    removal.subjects.resize(std::min(subjects.size(), kSubjectsListedMax));
    std::vector<std::string_view> names;
    names.reserve(subjects.size());
    for (const Subject* it : subjects) names.emplace_back(*it->name);
    const auto end = names.begin() + std::ssize(removal.subjects);
    std::ranges::partial_sort(names, end);
    removal.subjects.assign(names.begin(), end);
  }

  std::vector<Removal> Finish() {
    std::erase_if(drafts_, [](const Draft& it) { return it.records.empty() && it.keys.empty(); });
    NoteTraceless();
    std::ranges::stable_sort(
        drafts_, {}, [](const Draft& it) { return std::pair(it.removal.after_ns, it.order); });
    JoinEarliest();
    std::vector<Removal> removals;
    removals.reserve(drafts_.size());
    for (Draft& draft : drafts_) {
      Count(draft);
      removals.push_back(std::move(draft.removal));
    }
    return removals;
  }

  const StreamCopy& latest_;
  const StreamContents& contents_;
  const js::StreamRules rules_;
  const analysis::jetstream::Proofs& regular_;
  const uint64_t since_;
  const RemovalTraces traces_;
  const js::Acknowledgements consumers_;
  const bool denies_deletion_ =
      rules_.is_bucket && nats::FlagOf(nats::JsonOf(latest_.files.meta.json), "deny_delete");
  bool is_sealed_ = false;
  Sequences recorded_;  // By any copy.
  Sequences holes_;     // The compaction of a block has dropped these records.
  Sequences unproven_;  // The jobs that a consumer may have passed without finishing them.
  std::vector<const js::LogTail*> logs_;
  std::map<uint64_t, const js::LoggedPurge*> purges_;  // By their index in the log.
  // Those with a wildcard or without a filter are under "".
  std::map<std::string, std::vector<const js::LoggedPurge*>> purges_by_subject_;

  std::map<const Subject*, size_t> deleted_keys_;  // Positions in drafts_.
  std::map<const Subject*, size_t> last_series_;
  std::map<uint64_t, Records> by_purge_;
  std::map<size_t, Records> by_series_;
  std::map<Kind, Records> routine_;
  Records oldest_;
  Records deletions_;
  std::vector<Draft> drafts_;
};

bool HasMarker(const StreamCopy& copy) {
  const stores::Workers alone;
  for (CopyCursor cursor(copy, alone); cursor.Next();) {
    if (HidesKey(cursor.message())) return true;
  }
  return false;
}

}  // namespace

Removals FindRemovals(const std::vector<const StreamCopy*>& copies,
                      const analysis::jetstream::Proofs& regular, uint64_t since) {
  const StreamCopy& latest = *copies.front();
  const bool has_removed = std::ranges::any_of(copies, [&](const StreamCopy* copy) {
    return !copy->contents.recorded.Without(latest.contents.held).empty();
  });
  if (!has_removed && !(HasKeys(latest) && HasMarker(latest))) return {};
  return RemovalFinder(copies, regular, since).Run();
}

}  // namespace atrest::rescue
