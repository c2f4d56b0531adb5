#include "harness/tools/rehearse/jetstream/probes.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "harness/tools/rehearse/jetstream/deliveries.h"
#include "harness/tools/rehearse/jetstream/probe_subjects.h"
#include "harness/tools/rehearse/plan_findings.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {
namespace {

constexpr std::chrono::milliseconds kProbeAnswerMax(10'000);
constexpr std::chrono::milliseconds kRetryPause(100);
constexpr int kClusterAttempts = 50;
// The server may remove a consumer with a lower inactive_threshold at any moment.
constexpr int64_t kDurableEnoughNs = 60'000'000'000;

// The connections to one account.
struct AccountClient {
  const ProbeSetup& setup;
  uint16_t port = 0;
  std::string account = {};
  std::unique_ptr<client::Connection> connection = {};
  std::optional<Deliveries> deliveries = {};
  bool has_waited_in_vain = false;  // Further consumers are then waited for only briefly.

  client::Duration answer_max() const { return kProbeAnswerMax * setup.patience; }

  // Connects to the account of STREAM.
  Status LogInTo(const std::string& stream) {
    const std::string name = stream.substr(0, stream.find('/'));
    if (connection && name == account) return {};
    account = name;
    deliveries.reset();
    ATREST_ASSIGN(connection, LogIn(port, answer_max(), setup.logins.at(name)));
    return {};
  }

  // That nobody listens is returned as an error of the server. A cluster is asked again if the
  // failure could be due to an election.
  Result<client::Answered> Ask(const std::string& subject, const std::string& payload,
                               std::span<const client::Header> headers = {}) const {
    for (int attempt = 1;; ++attempt) {
      const Result<std::string> text = connection->Ask(subject, payload, headers);
      const Code code = text.status().code();
      if (code == Code::kTimeout) attempt += kClusterAttempts / 2;
      const bool is_last = !setup.is_cluster || attempt >= kClusterAttempts;
      if (code == Code::kNotFound && is_last) return client::Answered{{}, -1, "nobody listens"};
      if (text.ok()) {
        client::Answered answer = client::ReadAnswer(text.value());
        if (is_last || answer.ok() || answer.refusal("").code() != Code::kIo) return answer;
      } else if (is_last || (code != Code::kTimeout && code != Code::kNotFound)) {
        return text.status();
      }
      client::Pause(kRetryPause);
    }
  }
};

uint64_t DeliveredIn(const nlohmann::json& info, const char* counter = "stream_seq") {
  return nats::NumberOf(nats::PartOf(info, "delivered"), counter);
}

// Probes one stream during one run of the server.
class StreamProbe {
 public:
  StreamProbe(AccountClient& client, const std::string& name, Use& use)
      : client_(client),
        name_(name),
        stream_(name.substr(name.find('/') + 1)),
        stored_(client.setup.stored.at(name)),
        use_(use) {}

  // Reads the consumers and then the stream. Returns false if the stream is gone.
  Result<bool> Describe() {
    for (const auto& [consumer, position] : stored_.consumers) {
      if (position.idle_limit_ns <= kDurableEnoughNs) {
        use_.Skip(name_, consumer, "the server removes it soon when it is unused");
        continue;
      }
      ATREST_ASSIGN(client::Answered info, AskAbout("CONSUMER.INFO", "." + consumer));
      if (info.ok()) consumers_[consumer] = std::move(info.body);
      if (!info.ok()) use_.Skip(name_, consumer, "the server answers: " + info.error_text());
    }
    ATREST_ASSIGN(const client::Answered info, AskAbout("STREAM.INFO"));
    settings_ = nats::StreamSettings(nats::PartOf(info.body, "config"));
    state_ = client::StateIn(info.body);
    message_bytes_ = nats::NumberOf(nats::PartOf(info.body, "state"), "bytes") /
                     std::max<uint64_t>(state_.messages, 1);
    if (!info.ok()) use_.Fail(LostAfterProbeFinding(name_, "", stored_.messages.size()));
    return info.ok();
  }

  Result<ProbedStream> PublishFirst() {
    ProbedStream probed{env::SystemClock().NowNs()};
    const auto first = consumers_.begin();
    const std::string subject =
        first == consumers_.end() ? ProbeSubject(settings_) : SubjectFor(first->second);
    ATREST_ASSIGN(probed.probe, Publish(subject));
    const uint64_t next = probed.probe.sequence > 0 ? probed.probe.sequence : state_.last + 1;
    CheckSequence(next);
    CheckPositions(next);
    probed.must_keep_probe = probed.probe.is_there && IsNeeded(probed.probe);
    for (const auto& [consumer, info] : consumers_) probed.consumers.insert(consumer);
    // A probe that another stream republishes to this one may have evicted this probe already.
    ATREST_ASSIGN(const client::Answered info, AskAbout("STREAM.INFO"));
    probed.state = client::StateIn(info.body);
    return probed;
  }

  Status CheckKept(const ProbedStream& before) {
    for (const std::string& consumer : before.consumers) {
      if (!consumers_.contains(consumer)) use_.Fail(LostAfterProbeFinding(name_, consumer));
    }
    CheckPositions(state_.last + 1);
    // Messages that have arrived from other streams can have evicted any number of older ones.
    const bool has_limit = settings_.max_messages() > 0 || settings_.max_bytes() > 0 ||
                           settings_.max_messages_per_subject() > 0;
    const uint64_t last = before.probe.sequence > 0 ? before.probe.sequence : before.state.last;
    if (has_limit && state_.last > last) return {};
    const bool can_shrink = settings_.retention() != nats::Retention::kLimits ||
                            settings_.max_age_ns() > 0 || settings_.allows_ttl() ||
                            settings_.allows_schedules() || settings_.has_origin();
    uint64_t lost = 0;
    if (!can_shrink && state_.messages < before.state.messages)
      lost = before.state.messages - state_.messages;
    if (lost == 0 && before.must_keep_probe) {
      ATREST_ASSIGN(const client::StreamMessage now, Get(before.probe.sequence));
      const bool is_same = now.is_there && now.subject == before.probe.subject &&
                           now.payload == before.probe.payload;
      if (!is_same && !MayHaveExpired(before.published_ns)) lost = 1;
    }
    if (lost > 0) use_.Fail(LostAfterProbeFinding(name_, "", lost));
    return {};
  }

  // EARLIER is the first probe, which serves if the stream takes no further one.
  Status LetConsumersReceive(const client::StreamMessage& earlier) {
    ConsumerInfos waiting;
    std::set<std::string> subjects;
    for (const auto& [consumer, info] : consumers_) {
      std::string obstacle = ObstacleToDelivery(info, message_bytes_);
      if (DeliveredIn(info) > state_.last ||
          SettingsOfConsumer(info).start_sequence() > state_.last + 1)
        obstacle = "it begins at a later sequence";
      if (!obstacle.empty()) {
        use_.Skip(name_, consumer, obstacle);
        continue;
      }
      waiting[consumer] = info;
      subjects.insert(SubjectFor(info));
    }
    for (auto subject = subjects.begin(); subject != subjects.end() && !waiting.empty();
         ++subject) {
      ATREST_ASSIGN(const client::StreamMessage probe, Publish(*subject));
      ATREST_TRY(Deliver(probe.sequence > 0 ? probe : earlier, waiting));
    }
    for (const auto& [consumer, info] : waiting)
      use_.Skip(name_, consumer, "the stream has stored no test message that matches its filter");
    return {};
  }

 private:
  Result<client::Answered> AskAbout(const std::string& endpoint, const std::string& suffix = "",
                                    const std::string& request = "") const {
    return client_.Ask(client::ApiSubject(endpoint + "." + stream_ + suffix), request);
  }

  std::string SubjectFor(const nlohmann::json& consumer) const {
    return ProbeSubject(settings_, SettingsOfConsumer(consumer));
  }

  Result<client::StreamMessage> Get(uint64_t sequence) const {
    ATREST_ASSIGN(const client::Answered answer,
                  AskAbout("STREAM.MSG.GET", "", "{\"seq\":" + std::to_string(sequence) + "}"));
    if (!answer.ok()) return client::StreamMessage();
    return client::MessageIn(answer.body).value_or(client::StreamMessage());
  }

  // Returns the probe as it is stored. Its sequence is 0 if the stream has not accepted it.
  Result<client::StreamMessage> Publish(const std::string& subject) {
    if (const std::string obstacle = ObstacleToPublishing(settings_); !obstacle.empty()) {
      use_.Skip(name_, "", obstacle);
      return client::StreamMessage();
    }
    const client::Header increment[] = {{"Nats-Incr", "+1"}};
    ATREST_ASSIGN(const client::Answered ack, IsCounter(settings_)
                                                  ? client_.Ask(subject, "", increment)
                                                  : client_.Ask(subject, kProbePayload));
    if (!ack.ok() && IsRefusedByLimit(settings_, ack)) {
      use_.Skip(name_, "", "a limit keeps it from taking a message: " + ack.error_text());
    } else if (!ack.ok()) {
      use_.Fail(RefusedProbeFinding(name_, ack.error_text()));
    }
    if (!ack.ok()) return client::StreamMessage();
    use_.Record(name_, "", {});
    const uint64_t sequence = nats::NumberOf(ack.body, "seq");
    ATREST_ASSIGN(client::StreamMessage probe, Get(sequence));
    probe.sequence = sequence;
    // An interest stream drops what no consumer wants, and what a consumer wrongly skips.
    if (!probe.is_there && !settings_.json().contains("subject_transform")) probe.subject = subject;
    return probe;
  }

  bool IsOrigin() const {
    return std::ranges::any_of(client_.setup.copying, [&](const auto& it) {
      return std::ranges::any_of(it.second.origins, [&](const auto& origin) {
        return NameOfOrigin(it.first, origin) == name_;
      });
    });
  }

  // NEXT is the sequence that the stream gives to a new message.
  void CheckSequence(uint64_t next) {
    // The last sequence of a node may be that of an earlier stream with this name.
    const uint64_t used =
        client_.setup.is_cluster ? stored_.messages.last_sequence() : stored_.last_used.value_or(0);
    const bool is_unread = settings_.retention() == nats::Retention::kInterest &&
                           stored_.consumers.empty() && !IsOrigin();
    if (next <= used && !is_unread) use_.Fail(ReusedSequenceFinding(name_, next, used));
  }

  void CheckPositions(uint64_t next) {
    for (const auto& [consumer, info] : consumers_) {
      const uint64_t position = DeliveredIn(info);
      if (position < next || position < SettingsOfConsumer(info).start_sequence()) continue;
      use_.Fail(SkippingConsumerFinding(name_, consumer, position + 1 - next));
    }
  }

  // Whether the stream's retention policy keeps PROBE while no client is connected.
  bool IsNeeded(const client::StreamMessage& probe) const {
    const nats::Retention retention = settings_.retention();
    if (retention == nats::Retention::kLimits) return true;
    if (retention == nats::Retention::kWorkQueue && IsOrigin()) return false;
    if (retention == nats::Retention::kWorkQueue && stored_.consumers.empty()) return true;
    return std::ranges::any_of(consumers_, [&](const auto& it) {
      const nats::ConsumerSettings consumer = SettingsOfConsumer(it.second);
      return DeliversSubject(consumer, probe.subject) && DeliveredIn(it.second) < probe.sequence &&
             !nats::FlagOf(it.second, "push_bound") &&
             consumer.ack_policy() != nats::AckPolicy::kFlowControl;
    });
  }

  bool MayHaveExpired(int64_t published_ns) const {
    const int64_t age_ns = std::max<int64_t>(env::SystemClock().NowNs() - published_ns, 0);
    return settings_.max_age_ns() > 0 && settings_.max_age_ns() <= static_cast<uint64_t>(age_ns);
  }

  // Lets those of WAITING that should deliver PROBE do so, and removes them.
  Status Deliver(const client::StreamMessage& probe, ConsumerInfos& waiting) {
    constexpr int kBriefShare = 10;
    ConsumerInfos due;
    for (const auto& [consumer, info] : waiting) {
      if (!probe.subject.empty() && DeliveredIn(info) < probe.sequence &&
          DeliversSubject(SettingsOfConsumer(info), probe.subject))
        due[consumer] = info;
    }
    if (due.empty()) return {};
    if (!client_.deliveries) {
      ATREST_ASSIGN(BulkClient opened,
                    BulkClient::Open(client_.port, client_.setup.logins.at(client_.account)));
      client_.deliveries.emplace(std::move(opened));
    }
    const bool is_brief =
        client_.has_waited_in_vain || (!probe.is_there && settings_.max_age_ns() > 0);
    ATREST_ASSIGN(const ConsumerInfos silent,
                  client_.deliveries->Await(stream_, due, probe.sequence,
                                            client_.answer_max() / (is_brief ? kBriefShare : 1)));
    for (const auto& [consumer, info] : due) {
      waiting.erase(consumer);
      if (silent.contains(consumer)) ATREST_TRY(ExplainSilence(consumer, probe.sequence));
      if (!silent.contains(consumer)) use_.Record(name_, consumer, {});
    }
    return {};
  }

  Status ExplainSilence(const std::string& consumer, uint64_t sequence) {
    ATREST_ASSIGN(const client::StreamMessage probe, Get(sequence));
    ATREST_ASSIGN(const client::Answered info, AskAbout("CONSUMER.INFO", "." + consumer));
    const bool is_evictable = settings_.max_age_ns() > 0 || settings_.max_messages() > 0 ||
                              settings_.max_bytes() > 0 || settings_.max_messages_per_subject() > 0;
    const bool may_be_taken = settings_.retention() == nats::Retention::kWorkQueue && IsOrigin();
    if (!probe.is_there && (is_evictable || may_be_taken)) {
      use_.Skip(name_, consumer, "the stream's own rules removed the test message first");
    } else if (!SettingsOfConsumer(info.body).start_time().empty() &&
               DeliveredIn(info.body, "consumer_seq") == 0) {
      use_.Skip(name_, consumer, "it begins at a later time");
    } else {
      client_.has_waited_in_vain = true;
      use_.Fail(info.ok() && nats::NumberOf(info.body, "num_pending") == 0
                    ? SkippingConsumerFinding(name_, consumer, 1)
                    : SilentConsumerFinding(name_, consumer));
    }
    return {};
  }

  AccountClient& client_;
  const std::string name_;
  const std::string stream_;  // The name within the account.
  const Stream& stored_;
  Use& use_;
  nats::StreamSettings settings_;
  client::StreamState state_;  // Before any probe of this run.
  uint64_t message_bytes_ = 0;
  ConsumerInfos consumers_;
};

}  // namespace

Status StreamProbes::Publish(uint16_t port) {
  AccountClient client{setup_, port};
  for (const auto& [name, stored] : setup_.stored) {
    if (std::ranges::contains(setup_.absent, name)) {
      use_.Skip(name, "", "the server does not offer it");
      continue;
    }
    ATREST_TRY(client.LogInTo(name));
    StreamProbe probe(client, name, use_);
    ATREST_ASSIGN(const bool is_offered, probe.Describe());
    if (!is_offered) continue;
    ATREST_ASSIGN(streams_[name], probe.PublishFirst());
  }
  return {};
}

Status StreamProbes::CheckAfterRestart(uint16_t port) {
  AccountClient client{setup_, port};
  for (const auto& [name, before] : streams_) {
    ATREST_TRY(client.LogInTo(name));
    StreamProbe probe(client, name, use_);
    ATREST_ASSIGN(const bool is_offered, probe.Describe());
    if (is_offered) ATREST_TRY(probe.CheckKept(before));
  }
  return {};
}

Status StreamProbes::LetConsumersReceive(uint16_t port) {
  AccountClient client{setup_, port};
  for (const auto& [name, before] : streams_) {
    if (before.consumers.empty()) continue;
    ATREST_TRY(client.LogInTo(name));
    StreamProbe probe(client, name, use_);
    ATREST_ASSIGN(const bool is_offered, probe.Describe());
    if (is_offered) ATREST_TRY(probe.LetConsumersReceive(before.probe));
  }
  return {};
}

}  // namespace atrest::rehearse
