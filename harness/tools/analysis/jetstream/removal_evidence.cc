#include "harness/tools/analysis/jetstream/removal_evidence.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "harness/nats/headers.h"
#include "harness/nats/json_members.h"
#include "harness/nats/settings.h"
#include "harness/nats/subjects.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "reference/base/utf8.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;
using stores::FoundMessage;
using stores::Proof;

// The server leaves a marker when a limit or a purge has taken the last message of a subject.
bool IsServerMarker(const FoundMessage& message) {
  return !nats::HeaderValue(message.header, "Nats-Marker-Reason").empty();
}

bool DeletesKey(const FoundMessage& message) {
  const std::string_view operation = nats::HeaderValue(message.header, "KV-Operation");
  return operation == "DEL" || operation == "PURGE";
}

// Returns the rules of OTHER. Among older copies, a setting that HOLDER lacks may be the very
// accident, so it is replaced by one that removes nothing.
js::StreamRules BindingRules(const CopyView& holder, const CopyView& other) {
  js::StreamRules rules = js::RulesOf(other.files->meta.json);
  if (!other.is_among_older_copies) return rules;
  const js::StreamRules own_rules = js::RulesOf(holder.files->meta.json);
  const auto share = [&]<typename T>(T js::StreamRules::* setting, T harmless) {
    if (rules.*setting != own_rules.*setting) rules.*setting = harmless;
  };
  share(&js::StreamRules::max_messages, uint64_t{0});
  share(&js::StreamRules::max_bytes, uint64_t{0});
  share(&js::StreamRules::max_messages_per_subject, uint64_t{0});
  share(&js::StreamRules::max_age_ns, int64_t{0});
  share(&js::StreamRules::retention, js::Retention::kLimits);
  share(&js::StreamRules::discards_new, true);
  share(&js::StreamRules::discards_new_per_subject, true);
  share(&js::StreamRules::allows_ttl, false);
  share(&js::StreamRules::allows_rollup, false);
  return rules;
}

// The rules of a stream, applied to what one of its copies holds. A limit has certainly removed a
// message if the newer ones that the copy still has leave no room for it.
class RemovalRules {
 public:
  RemovalRules(const js::Sequences& messages, const CopyView& holder, const CopyView& other,
               const js::StreamRules& rules)
      : other_(other),
        contents_(*other.contents),
        rules_(rules),
        acknowledgements_(other.files->consumers),
        present_(contents_.held.With(contents_.missing)),
        is_full_(rules_.max_messages > 0 && present_.size() >= rules_.max_messages) {
    for (const js::ConsumerFiles& consumer : other.files->consumers) {
      const auto own = nats::ConsumerSettings(consumer.meta.json).filters();
      filters_.insert(filters_.end(), own.begin(), own.end());
      if (own.empty()) filters_.emplace_back(">");
    }
    const bool replaces = rules_.max_messages_per_subject > 0 || rules_.allows_rollup;
    if (!replaces && rules_.max_bytes == 0) return;
    uint64_t newest = 0;
    uint64_t largest = 0;
    holder.read([&](const FoundMessage& message) {
      if (const auto chunks = ChunksOfObject(message)) {
        objects_[*chunks] = {message.subject, message.sequence};
        subjects_.try_emplace(message.subject);
      }
      if (!messages.Contains(message.sequence)) return;
      if (replaces) subjects_.try_emplace(message.subject);
      if (replaces && other.read_records) NoteRecord(message, false);
      if (message.sequence + 1 == present_.first()) newest = RecordBytesOf(message);
      if (IsOldest(message)) largest = std::max(largest, RecordBytesOf(message));
    });
    other.read([&](const FoundMessage& message) { Count(message); });
    if (replaces && other.read_records)
      other.read_records([&](const FoundMessage& message) { NoteRecord(message, true); });
    // The message that no longer fitted may be in neither copy.
    const uint64_t needed = bytes_ + (newest != 0 ? newest : largest);
    is_full_ = is_full_ || (rules_.max_bytes > 0 && needed > rules_.max_bytes);
  }

  std::optional<Proof> ProofOf(const FoundMessage& message, bool trusts_consumers) const {
    const bool is_strict = other_.is_among_older_copies;
    const bool is_logged = IsLogged(message);
    if (is_logged && !is_strict) return Proof::kRaftEntry;
    if (message.timestamp_ns < other_.recreated_ns) return std::nullopt;
    // That no consumer wants a message which an older copy has kept shows only a change.
    if (trusts_consumers && !other_.abandoned.Contains(message.sequence) &&
        (IsAcknowledged(message) || (!is_strict && IsUnwanted(message))))
      return Proof::kAcknowledgement;
    if (const auto proof = ProofByLimits(message)) return proof;
    if (!is_logged) return std::nullopt;
    const bool is_deleted = other_.log->removals.Deletes(message.sequence) ||
                            other_.log->uncommitted_removals.Deletes(message.sequence);
    return is_deleted ? Proof::kRaftEntry : Proof::kPurge;
  }

  std::optional<Proof> ProofByLimits(const FoundMessage& message) const {
    if (IsOfReplacedObject(message)) return Proof::kReplacement;
    if (const auto found = subjects_.find(message.subject); found != subjects_.end()) {
      const Subject& subject = found->second;
      if (rules_.allows_rollup && message.sequence < std::max(last_rollup_, subject.last_rollup))
        return Proof::kReplacement;
      const uint64_t limit = rules_.discards_new_per_subject ? 0 : rules_.max_messages_per_subject;
      if (limit > 0 && subject.messages >= limit && message.sequence < subject.first)
        return Proof::kLimit;
      if (limit == 1 && message.sequence < subject.last_record) return Proof::kLimit;
      if (message.sequence <= subject.last_marker) return Proof::kReplacement;
    }
    const bool is_evicted = is_full_ && !rules_.discards_new && IsOldest(message);
    return is_evicted || HasExpired(message) ? std::optional(Proof::kLimit) : std::nullopt;
  }

  bool IsAcknowledged(const FoundMessage& message) const {
    return ReliesOnConsumers() &&
           acknowledgements_.Of(message.sequence, message.subject) != js::Acknowledged::kNo;
  }

  bool IsUnwanted(const FoundMessage& message) const {
    const auto matches = [&](const auto& it) { return nats::FilterMatches(it, message.subject); };
    return ReliesOnConsumers() && rules_.retention == js::Retention::kInterest &&
           contents_.CountsAsRemoved(message.sequence) && std::ranges::none_of(filters_, matches);
  }

 private:
  struct Subject {
    uint64_t messages = 0;
    uint64_t first = 0;
    uint64_t last_rollup = 0;
    // These two include removed messages. The compaction of a bucket purges a deleted key together
    // with the marker of its deletion.
    uint64_t last_record = 0;
    uint64_t last_marker = 0;
  };

  // Such a marker follows from the removal, which may be the accident.
  bool ProvesNothing(const FoundMessage& message) const {
    return other_.is_among_older_copies && IsServerMarker(message);
  }

  void Count(const FoundMessage& message) {
    bytes_ += RecordBytesOf(message);
    if (ProvesNothing(message)) return;
    if (const auto chunks = ChunksOfObject(message)) objects_.erase(*chunks);
    NoteRecord(message, true);
    const auto found = subjects_.find(message.subject);
    if (found != subjects_.end() && found->second.messages++ == 0)
      found->second.first = message.sequence;
  }

  void NoteRecord(const FoundMessage& message, bool is_of_other) {
    if (ProvesNothing(message)) return;
    const auto raise = [&](uint64_t& last) { last = std::max(last, message.sequence); };
    const std::string rollup =
        is_of_other ? ToLower(nats::HeaderValue(message.header, "Nats-Rollup")) : "";
    if (rollup == "all") raise(last_rollup_);
    const auto found = subjects_.find(message.subject);
    if (found == subjects_.end()) return;
    if (rollup == "sub") raise(found->second.last_rollup);
    if (is_of_other) raise(found->second.last_record);
    if (other_.is_among_older_copies && rules_.is_bucket && DeletesKey(message))
      raise(found->second.last_marker);
  }

  // A client that replaces or deletes an object rolls up its description, and purges its chunks.
  bool IsOfReplacedObject(const FoundMessage& message) const {
    const auto object = objects_.find(message.subject);
    return object != objects_.end() &&
           subjects_.at(object->second.first).last_rollup > object->second.second;
  }

  bool IsOldest(const FoundMessage& message) const {
    return present_.empty() || message.sequence < present_.first();
  }

  // A node applies only committed entries, so its blocks can show that the last one is.
  bool IsLogged(const FoundMessage& message) const {
    const js::LogTail* log = other_.log;
    if (log == nullptr) return false;
    if (log->removals.Find(message.sequence, message.subject)) return true;
    if (!log->uncommitted_removals.Find(message.sequence, message.subject)) return false;
    return contents_.proofs.Of(message.sequence) == Proof::kTombstone ||
           std::ranges::any_of(contents_.gaps, [&](const BlockGap& gap) {
             return gap.range.first <= message.sequence && message.sequence <= gap.range.last;
           });
  }

  bool ReliesOnConsumers() const {
    return rules_.retention != js::Retention::kLimits && !other_.is_misled &&
           other_.has_all_consumers;
  }

  bool HasExpired(const FoundMessage& message) const {
    if (!contents_.CountsAsRemoved(message.sequence)) return false;
    const int64_t now_ns = std::max(contents_.now_ns, contents_.last.timestamp_ns);
    const int64_t ttl = rules_.allows_ttl ? js::TimeToLive(message.header) : 0;
    if (ttl == js::kLivesForever) return false;
    if (ttl > 0 && js::SecondsAfter(message.timestamp_ns, ttl) <= now_ns) return true;
    return rules_.max_age_ns > 0 && message.timestamp_ns <= now_ns - rules_.max_age_ns &&
           (rules_.allows_ttl || IsOldest(message));
  }

  const CopyView& other_;
  const StreamContents& contents_;
  const js::StreamRules rules_;
  const js::Acknowledgements acknowledgements_;
  const js::Sequences present_;
  bool is_full_;
  std::vector<std::string> filters_;  // Of all consumers.
  std::map<std::string, Subject> subjects_;
  // The subject and sequence of each description that only the holder has, by that of its chunks.
  std::map<std::string, std::pair<std::string, uint64_t>> objects_;
  uint64_t last_rollup_ = 0;
  uint64_t bytes_ = 0;
};

// Returns those of DUE, the messages of HOLDER that are meant for CONSUMER, that it may have passed
// without a delivery.
js::Sequences PassedUndelivered(const js::ConsumerFiles& consumer, const js::Sequences& due,
                                const CopyView& holder) {
  if (!consumer.state) return {};
  const js::ConsumerState& now = *consumer.state;
  const uint64_t position = now.position();
  const nats::ConsumerSettings settings(consumer.meta.json);
  const auto own =
      std::ranges::find(holder.files->consumers, consumer.name, &js::ConsumerFiles::name);
  const bool is_known = own != holder.files->consumers.end();
  // A new consumer of an interest stream begins after what the others have finished with.
  if (!is_known && js::RulesOf(holder.files->meta.json).retention == js::Retention::kInterest)
    return {};
  const js::ConsumerState start;
  const js::ConsumerState before = is_known ? own->state.value_or(start) : start;
  const bool reads_all = settings.deliver_policy() == nats::DeliverPolicy::kAll;
  if (!reads_all && before.delivered.stream == 0) return {};
  uint64_t passed = due.Within({before.delivered.stream + 1, position}).size();
  const uint64_t end = std::max(before.delivered.stream, holder.contents->last.sequence);
  const auto filters = settings.filters();
  if (filters.empty() || filters == nats::StreamSettings(holder.files->meta.json).subjects())
    passed += position - std::min(position, end);
  if (passed > FirstDeliveries(before, now))
    return due.Within({before.acknowledged.stream + 1, position});
  // The holder's own consumer may have followed the one that skipped.
  const js::Sequences all = due.Within({0, position});
  return reads_all && all.size() > FirstDeliveries(start, now) ? all : js::Sequences();
}

}  // namespace

std::optional<std::string> ChunksOfObject(const FoundMessage& message) {
  if (!nats::FilterMatches("$O.*.M.>", message.subject)) return std::nullopt;
  const nlohmann::json object = nats::JsonOf(AsText(message.payload));
  if (nats::FlagOf(object, "deleted")) return std::nullopt;
  return message.subject.substr(0, message.subject.find('.', 3)) + ".C." +
         nats::TextOf(object, "nuid");
}

bool IsDeleteMarker(const FoundMessage& message) {
  return DeletesKey(message) || IsServerMarker(message);
}

uint64_t RecordBytesOf(const FoundMessage& message) {
  return js::kRecordBytesMin + message.subject.size() + message.payload.size() +
         (message.header.empty() ? 0 : sizeof(uint32_t) + message.header.size());
}

js::Sequences MatchingAny(const std::vector<std::string>& filters, const BySubject& messages) {
  std::vector<const js::Sequences*> parts;
  for (const std::string& filter : filters) {
    if (!nats::HasWildcardToken(filter)) {
      if (messages.contains(filter)) parts.push_back(&messages.at(filter));
      continue;
    }
    const std::string prefix = filter.substr(0, filter.find_first_of("*>"));
    for (auto it = messages.lower_bound(prefix);
         it != messages.end() && it->first.starts_with(prefix); ++it) {
      if (nats::FilterMatches(filter, it->first)) parts.push_back(&it->second);
    }
  }
  return js::Sequences::UnionOf(parts);
}

uint64_t FirstDeliveries(const js::ConsumerState& before, const js::ConsumerState& now) {
  uint64_t count = now.delivered.consumer;
  count -= std::min(count, before.delivered.consumer);
  for (const auto& [sequence, repeats] : now.redelivered) {
    const auto earlier = before.redelivered.find(sequence);
    const uint64_t known = earlier == before.redelivered.end() ? 0 : earlier->second;
    count -= std::min(count, repeats - std::min(repeats, known));
  }
  return count;
}

RemovalEvidence EvidenceIn(const js::Sequences& messages, const StreamContents& contents) {
  const js::Sequences lacking = messages.Without(contents.held).Within({0, contents.last.sequence});
  RemovalEvidence evidence{contents.proofs.About(lacking)};
  js::Sequences purged;
  auto gap = contents.gaps.begin();
  lacking.Without(evidence.recorded.All()).ForEach([&](uint64_t sequence) {
    while (gap != contents.gaps.end() && gap->range.last < sequence) ++gap;
    if (!contents.CountsAsRemoved(sequence)) {
      const bool is_in_snapshot = contents.tail && contents.tail->IsRemoved(sequence, "");
      (is_in_snapshot ? evidence.cut : evidence.unreadable).Add(sequence);
    } else if (gap == contents.gaps.end() || sequence < gap->range.first) {
      evidence.skipped.Add(sequence);
    } else if (gap->shape == BlockGap::Shape::kCut) {
      evidence.cut.Add(sequence);
    } else {
      (gap->shape == BlockGap::Shape::kPurged ? purged : evidence.looks_purged).Add(sequence);
    }
  });
  evidence.recorded.Add(Proof::kPurge, purged);
  return evidence;
}

std::map<std::string, js::Sequences> SkippedByConsumers(const CopyView& holder,
                                                        const CopyView& other) {
  if (js::RulesOf(other.files->meta.json).retention == js::Retention::kLimits) return {};
  const js::Sequences& held = holder.contents->held;
  const RemovalEvidence evidence = EvidenceIn(held, *other.contents);
  const js::Sequences lacking = evidence.cut.With(evidence.looks_purged).With(evidence.unreadable);
  if (lacking.empty() || other.files->consumers.empty()) return {};
  const RemovalRules rules(held, holder, other, BindingRules(holder, other));
  js::Sequences due;
  BySubject by_subject;
  holder.read([&](const FoundMessage& message) {
    if (rules.ProofOf(message, false).value_or(Proof::kPurge) != Proof::kPurge) return;
    due.Add(message.sequence);
    by_subject[message.subject].Add(message.sequence);
  });
  std::map<std::string, js::Sequences> skipped;
  for (const js::ConsumerFiles& consumer : other.files->consumers) {
    const auto filters = nats::ConsumerSettings(consumer.meta.json).filters();
    const js::Sequences own = filters.empty() ? due : MatchingAny(filters, by_subject);
    js::Sequences passed = PassedUndelivered(consumer, own, holder).SharedWith(lacking);
    if (!passed.empty()) skipped[consumer.name] = std::move(passed);
  }
  return skipped;
}

js::Sequences OwedTo(const js::ConsumerFiles& consumer, const CopyView& holder) {
  const std::vector<js::ConsumerFiles> alone = {consumer};
  const js::Acknowledgements acknowledgements(alone);
  const auto filters = nats::ConsumerSettings(consumer.meta.json).filters();
  js::Sequences owed;
  holder.read([&](const FoundMessage& message) {
    const auto matches = [&](const auto& it) { return nats::FilterMatches(it, message.subject); };
    if ((filters.empty() || std::ranges::any_of(filters, matches)) &&
        acknowledgements.Of(message.sequence, message.subject) == js::Acknowledged::kNo)
      owed.Add(message.sequence);
  });
  return owed;
}

Proofs ProofsByRules(const js::Sequences& messages, const CopyView& holder, const CopyView& other) {
  if (messages.empty()) return {};
  const RemovalRules rules(messages, holder, other, BindingRules(holder, other));
  js::Sequences skipped = other.undelivered;
  for (const auto& [consumer, own] : SkippedByConsumers(holder, other)) skipped = skipped.With(own);
  std::map<Proof, js::Sequences> found;
  holder.read([&](const FoundMessage& message) {
    if (!messages.Contains(message.sequence)) return;
    if (const auto proof = rules.ProofOf(message, !skipped.Contains(message.sequence)))
      found[*proof].Add(message.sequence);
  });
  Proofs proofs;
  for (const auto& [proof, own] : found) proofs.Add(proof, own);
  return proofs;
}

js::Sequences RemovedByChangedSettings(const js::Sequences& messages, const CopyView& holder,
                                       const CopyView& other) {
  if (messages.empty() || holder.files->meta.json == other.files->meta.json) return {};
  const js::StreamRules own = js::RulesOf(other.files->meta.json);
  const bool has_new_retention = own.retention != js::RulesOf(holder.files->meta.json).retention;
  const RemovalRules rules(messages, holder, other, own);
  js::Sequences removed;
  holder.read([&](const FoundMessage& message) {
    if (!messages.Contains(message.sequence)) return;
    if (message.timestamp_ns < other.recreated_ns || rules.ProofByLimits(message) ||
        (has_new_retention && (rules.IsAcknowledged(message) || rules.IsUnwanted(message))))
      removed.Add(message.sequence);
  });
  return removed;
}

}  // namespace atrest::analysis::jetstream
