#include "harness/tools/analysis/jetstream/witness.h"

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

// If MESSAGE describes an object that exists, returns the subject of its chunks.
std::optional<std::string> ChunksOfObject(const FoundMessage& message) {
  if (!nats::FilterMatches("$O.*.M.>", message.subject)) return std::nullopt;
  const nlohmann::json object = nats::JsonOf(AsText(message.payload));
  if (nats::FlagOf(object, "deleted")) return std::nullopt;
  return message.subject.substr(0, message.subject.find('.', 3)) + ".C." +
         nats::TextOf(object, "nuid");
}

// The rules of a stream, applied to what one of its copies holds. A limit has certainly removed a
// message if the newer ones that the copy still has leave no room for it.
class RemovalRules {
 public:
  RemovalRules(const js::Sequences& messages, const Witness& holder, const Witness& witness)
      : witness_(witness),
        contents_(*witness.contents),
        rules_(js::RulesOf(witness.files->meta.json)),
        acknowledgements_(witness.files->consumers),
        present_(contents_.held.With(contents_.missing)),
        is_full_(rules_.max_messages > 0 && present_.size() >= rules_.max_messages) {
    for (const js::ConsumerFiles& consumer : witness.files->consumers) {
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
      if (message.sequence + 1 == present_.first()) newest = RecordBytesOf(message);
      if (IsOldest(message)) largest = std::max(largest, RecordBytesOf(message));
    });
    witness.read([&](const FoundMessage& message) { Count(message); });
    // The message that no longer fitted may be in neither copy.
    const uint64_t needed = bytes_ + (newest != 0 ? newest : largest);
    is_full_ = is_full_ || (rules_.max_bytes > 0 && needed > rules_.max_bytes);
  }

  std::optional<Proof> ProofOf(const FoundMessage& message, bool trusts_consumers) const {
    const bool is_logged = IsLogged(message);
    const bool is_purged = is_logged && witness_.is_among_older_copies &&
                           !witness_.log->removals.Deletes(message.sequence) &&
                           !witness_.log->uncommitted_removals.Deletes(message.sequence);
    // A cluster also logs what it removes for want of a consumer.
    if (!witness_.abandoned.Contains(message.sequence)) {
      if (is_logged && !is_purged) return Proof::kRaftEntry;
      if (trusts_consumers && IsConsumed(message)) return Proof::kAcknowledgement;
    }
    if (IsOfReplacedObject(message)) return Proof::kReplacement;
    if (const auto found = subjects_.find(message.subject); found != subjects_.end()) {
      const Subject& subject = found->second;
      if (rules_.allows_rollup && message.sequence < std::max(last_rollup_, subject.last_rollup))
        return Proof::kReplacement;
      const uint64_t limit = rules_.max_messages_per_subject;
      if (limit > 0 && !rules_.discards_new_per_subject && subject.messages >= limit &&
          message.sequence < subject.first)
        return Proof::kLimit;
    }
    const bool is_evicted = is_full_ && !rules_.discards_new && IsOldest(message);
    if (is_evicted || HasExpired(message)) return Proof::kLimit;
    return is_purged ? std::optional(Proof::kPurge) : std::nullopt;
  }

 private:
  struct Subject {
    uint64_t messages = 0;
    uint64_t first = 0;
    uint64_t last_rollup = 0;
  };

  void Count(const FoundMessage& message) {
    bytes_ += RecordBytesOf(message);
    if (const auto chunks = ChunksOfObject(message)) objects_.erase(*chunks);
    const std::string rollup = ToLower(nats::HeaderValue(message.header, "Nats-Rollup"));
    if (rollup == "all") last_rollup_ = message.sequence;
    const auto found = subjects_.find(message.subject);
    if (found == subjects_.end()) return;
    if (found->second.messages++ == 0) found->second.first = message.sequence;
    if (rollup == "sub") found->second.last_rollup = message.sequence;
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
    const js::LogTail* log = witness_.log;
    if (log == nullptr) return false;
    if (log->removals.Find(message.sequence, message.subject)) return true;
    if (!log->uncommitted_removals.Find(message.sequence, message.subject)) return false;
    return contents_.proofs.Of(message.sequence) == Proof::kTombstone ||
           std::ranges::any_of(contents_.gaps, [&](const BlockGap& gap) {
             return gap.range.first <= message.sequence && message.sequence <= gap.range.last;
           });
  }

  bool IsConsumed(const FoundMessage& message) const {
    if (rules_.retention == js::Retention::kLimits || witness_.is_misled ||
        !witness_.has_all_consumers)
      return false;
    if (acknowledgements_.Of(message.sequence, message.subject) != js::Acknowledged::kNo)
      return true;
    const auto matches = [&](const auto& it) { return nats::FilterMatches(it, message.subject); };
    return rules_.retention == js::Retention::kInterest &&
           contents_.CountsAsRemoved(message.sequence) && std::ranges::none_of(filters_, matches);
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

  const Witness& witness_;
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

using BySubject = std::map<std::string, js::Sequences>;

js::Sequences MatchingAny(const std::vector<std::string>& filters, const BySubject& messages) {
  std::vector<const js::Sequences*> parts;
  for (const std::string& filter : filters) {
    if (!nats::HasWildcardToken(filter)) {
      if (messages.contains(filter)) parts.push_back(&messages.at(filter));
      continue;
    }
    for (const auto& [subject, own] : messages) {
      if (nats::FilterMatches(filter, subject)) parts.push_back(&own);
    }
  }
  return js::Sequences::UnionOf(parts);
}

// Returns how many messages a consumer can at most have delivered for the first time since BEFORE.
uint64_t FirstDeliveries(const js::ConsumerState& before, const js::ConsumerState& now) {
  uint64_t count = now.delivered.consumer;
  count -= std::min(count, before.delivered.consumer);
  for (const auto& [sequence, repeats] : now.redelivered) {
    if (sequence > before.delivered.stream) count -= std::min(count, repeats);
  }
  return count;
}

// Returns those of DUE, the messages of HOLDER that are meant for CONSUMER, that it may have passed
// without a delivery. If it has had redeliveries, its count says nothing about those in SUSPECT.
js::Sequences PassedUndelivered(const js::ConsumerFiles& consumer, const js::Sequences& due,
                                const Witness& holder, const js::Sequences& suspect) {
  if (!consumer.state) return {};
  const js::ConsumerState& now = *consumer.state;
  const uint64_t position = std::max(now.delivered.stream, now.acknowledged.stream);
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
  const js::SequenceRange since{before.delivered.stream + 1, position};
  const uint64_t at_most = filters.empty()
                               ? since.size()
                               : due.Within(since).size() + position - std::min(position, end);
  const bool has_repeated = FirstDeliveries(before, now) > at_most + before.pending.size();
  // The holder's own consumer may have followed the one that skipped.
  const js::Sequences all = due.Within({0, position});
  if (reads_all && all.size() > FirstDeliveries(start, now)) return all;
  return has_repeated ? due.Within(since).SharedWith(suspect) : js::Sequences();
}

}  // namespace

uint64_t RecordBytesOf(const FoundMessage& message) {
  return js::kRecordBytesMin + message.subject.size() + message.payload.size() +
         (message.header.empty() ? 0 : sizeof(uint32_t) + message.header.size());
}

Testimony TestimonyOn(const js::Sequences& messages, const StreamContents& contents) {
  const js::Sequences lacking = messages.Without(contents.held).Within({0, contents.last.sequence});
  Testimony testimony{contents.proofs.About(lacking)};
  js::Sequences purged;
  auto gap = contents.gaps.begin();
  lacking.Without(testimony.recorded.All()).ForEach([&](uint64_t sequence) {
    while (gap != contents.gaps.end() && gap->range.last < sequence) ++gap;
    if (!contents.CountsAsRemoved(sequence)) {
      const bool is_in_snapshot = contents.tail && contents.tail->IsRemoved(sequence, "");
      (is_in_snapshot ? testimony.cut : testimony.unreadable).Add(sequence);
    } else if (gap == contents.gaps.end() || sequence < gap->range.first) {
      testimony.skipped.Add(sequence);
    } else if (gap->shape == BlockGap::Shape::kCut) {
      testimony.cut.Add(sequence);
    } else {
      (gap->shape == BlockGap::Shape::kPurged ? purged : testimony.looks_purged).Add(sequence);
    }
  });
  testimony.recorded.Add(Proof::kPurge, purged);
  return testimony;
}

std::map<std::string, js::Sequences> SkippedByConsumers(const Witness& holder,
                                                        const Witness& witness) {
  if (js::RulesOf(witness.files->meta.json).retention == js::Retention::kLimits) return {};
  const js::Sequences& held = holder.contents->held;
  const Testimony says = TestimonyOn(held, *witness.contents);
  const js::Sequences in_gaps = says.cut.With(says.looks_purged).With(says.unreadable);
  const bool is_strict = witness.is_among_older_copies;
  const js::Sequences lacking =
      is_strict ? in_gaps.With(says.skipped).With(says.recorded.All()) : in_gaps;
  const js::Sequences suspect = is_strict ? in_gaps : js::Sequences();
  if (lacking.empty() || witness.files->consumers.empty()) return {};
  const RemovalRules rules(held, holder, witness);
  js::Sequences due;
  BySubject by_subject;
  holder.read([&](const FoundMessage& message) {
    if (rules.ProofOf(message, false).value_or(Proof::kPurge) != Proof::kPurge) return;
    due.Add(message.sequence);
    by_subject[message.subject].Add(message.sequence);
  });
  std::map<std::string, js::Sequences> skipped;
  for (const js::ConsumerFiles& consumer : witness.files->consumers) {
    const auto filters = nats::ConsumerSettings(consumer.meta.json).filters();
    const js::Sequences own = filters.empty() ? due : MatchingAny(filters, by_subject);
    js::Sequences passed = PassedUndelivered(consumer, own, holder, suspect).SharedWith(lacking);
    if (!passed.empty()) skipped[consumer.name] = std::move(passed);
  }
  return skipped;
}

js::Sequences OwedTo(const js::ConsumerFiles& consumer, const Witness& holder) {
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

Proofs ProofsByRules(const js::Sequences& messages, const Witness& holder, const Witness& witness) {
  if (messages.empty()) return {};
  const RemovalRules rules(messages, holder, witness);
  js::Sequences skipped = witness.undelivered;
  for (const auto& [consumer, own] : SkippedByConsumers(holder, witness))
    skipped = skipped.With(own);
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

}  // namespace atrest::analysis::jetstream
