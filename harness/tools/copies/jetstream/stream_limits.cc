#include "harness/tools/copies/jetstream/stream_limits.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/base/text.h"
#include "harness/nats/settings.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/analysis/jetstream/removal_evidence.h"
#include "harness/tools/copies/jetstream/merged_cursor.h"
#include "harness/tools/copies/jetstream/passed_messages.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::ConsumerFiles;
using stores::jetstream::Retention;
using stores::jetstream::Sequences;
using stores::jetstream::StreamRules;
using NewSettings = std::vector<std::pair<const char*, nlohmann::ordered_json>>;

constexpr uint64_t kMillisecondNs = 1'000'000;
constexpr uint64_t kSecondNs = 1000 * kMillisecondNs;
// A raised max_age leaves this long to start a server and read the oldest message.
constexpr uint64_t kTimeToRecoverNs = kSecondNs * 24 * 60 * 60;

constexpr const char* kRemovingSettings[] = {
    "max_msgs", "max_bytes",     "max_msgs_per_subject",    "max_age",          "retention",
    "discard",  "allow_msg_ttl", "discard_new_per_subject", "allow_rollup_hdrs"};

// Releases differ in whether they store a setting that has its default value.
std::string ValueText(const nlohmann::json& settings, const char* name) {
  const nlohmann::json& value = nats::PartOf(settings, name);
  if (value.is_string()) return value.get<std::string>();
  if (nats::FlagOf(settings, name)) return "on";
  const uint64_t number = nats::NumberOf(settings, name);
  if (number == 0) return "none";
  if (std::string_view(name) != "max_age") return std::to_string(number);
  if (number % kSecondNs == 0) return std::to_string(number / kSecondNs) + "s";
  return std::to_string(number / kMillisecondNs) + "ms";
}

void NoteChange(const std::string& what, const std::string& older, const std::string& later,
                std::vector<std::string>& changed) {
  if (older != later) changed.push_back(what + " (" + older + ", later " + later + ")");
}

// What the messages of a merge demand of their stream.
class RoomCensus {
 public:
  // It counts the messages in WANTED.
  RoomCensus(const MergedStream& merged, const Sequences& wanted, const Sequences& returned)
      : copies_(merged.copies),
        rules_(stores::jetstream::RulesOf(copies_.front()->files.meta.json)),
        now_ns_(copies_.front()->contents.now_ns),
        returned_(returned.SharedWith(wanted)) {
    const stores::Workers alone;
    for (MergedCursor cursor({copies_.begin(), copies_.end()}, alone); cursor.Next();) {
      if (wanted.Contains(cursor.message().sequence)) Count(cursor.message());
    }
  }

  NewSettings Needed() const {
    NewSettings needed;
    Raise("max_msgs", messages_, std::nullopt, needed);
    // An account can demand a limit of size, and a bucket needs one for its history.
    Raise("max_bytes", bytes_, std::max(rules_.max_bytes, bytes_ / 2), needed);
    Raise("max_msgs_per_subject", fullest_subject_,
          NeedsLimitForSubjects() ? std::optional<uint64_t>(0) : std::nullopt, needed);
    if (oldest_ns_ < now_ns_) {
      const auto age_ns = static_cast<uint64_t>(now_ns_ - oldest_ns_);
      Raise("max_age", age_ns + 1, kTimeToRecoverNs - 1 - age_ns % kSecondNs, needed);
    }
    if (has_expired_ttl_) needed.emplace_back("allow_msg_ttl", false);
    if (has_expired_ttl_ && rules_.has_delete_markers)
      needed.emplace_back("subject_delete_marker_ttl", 0);
    if (NeedsLimitsRetention()) needed.emplace_back("retention", "limits");
    return needed;
  }

  // Returns the returned messages by the consumers of the queue that they are meant for.
  std::map<std::string, Sequences> ReturnedByConsumer() const {
    std::map<std::string, Sequences> due;
    for (const StreamCopy* copy : copies_) {
      for (const ConsumerFiles& consumer : copy->files.consumers) {
        if (consumer.meta.json.empty() || due.contains(consumer.name)) continue;
        const auto filters = nats::ConsumerSettings(consumer.meta.json).filters();
        due[consumer.name] =
            filters.empty() ? returned_ : analysis::jetstream::MatchingAny(filters, by_subject_);
      }
    }
    return due;
  }

 private:
  void Count(const stores::FoundMessage& message) {
    ++messages_;
    const uint64_t bytes = analysis::jetstream::RecordBytesOf(message);
    bytes_ += bytes;
    if (rules_.max_messages_per_subject > 0)
      fullest_subject_ = std::max(fullest_subject_, ++subjects_[message.subject]);
    const int64_t ttl = rules_.allows_ttl ? stores::jetstream::TimeToLive(message.header) : 0;
    if (ttl != stores::jetstream::kLivesForever)
      oldest_ns_ = std::min(oldest_ns_, message.timestamp_ns);
    if (ttl > 0 && stores::jetstream::SecondsAfter(message.timestamp_ns, ttl) <= now_ns_)
      has_expired_ttl_ = true;
    if (rules_.retention != Retention::kLimits && returned_.Contains(message.sequence))
      by_subject_[message.subject].Add(message.sequence);
  }

  // Clients refuse a bucket without a history, and a server this discard policy without one.
  bool NeedsLimitForSubjects() const { return rules_.is_bucket || rules_.discards_new_per_subject; }

  // The setting NAME gets the value of an older copy if that leaves room for AMOUNT, which undoes a
  // mistaken update. Otherwise it gets AMOUNT and SPARE, or no limit if SPARE is not set.
  void Raise(const char* name, uint64_t amount, std::optional<uint64_t> spare,
             NewSettings& needed) const {
    const uint64_t own = nats::NumberOf(nats::JsonOf(copies_.front()->files.meta.json), name);
    if (own == 0 || own >= amount) return;
    for (const StreamCopy* copy : copies_) {
      const nlohmann::json settings = nats::JsonOf(copy->files.meta.json);
      const uint64_t limit = nats::NumberOf(settings, name);
      const bool needs_limit =
          std::string_view(name) == "max_msgs_per_subject" && NeedsLimitForSubjects();
      const bool is_unlimited = limit == 0 && settings.contains(name) && copy->offset == 0;
      if (limit < amount && (!is_unlimited || needs_limit)) continue;
      needed.emplace_back(name, nats::IntegerOf(settings, name));
      return;
    }
    needed.emplace_back(
        name, spare ? static_cast<int64_t>(std::min<uint64_t>(amount + *spare, INT64_MAX)) : -1);
  }

  // An interest stream keeps only what some consumer is waiting for.
  bool NeedsLimitsRetention() const {
    if (rules_.retention != Retention::kInterest || returned_.empty()) return false;
    Sequences unwanted = returned_;
    for (const auto& [name, due] : ReturnedByConsumer()) unwanted = unwanted.Without(due);
    return !unwanted.empty() || std::ranges::any_of(copies_, [](const StreamCopy* it) {
      return it->offset == 0 && !it->files.meta.json.empty() &&
             stores::jetstream::RulesOf(it->files.meta.json).retention == Retention::kLimits;
    });
  }

  const std::vector<StreamCopy*>& copies_;
  const StreamRules rules_;
  const int64_t now_ns_;
  const Sequences returned_;
  uint64_t messages_ = 0;
  uint64_t bytes_ = 0;
  uint64_t fullest_subject_ = 0;
  int64_t oldest_ns_ = INT64_MAX;
  bool has_expired_ttl_ = false;
  std::map<std::string, uint64_t> subjects_;
  analysis::jetstream::BySubject by_subject_;  // The returned messages of a queue.
};

}  // namespace

std::vector<std::string> ChangedSettings(const StreamCopy& older, const StreamCopy& later) {
  const nlohmann::json before = nats::JsonOf(older.files.meta.json);
  const nlohmann::json now = nats::JsonOf(later.files.meta.json);
  std::vector<std::string> changed;
  for (const char* name : kRemovingSettings)
    NoteChange(name, ValueText(before, name), ValueText(now, name), changed);
  return changed;
}

std::vector<std::string> ChangedSettings(const ConsumerFiles& older, const ConsumerFiles& later) {
  if (older.meta.json.empty() || older.meta.json == later.meta.json) return {};
  const nats::ConsumerSettings before(older.meta.json);
  const nats::ConsumerSettings now(later.meta.json);
  const auto filter_of = [](const nats::ConsumerSettings& it) {
    std::vector<std::string> filters = it.filters();
    std::ranges::sort(filters);
    return filters.empty() ? "none" : Join(filters, " ");
  };
  std::vector<std::string> changed;
  NoteChange("the filter of consumer " + later.name, filter_of(before), filter_of(now), changed);
  NoteChange("max_deliver of consumer " + later.name, ValueText(before.json(), "max_deliver"),
             ValueText(now.json(), "max_deliver"), changed);
  return changed;
}

std::vector<std::string> SettingsWithoutRoom(const MergedStream& merged,
                                             const Sequences& returned) {
  Sequences wanted;
  for (const StreamCopy* copy : merged.copies)
    wanted = wanted.With(copy->contents.held.Without(copy->contents.expiring));
  std::vector<std::string> names;
  for (const auto& [name, value] : RoomCensus(merged, wanted, returned).Needed())
    names.emplace_back(name);
  return names;
}

std::vector<std::string> MakeRoom(const Sequences& returned, MergedStream& merged) {
  std::string& configuration = merged.copies.front()->files.meta.json;
  nlohmann::ordered_json settings = ParseOrderedJson(configuration);
  if (!settings.is_object()) return {};
  const RoomCensus census(merged, HeldByAny(merged.copies), returned);
  NewSettings needed = census.Needed();
  // Some releases purge a stream at their start if it still has its configured first sequence.
  if (returned.Contains(stores::jetstream::RulesOf(configuration).first_sequence))
    needed.emplace_back("first_seq", 0);
  const nlohmann::json before = nats::JsonOf(configuration);
  for (const auto& [name, value] : needed) settings[name] = value;
  if (!needed.empty()) configuration = JsonText(settings);
  const nats::StreamSettings now(configuration);
  std::vector<std::string> changes;
  for (const auto& [name, value] : needed) {
    changes.push_back(std::string(name) + " from " + ValueText(before, name) + " to " +
                      ValueText(now.json(), name));
  }
  if (now.retention() == Retention::kLimits) return changes;
  // A queue keeps a message only while some consumer is waiting for it.
  Sequences unwanted = FinishedByAll(merged, returned);
  for (const auto& [name, due] : merged.undelivered) unwanted = unwanted.Without(due);
  // Release 2.9 can cut an interest stream off at the ack floor of any consumer (js-45).
  const bool moves_all =
      now.retention() == Retention::kInterest && merged.copies.front()->contents.has_block_indexes;
  for (const auto& [name, due] : census.ReturnedByConsumer()) {
    merged.undelivered[name] =
        merged.undelivered[name].With(moves_all ? returned : due.SharedWith(unwanted));
  }
  return changes;
}

}  // namespace atrest::rescue
