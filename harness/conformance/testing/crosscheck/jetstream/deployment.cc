#include "harness/conformance/testing/crosscheck/jetstream/deployment.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/base/print_json.h"
#include "harness/base/text.h"
#include "harness/conformance/testing/crosscheck/jetstream/stream_use.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/cluster_driver.h"
#include "harness/drivers/jetstream/configuration.h"
#include "harness/drivers/jetstream/driver.h"
#include "harness/drivers/jetstream/logins.h"
#include "harness/scenario/subject_match.h"
#include "harness/stores/base64.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::crosscheck {
namespace {

using client::Connection;
using client::NumberOf;
using client::PartOf;
using client::TextOf;
using nlohmann::json;

constexpr client::Duration kApiAnswerMax(10'000 * kTimeoutFactor);
constexpr uint64_t kNsPerSecond = 1'000'000'000;
constexpr uint64_t kSequencesMax = 20'000;
constexpr uint64_t kRequestsInFlight = 32;
constexpr uint64_t kLastingConsumerNs = 60 * kNsPerSecond;
constexpr int kTrialMaxS = 1'800;
constexpr int kClusterReadsMax = 3;
constexpr client::Duration kClusterReadPause(4'000);
constexpr char kTailStream[] = "TAIL";
constexpr uint64_t kTailMessages = 40;

Result<json> List(Connection& connection, const std::string& endpoint, const char* member) {
  ATREST_ASSIGN(client::Answered listed, client::ListAll(connection, endpoint, member));
  if (!listed.ok()) return listed.refusal(endpoint);
  if (!PartOf(listed.body, "missing").empty() && PartOf(listed.body, "offline").empty())
    return Status(Code::kIo, "the answer to " + endpoint + " is incomplete");
  return std::move(listed.body[member]);
}

// Returns how many seconds the stream keeps the message; -1 if there is no limit.
int64_t LifetimeOf(const client::StreamMessage& message, const json& config) {
  const std::string ttl = message.Header("Nats-TTL");
  if (ttl == "never") return -1;
  if (ttl.ends_with('s')) return static_cast<int64_t>(message.NumberIn("Nats-TTL"));
  const uint64_t age_ns = NumberOf(config, "max_age");
  return age_ns == 0 ? -1 : static_cast<int64_t>(age_ns / kNsPerSecond);
}

// Removes the base64 text of the payload from `answer`, because parsing it as JSON is slow.
std::string TakePayload(std::string& answer) {
  constexpr std::string_view kMember = R"("data":")";
  const size_t member = answer.find(kMember);
  if (member == std::string::npos) return "";
  const size_t begin = member + kMember.size();
  std::string payload = answer.substr(begin, answer.find('"', begin) - begin);
  answer.erase(begin, payload.size());
  return payload;
}

// Notes which message of an origin `message` is a copy of. The origin is named without its account.
void NoteOrigin(const client::StreamMessage& message, const json& config, Stream& stream) {
  const std::string mirrored = TextOf(PartOf(config, "mirror"), "name");
  if (!mirrored.empty()) stream.copied[mirrored] = message.sequence;
  std::istringstream source(message.Header("Nats-Stream-Source"));
  std::string name;
  uint64_t sequence = 0;
  if (!(source >> name >> sequence)) return;
  for (const json& configured : PartOf(config, "sources")) {
    if (TextOf(configured, "name") == name) stream.copied[name] = sequence;
  }
}

void AddMessage(std::string& answer, const json& config, Stream& stream) {
  const std::optional<Bytes> payload = stores::FromBase64(TakePayload(answer));
  const client::Answered answered = client::ReadAnswer(answer);
  const auto stored = answered.ok() ? client::MessageIn(answered.body) : std::nullopt;
  if (!stored || !payload) return;
  Message message{Digest(AsText(*payload)), EnvelopeOf(stored->subject, stored->headers),
                  ParseTime(TextOf(PartOf(answered.body, "message"), "time"))};
  if (const int64_t lifetime = LifetimeOf(*stored, config); lifetime >= 0)
    message.expires_s = message.time_ns / static_cast<int64_t>(kNsPerSecond) + lifetime;
  stream.messages[stored->sequence] = std::move(message);
  if (stored->sequence == stream.messages.rbegin()->first) NoteOrigin(*stored, config, stream);
}

// Asks for each sequence of the stream that `stream` does not have yet.
Status AskForMessages(Connection& connection, const json& info, Stream& stream) {
  const json& config = PartOf(info, "config");
  const std::string subject = client::ApiSubject("STREAM.MSG.GET." + TextOf(config, "name"));
  const client::StreamState state = client::StateIn(info);
  uint64_t next = std::max<uint64_t>(state.first, 1);
  // Damage can give a stream any last sequence.
  const uint64_t end = next + std::min(state.last + 1 - next, kSequencesMax);
  while (next < end && next <= state.last) {
    std::vector<std::string> requests;
    for (; next < end && requests.size() < kRequestsInFlight; ++next) {
      if (!stream.messages.contains(next))
        requests.push_back(R"({"seq":)" + std::to_string(next) + "}");
    }
    if (requests.empty()) break;
    ATREST_ASSIGN(auto answers, connection.AskAll(subject, requests));
    for (std::string& answer : answers) AddMessage(answer, config, stream);
  }
  return {};
}

Status ReadMessages(Connection& connection, const json& info, Stream& stream) {
  const uint64_t counted = client::StateIn(info).messages;
  ATREST_TRY(AskForMessages(connection, info, stream));
  // The request that makes a server cut a damaged block short fails, even for an intact message.
  if (stream.messages.size() < counted) ATREST_TRY(AskForMessages(connection, info, stream));
  stream.undelivered = counted - std::min<uint64_t>(counted, stream.messages.size());
  return {};
}

// Before 2.12, a lower limit per subject takes effect only at the next start.
void MarkBeyondSubjectLimit(uint64_t limit, Stream& stream) {
  std::map<std::string, uint64_t> counts;
  for (auto at = stream.messages.rbegin(); limit != 0 && at != stream.messages.rend(); ++at) {
    const std::string& envelope = at->second.envelope;
    if (++counts[envelope.substr(0, envelope.rfind(' '))] > limit) at->second.expires_s = 1;
  }
}

// The nodes of a cluster can differ in how many messages of other subjects a consumer has skipped.
bool IsForConsumer(const Message& message, const json& config) {
  const std::string subject = message.envelope.substr(0, message.envelope.rfind(' '));
  std::vector<std::string> filters;
  for (const json& filter : PartOf(config, "filter_subjects")) filters.push_back(filter);
  if (config.contains("filter_subject")) filters.push_back(TextOf(config, "filter_subject"));
  return filters.empty() || std::ranges::any_of(filters, [&](const std::string& filter) {
           return scenario::IsSubjectOf(filter, subject);
         });
}

// Releases differ in when they remove such messages. A work queue keeps those without a consumer.
void MarkUnneeded(const json& consumers, bool is_work_queue, Stream& stream) {
  for (auto& [sequence, message] : stream.messages) {
    bool has_consumer = false;
    bool is_awaited = false;
    for (const json& info : consumers) {
      if (!IsForConsumer(message, PartOf(info, "config"))) continue;
      has_consumer = true;
      const char* const done = NumberOf(info, "num_ack_pending") == 0 ? "delivered" : "ack_floor";
      is_awaited = is_awaited || sequence > NumberOf(PartOf(info, done), "stream_seq");
    }
    message.is_unneeded = !is_awaited && (has_consumer || !is_work_queue);
  }
}

// Returns the settings of a stream that have the same form in all releases, on any number of nodes.
std::string RulesIn(const json& config) {
  json rules = json::object();
  for (const char* name :
       {"description", "subjects", "retention", "discard", "max_consumers", "max_msgs", "max_bytes",
        "max_age", "max_msgs_per_subject", "max_msg_size", "sealed", "deny_delete", "deny_purge",
        "allow_direct", "allow_rollup_hdrs", "allow_msg_ttl", "compression", "subject_transform"}) {
    const json& value = PartOf(config, name);
    if (!value.empty() && value != false && value != 0 && value != -1 && value != "none")
      rules[name] = value;
  }
  for (const json& source : PartOf(config, "sources")) rules["sources"] += TextOf(source, "name");
  rules["mirror"] = TextOf(PartOf(config, "mirror"), "name");
  return JsonText(rules);
}

Status ReadConsumers(Connection& connection, const json& stream_config, Stream& stream) {
  ATREST_ASSIGN(const json consumers,
                List(connection, "CONSUMER.LIST." + TextOf(stream_config, "name"), "consumers"));
  if (stream.is_queue)
    MarkUnneeded(consumers, TextOf(stream_config, "retention") == "workqueue", stream);
  for (const json& info : consumers) {
    const json& config = PartOf(info, "config");
    const uint64_t threshold = NumberOf(config, "inactive_threshold");
    if (PartOf(config, "mem_storage") == true || (threshold != 0 && threshold < kLastingConsumerNs))
      continue;
    const json& delivered = PartOf(info, "delivered");
    // A consumer may wait for a later sequence to start at. Any other skips new messages.
    const uint64_t position = NumberOf(delivered, "stream_seq");
    if (position > stream.last && position >= NumberOf(config, "opt_start_seq"))
      stream.has_consumer_ahead = true;
    // The server's own count, num_pending, is only an estimate in some releases.
    Backlog backlog{NumberOf(delivered, "consumer_seq"), NumberOf(info, "num_ack_pending")};
    const uint64_t floor = std::min(position, NumberOf(PartOf(info, "ack_floor"), "stream_seq"));
    for (const auto& [sequence, message] : stream.messages) {
      if (sequence > floor && IsForConsumer(message, config))
        (sequence > position ? backlog.ahead : backlog.open).insert(sequence);
    }
    stream.consumers[TextOf(info, "name")] = backlog.Text();
    stream.backlogs[TextOf(info, "name")] = std::move(backlog);
  }
  return {};
}

Result<Stream> ReadStream(Connection& connection, const json& info) {
  json config = PartOf(info, "config");
  Stream stream;
  stream.last = client::StateIn(info).last;
  if (!PartOf(config, "subjects").empty()) stream.subject = config["subjects"][0];
  stream.has_sources = !PartOf(config, "sources").empty();
  stream.has_timers = PartOf(config, "allow_msg_schedules") == true ||
                      NumberOf(config, "subject_delete_marker_ttl") != 0;
  stream.appends = !PartOf(config, "mirror").is_null() || stream.has_sources || stream.has_timers;
  stream.is_async = TextOf(config, "persist_mode") == "async";
  stream.is_queue = TextOf(config, "retention") != "limits";
  ATREST_TRY(ReadMessages(connection, info, stream));
  if (NumberOf(PartOf(info, "state"), "num_deleted") > 0) {
    ATREST_ASSIGN(stream.hides_subject, HidesSubject(connection, TextOf(config, "name"), stream));
  }
  MarkBeyondSubjectLimit(NumberOf(config, "max_msgs_per_subject"), stream);
  const uint64_t age_s = NumberOf(config, "max_age") / kNsPerSecond;
  stream.expires_soon =
      (age_s > 0 && age_s < kTrialMaxS) || std::ranges::any_of(stream.messages, [](const auto& it) {
        return it.second.expires_s != 0 && it.second.expires_s < NextSecond() + kTrialMaxS;
      });
  ATREST_TRY(ReadConsumers(connection, config, stream));
  stream.rules = RulesIn(config);
  stream.config = Digest(JsonText(config));
  return stream;
}

Status ReadAccount(Connection& connection, const std::string& account, Served& served) {
  ATREST_ASSIGN(const json streams, List(connection, "STREAM.LIST", "streams"));
  const auto name_of = [&](const json& info) {
    return account + "/" + TextOf(PartOf(info, "config"), "name");
  };
  std::map<std::string, client::StreamState> states;
  for (const json& info : streams) {
    if (TextOf(PartOf(info, "config"), "storage") == "memory") continue;
    Stream& stream = served.streams[name_of(info)];
    ATREST_ASSIGN(stream, ReadStream(connection, info));
    for (const auto& [origin, sequence] : std::exchange(stream.copied, {}))
      stream.copied[account + "/" + origin] = sequence;
    states[name_of(info)] = client::StateIn(info);
  }
  ATREST_ASSIGN(const json afterwards, List(connection, "STREAM.LIST", "streams"));
  for (const json& info : afterwards) {
    const auto found = states.find(name_of(info));
    if (found == states.end()) continue;
    Stream& stream = served.streams[found->first];
    const client::StreamState state = client::StateIn(info);
    // A server also corrects its count when it comes upon damage, which is a loss.
    const bool may_shrink = stream.is_queue || NumberOf(PartOf(info, "config"), "max_age") != 0 ||
                            PartOf(PartOf(info, "config"), "allow_msg_ttl") == true;
    stream.is_moving = ((may_shrink || stream.appends) && state.last != found->second.last) ||
                       (may_shrink && state.messages != found->second.messages);
  }
  return {};
}

// The sequences that a stream had removed at some time.
struct Removals {
  int64_t time_ns = 0;
  client::StreamState state = {};

  void MarkReturned(Stream& stream) const {
    for (auto& [sequence, message] : stream.messages) {
      message.has_returned |=
          message.time_ns < time_ns &&
          (sequence < state.first || std::ranges::contains(state.deleted, sequence));
    }
  }
};

class JetstreamServers : public JetstreamDeployment {
 public:
  JetstreamServers(std::unique_ptr<driver::Driver> driver, uint64_t nodes)
      : driver_(std::move(driver)), nodes_(nodes) {}

  driver::Driver& driver() override { return *driver_; }

  uint16_t port() override {
    return nodes_ == 0 ? dynamic_cast<driver::LoneServer&>(*driver_).port()
                       : dynamic_cast<driver::JetstreamClusterDriver&>(*driver_).port();
  }

  Result<Served> Read(const scenario::Settings& settings) override {
    Result<Served> served = ReadOnce(settings);
    for (int reads = 1; !served.ok() && nodes_ != 0 && reads < kClusterReadsMax; ++reads) {
      client::Pause(kClusterReadPause);  // An election may be under way.
      served = ReadOnce(settings);
    }
    return served;
  }

  Result<Served> ReadBeforeEnd(const scenario::Settings& settings, bool is_killed) override {
    const bool has_tail = is_killed && nodes_ != 0;
    const std::string account = driver::JetstreamAccountsOf(settings).front();
    if (has_tail) {
      scenario::MakeStream tail{kTailStream};
      tail.replicas = nodes_;
      ATREST_TRY(driver_->ActOnStream(scenario::UseAccount{account}).status());
      ATREST_TRY(driver_->ActOnStream(tail).status());
    }
    ATREST_ASSIGN(Served served, Read(settings));
    for (auto& [name, stream] : served.streams) {
      for (auto& [consumer, position] : stream.consumers) position.clear();
      stream.config.clear();
      stream.rules.clear();
      for (const Removals& removals : removals_[name]) removals.MarkReturned(stream);
    }
    const auto tail = served.streams.find(account + "/" + kTailStream);
    if (has_tail && tail != served.streams.end()) ATREST_TRY(PublishTail(account, tail->second));
    return served;
  }

  Status NoteRemovals(const scenario::Settings& settings) override {
    for (const std::string& account : driver::JetstreamAccountsOf(settings)) {
      ATREST_ASSIGN(const auto connection, Connect(account));
      ATREST_ASSIGN(const json names, List(*connection, "STREAM.NAMES", "streams"));
      for (const json& listed : names) {
        const auto name = listed.get<std::string>();
        ATREST_ASSIGN(client::StreamState state, client::StateOf(*connection, name, true));
        removals_[account + "/" + name].push_back({env::SystemClock().NowNs(), std::move(state)});
      }
    }
    return {};
  }

  void ForgetRemovals(const std::string& stream) override {
    std::erase_if(removals_, [&](const auto& it) { return it.first.ends_with("/" + stream); });
  }

  Status PublishToEach(const Served& served) override {
    return ForEachWritable(served, [](Connection& connection, const auto&, const Stream& stream) {
      return PublishMatching(connection, stream.subject).status();
    });
  }

  Result<Uses> UseEach(const Served& served) override {
    Uses uses;
    const auto use = [&](Connection& connection, const std::string& name,
                         const Stream& stream) -> Status {
      const std::string own = name.substr(name.find('/') + 1);
      ATREST_ASSIGN(const json consumers, List(connection, "CONSUMER.LIST." + own, "consumers"));
      ATREST_ASSIGN(uses[name], UseStream(connection, own, stream, consumers));
      return {};
    };
    ATREST_TRY(ForEachWritable(served, use));
    return uses;
  }

 private:
  Status ForEachWritable(
      const Served& served,
      const std::function<Status(Connection&, const std::string&, const Stream&)>& visit) {
    std::map<std::string, std::unique_ptr<Connection>> connections;
    for (const auto& [name, stream] : served.streams) {
      if (stream.subject.empty() || stream.subject.starts_with("$MQTT")) continue;
      const std::string account = name.substr(0, name.find('/'));
      if (!connections.contains(account)) {
        ATREST_ASSIGN(connections[account], Connect(account));
      }
      ATREST_TRY(visit(*connections[account], name, stream));
    }
    return {};
  }

  Result<std::unique_ptr<Connection>> Connect(const std::string& account) {
    if (port() == 0) return Status(Code::kIo, "no server runs");
    return Connection::OpenLocal({port()}, kApiAnswerMax, driver::LoginOf(account));
  }

  Result<Served> ReadOnce(const scenario::Settings& settings) {
    Served served;
    for (const std::string& account : driver::JetstreamAccountsOf(settings)) {
      ATREST_ASSIGN(const auto connection, Connect(account));
      ATREST_TRY(ReadAccount(*connection, account, served));
    }
    served.read_at_s = NextSecond();
    return served;
  }

  // Messages that are acknowledged right before a kill may be only in the Raft log.
  Status PublishTail(const std::string& account, Stream& tail) {
    ATREST_ASSIGN(const auto connection, Connect(account));
    for (uint64_t number = 0; number < kTailMessages; ++number) {
      const std::string payload = kPayloadBeforeKill + std::to_string(number);
      ATREST_ASSIGN(const std::string answer, connection->Ask(kTailStream, payload));
      const client::Answered ack = client::ReadAnswer(answer);
      if (!ack.ok()) return ack.refusal(kTailStream);
      tail.last = NumberOf(ack.body, "seq");
      tail.messages[tail.last] = {Digest(payload), EnvelopeOf(kTailStream, "")};
    }
    dynamic_cast<driver::JetstreamClusterDriver&>(*driver_).Freeze();
    return {};
  }

  const std::unique_ptr<driver::Driver> driver_;
  const uint64_t nodes_;
  std::map<std::string, std::vector<Removals>> removals_;
};

std::vector<std::filesystem::path> EntriesOf(const std::filesystem::path& folder) {
  std::error_code missing;
  return {std::filesystem::directory_iterator(folder, missing), {}};
}

bool IsNonEmptyBlock(const std::filesystem::path& file) {
  std::error_code ignored;
  return file.extension() == ".blk" && !std::filesystem::is_empty(file, ignored);
}

}  // namespace

Result<std::unique_ptr<JetstreamDeployment>> DeployJetstream(const Setup& setup,
                                                             const std::string& directory,
                                                             const std::string& older) {
  using driver::JetstreamClusterDriver;
  using driver::JetstreamDriver;
  ATREST_ASSIGN(auto made,
                setup.nodes == 0
                    ? JetstreamDriver::Make(setup.target, older, directory, kTimeoutFactor)
                    : JetstreamClusterDriver::Make(setup.target, older, directory, kTimeoutFactor));
  if (setup.nodes != 0) ATREST_TRY(made->MakeNodes({setup.nodes, {}, {}}));
  return std::unique_ptr<JetstreamDeployment>(
      std::make_unique<JetstreamServers>(std::move(made), setup.nodes));
}

Result<std::unique_ptr<JetstreamDeployment>> StartedOn(const Setup& setup,
                                                       const std::string& directory) {
  ATREST_ASSIGN(auto deployment, DeployJetstream(setup, directory, ""));
  ATREST_ASSIGN(const auto seen, deployment->driver().Start(setup.settings, setup.keys));
  if (!FailureIn(seen).empty() || deployment->port() == 0)
    return Status(Code::kIo, "the server did not start");
  return deployment;
}

Changes UnservedFolders(const Setup& setup, const std::vector<std::string>& stores,
                        const Served& served) {
  Changes changes;
  for (const std::string& store : stores) {
    for (const std::string& account : driver::JetstreamAccountsOf(setup.settings)) {
      for (const auto& folder : EntriesOf(store + "/jetstream/" + account + "/streams")) {
        const std::string name = account + "/" + folder.filename().string();
        const Stream* const stream = served.Find(name);
        if (stream == nullptr) {
          // A server renames a stream's folder before it deletes it, and a node may lag behind.
          const bool is_lost = setup.nodes == 0 && !folder.filename().string().starts_with('.') &&
                               std::ranges::any_of(EntriesOf(folder / "msgs"), IsNonEmptyBlock);
          changes.push_back({is_lost ? Change::Kind::kLost : Change::Kind::kUnclear, name, 0,
                             "the stream has files but is not served"});
          continue;
        }
        for (const auto& consumer : EntriesOf(folder / "obs")) {
          if (stream->consumers.contains(consumer.filename().string())) continue;
          changes.push_back({Change::Kind::kUnclear, name, 0,
                             "the consumer " + consumer.filename().string() + " is not served"});
        }
      }
    }
  }
  return changes;
}

}  // namespace atrest::crosscheck
