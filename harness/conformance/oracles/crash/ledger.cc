#include "harness/conformance/oracles/crash/ledger.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/oracles/model/jetstream/message.h"
#include "harness/conformance/oracles/model/jetstream/model.h"
#include "harness/conformance/oracles/model/model.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::crash {
namespace {

bool HasNoViolation(const std::vector<oracle::Finding>& findings) {
  return std::ranges::none_of(findings, [](const oracle::Finding& finding) {
    return finding.level == verdict::Level::kMust && finding.oracle != verdict::Oracle::kUnchecked;
  });
}

// The model of NATS Streaming does not follow durable subscriptions. The server writes their
// acknowledgements down lazily, so only those before a clean stop are owed.
class Durables {
 public:
  using Id = std::pair<std::string, std::string>;  // The channel, and CLIENT/DURABLE.

  const std::map<Id, std::set<uint64_t>>& safe() const { return safe_; }

  void Follow(const scenario::Action& action, const verdict::Outcome& outcome) {
    const auto* answered = std::get_if<verdict::Answered>(&outcome);
    if (answered != nullptr && !answered->error.empty()) return;
    if (const auto* subscribe = scenario::As<scenario::Subscribe>(action)) {
      open_.erase(subscribe->name);
      if (!subscribe->durable.empty() && subscribe->queue.empty())
        open_[subscribe->name] = *subscribe;
    } else if (scenario::Is<scenario::Stop, scenario::Kill>(action)) {
      if (scenario::Is<scenario::Stop>(action)) safe_ = acknowledged_;
      acknowledged_ = safe_;
    } else if (const auto* step = std::get_if<scenario::ClientStep>(&action)) {
      const std::string* name = scenario::SubscriptionOf(*step);
      if (name != nullptr && open_.contains(*name)) Follow(open_.at(*name), *step, outcome);
    }
  }

 private:
  void Follow(const scenario::Subscribe& durable, const scenario::ClientStep& step,
              const verdict::Outcome& outcome) {
    const Id id = {durable.channel, durable.client + "/" + durable.durable};
    const auto* read = std::get_if<verdict::Read>(&outcome);
    if (std::holds_alternative<scenario::Unsubscribe>(step)) {
      safe_.erase(id);
      acknowledged_.erase(id);
    } else if (const auto* ack = std::get_if<scenario::Ack>(&step)) {
      acknowledged_[id].insert(ack->sequences.begin(), ack->sequences.end());
    } else if (read != nullptr && !durable.manual_acks) {
      for (const verdict::Delivery& one : read->deliveries) acknowledged_[id].insert(one.sequence);
    }
  }

  std::map<std::string, scenario::Subscribe> open_;  // By the name of the subscription.
  std::map<Id, std::set<uint64_t>> acknowledged_;
  std::map<Id, std::set<uint64_t>> safe_;
};

class StanLedger : public Ledger {
 public:
  explicit StanLedger(const scenario::Scenario& workload) : model_(workload.keys) {}

  void Adopt(const std::vector<scenario::KnownMessage>& messages) override {
    model_.Adopt(messages);
  }

  bool Follow(const scenario::Action& action, const verdict::Observation& seen) override {
    if (const auto* start = std::get_if<scenario::Start>(&action)) settings_ = start->settings;
    // The model does not know what raw bytes publish.
    has_raw_steps_ = has_raw_steps_ || scenario::IsRaw(action);
    durables_.Follow(action, seen.outcome);
    return HasNoViolation(model_.Observe(action, seen));
  }

  Owed OwedNow() const override {
    Owed owed;
    for (const auto& [channel, messages] : model_.history()) {
      OwedStream& stream = owed[channel];
      stream.name = stream.open_subject = channel;
      stream.max_messages = settings_.max_messages.value_or(0);
      stream.max_bytes = settings_.max_bytes.value_or(0);
      stream.may_drop_new = settings_.max_age_ms || settings_.max_inactivity_ms;
      stream.is_closed = !has_raw_steps_ && !stream.may_drop_new;
      for (const auto& [sequence, entry] : messages) {
        stream.published[sequence] = {PayloadDigest(entry.payload)};
        if (!entry.certain) continue;
        stream.messages[sequence] = PayloadDigest(entry.payload);
        stream.last_sequence = sequence;
      }
    }
    for (const auto& [id, acknowledged] : durables_.safe()) {
      const auto stream = owed.find(id.first);
      if (stream != owed.end() && stream->second.is_closed)
        stream->second.consumers[id.second] = acknowledged;
    }
    return owed;
  }

 private:
  oracle::Model model_;
  Durables durables_;
  scenario::Settings settings_;
  bool has_raw_steps_ = false;
};

// A subject on which a stream with CONFIG must accept any small message; "" if there is none.
std::string OpenSubjectOf(const scenario::MakeStream& config) {
  if (config.subjects.empty() || config.sealed || config.allow_counters ||
      config.max_message_size != 0 || config.discard != scenario::MakeStream::Discard::kOld)
    return "";
  std::string subject;
  for (const char c : config.subjects.front())
    subject += c == '*' || c == '>' ? "after-crash" : std::string(1, c);
  return subject;
}

OwedStream OwedOf(const oracle::StoredStream& stored) {
  using Retention = scenario::MakeStream::Retention;
  const scenario::MakeStream& config = *stored.config;
  OwedStream stream{.account = stored.account,
                    .name = stored.name,
                    .last_sequence = stored.last_sequence,
                    .consumers = stored.consumers,
                    .open_subject = OpenSubjectOf(config),
                    .max_messages = config.max_messages,
                    .max_bytes = config.max_bytes,
                    .max_per_subject = config.max_messages_per_subject,
                    .may_drop_new = config.max_age_ms != 0 || config.async_persist ||
                                    config.retention == Retention::kInterest,
                    .is_closed = stored.is_complete};
  const auto allow = [&](const std::string& owner) {
    const auto known = stored.settings->find(owner);
    stream.settings[owner].insert(known == stored.settings->end() ? verdict::ReportedSettings()
                                                                  : known->second);
  };
  allow("");
  for (const auto& [name, acknowledged] : stored.consumers) allow(name);
  const bool holds_keys = config.max_messages_per_subject != 0 && config.max_messages == 0 &&
                          config.retention == Retention::kLimits;
  for (const oracle::StoredMessage& message : stored.messages) {
    const uint64_t digest = PayloadDigest(message.payload);
    stream.published[message.sequence] = {digest};
    if (message.fate != oracle::StoredMessage::Fate::kStored) continue;
    stream.messages[message.sequence] = digest;
    if (holds_keys) stream.subjects.emplace(message.subject);
  }
  return stream;
}

class JetstreamLedger : public Ledger {
 public:
  explicit JetstreamLedger(const scenario::Scenario& workload) : model_(workload.keys) {}

  bool Follow(const scenario::Action& action, const verdict::Observation& seen) override {
    if (const auto* start = std::get_if<scenario::Start>(&action)) start_ = *start;
    if (const auto* started = std::get_if<verdict::Started>(&seen.outcome)) runs_ = started->ok;
    if (scenario::Is<scenario::Stop, scenario::Kill>(action)) runs_ = false;
    // The answer to an update of a consumer may have its old settings.
    const auto* made = scenario::As<scenario::MakeConsumer>(action);
    if (made != nullptr && !consumers_.emplace(made->stream, made->consumer).second)
      return HasNoViolation(model_.Observe(action, {seen.outcome, seen.log}));
    return HasNoViolation(model_.Observe(action, seen));
  }

  // The restart lets the time pass in which messages may expire.
  Owed OwedNow() const override {
    oracle::JetstreamModel crashed = model_;
    if (runs_) (void)crashed.Observe(scenario::Kill{}, {});
    (void)crashed.Observe(start_, {verdict::Started{true, ""}, {}});
    (void)crashed.Observe(scenario::Kill{}, {});
    Owed owed;
    for (const oracle::StoredStream& stored : crashed.Stored())
      owed[stored.account + "/" + stored.name] = OwedOf(stored);
    return owed;
  }

  bool is_silent() const override { return model_.is_silent(); }

 private:
  oracle::JetstreamModel model_;
  scenario::Start start_;
  std::set<std::pair<std::string, std::string>> consumers_;  // All that were ever created.
  bool runs_ = false;
};

}  // namespace

std::unique_ptr<Ledger> Ledger::For(const scenario::Scenario& workload) {
  if (scenario::IsOfJetstream(workload)) return std::make_unique<JetstreamLedger>(workload);
  return std::make_unique<StanLedger>(workload);
}

// NATS Streaming syncs unless it is told otherwise, so only an option that names it and is not set
// to true can end that. The interval `auto_sync` only adds syncs.
bool SyncsBeforeAcks(const scenario::Scenario& workload, const scenario::Settings& settings) {
  if (scenario::IsOfJetstream(workload)) return settings.sync_interval == "always";
  const std::string options = Join(settings.arguments) + settings.config.value_or("");
  for (size_t at = options.find("sync"); at != std::string::npos;
       at = options.find("sync", at + 1)) {
    const std::string_view before = std::string_view(options).substr(0, at);
    const size_t value = options.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", at);
    const size_t word = options.find_first_not_of("=: \"", value);
    const bool is_true = word != std::string::npos && options.compare(word, 4, "true") == 0;
    if (!is_true && !before.ends_with("auto_")) return false;
  }
  return true;
}

bool OutlastsSyncInterval(const scenario::Action& action, const scenario::Settings& settings) {
  constexpr int64_t kIntervals = 20;
  constexpr int64_t kWaitMinMs = 2'000;
  const auto* wait = scenario::As<scenario::Wait>(action);
  const int64_t interval = oracle::ParseDurationMs(settings.sync_interval.value_or("")).value_or(0);
  return wait != nullptr && interval > 0 && wait->ms >= kWaitMinMs &&
         wait->ms / kIntervals >= interval;
}

}  // namespace atrest::crash
