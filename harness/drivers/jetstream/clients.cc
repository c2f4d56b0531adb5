#include "harness/drivers/jetstream/clients.h"

#include <nlohmann/json.hpp>
#include <type_traits>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/drivers/client/access.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/client/raw_nats.h"
#include "harness/drivers/jetstream/logins.h"
#include "harness/drivers/jetstream/state_reader.h"
#include "harness/scenario/verdict/own_users.h"
#include "reference/base/assign.h"

namespace atrest::driver {

void JetstreamClients::Meet(const client::Endpoint& server, uint16_t mqtt_port) {
  if (server != server_) connection_.reset();
  server_ = server;
  mqtt_port_ = mqtt_port;
}

void JetstreamClients::Forget() { connection_.reset(); }

Status JetstreamClients::LendConnection(JetstreamClients& other) {
  ATREST_TRY(Connection().status());
  other.answer_max_ = answer_max_;
  other.traits_ = traits_;
  other.server_ = server_;
  other.account_ = account_;
  other.connection_ = connection_;
  return {};
}

void JetstreamClients::SetAnswerMax(client::Duration answer_max) {
  if (std::exchange(answer_max_, answer_max) != answer_max) connection_.reset();
}

Result<client::Connection*> JetstreamClients::Connection() {
  if (!connection_ || connection_->IsClosed()) {
    ATREST_ASSIGN(connection_,
                  client::Connection::OpenLocal(server_, answer_max_, LoginOf(account_)));
  }
  return connection_.get();
}

Result<nlohmann::json> JetstreamClients::Ask(const std::string& subject,
                                             const nlohmann::json& request) {
  ATREST_ASSIGN(client::Connection* const connection, Connection());
  ATREST_ASSIGN(client::Answered answer, client::AskApi(*connection, subject, request));
  if (answer.is_malformed()) {
    const char* const fault = answer.body.is_discarded() ? " is no JSON" : " is none";
    return Status(Code::kIo, "the answer to " + subject + fault);
  }
  ATREST_TRY(answer.status());
  if (first_answer_.empty() && !answer.body.contains("message"))
    first_answer_ = JsonText(answer.body);
  return std::move(answer.body);
}

bool JetstreamClients::IsAnswer(const Status& status) {
  return status.code() == Code::kInvalid || status.code() == Code::kNotFound;
}

bool JetstreamClients::IsPostponed(const Status& status) const {
  return traits_.is_cluster && client::IsTemporary(status.peer_code());
}

// A follower that knows of no leader says so, and its answer can overtake that of the leader.
Result<nlohmann::json> JetstreamClients::Query(const std::string& subject,
                                               const nlohmann::json& request) {
  Result<nlohmann::json> answer = nlohmann::json();
  (void)Await(settling_max(), [&]() -> Result<bool> {
    answer = Ask(subject, request);
    return !IsPostponed(answer.status());
  });
  return answer;
}

JetstreamClients::Answer JetstreamClients::AnswerOf(verdict::Outcome outcome,
                                                    const Status& status) {
  if (status.code() == Code::kUnsupported) return {verdict::Unimplemented{status.message()}};
  if (auto* read = std::get_if<verdict::Read>(&outcome)) read->error = status.message();
  if (auto* sent = std::get_if<verdict::Published>(&outcome)) sent->error = status.message();
  if (auto* answered = std::get_if<verdict::Answered>(&outcome)) answered->error = status.message();
  return {std::move(outcome), IsAnswer(status) ? Status() : status, status};
}

JetstreamClients::Answer JetstreamClients::Do(const scenario::Publish& publish) {
  verdict::Published published;
  const Status status = Perform(publish, published);
  return AnswerOf(std::move(published), status);
}

JetstreamClients::Answer JetstreamClients::Do(const scenario::Read& read) {
  if (is_watching_ && !read.channel.empty() && read.from == scenario::From::kFirst &&
      read.max == UINT64_MAX)
    return ReadWithState(read.channel);
  verdict::Read seen;
  const Status status = ReadStream(read, seen.deliveries);
  return AnswerOf(std::move(seen), status);
}

JetstreamClients::Answer JetstreamClients::Do(const scenario::JetstreamStep& step) {
  const auto perform = [this]<typename Kind>(const Kind& each) {
    if constexpr (std::is_same_v<Kind, scenario::MqttPublish>) {
      verdict::Published published;
      const Status status = this->Perform(each, published);
      return AnswerOf(std::move(published), status);
    } else if constexpr (std::is_same_v<Kind, scenario::Fetch> ||
                         std::is_same_v<Kind, scenario::GetObject> ||
                         std::is_same_v<Kind, scenario::LookUp> ||
                         std::is_same_v<Kind, scenario::ListStream> ||
                         std::is_same_v<Kind, scenario::MqttReceive>) {
      verdict::Read read;
      const Status status = this->Perform(each, read);
      return AnswerOf(std::move(read), status);
    } else if constexpr (std::is_same_v<Kind, scenario::CheckState>) {
      return this->Check(each);
    } else if constexpr (std::is_base_of_v<scenario::MakeStream, Kind> ||
                         std::is_same_v<Kind, scenario::MakeConsumer>) {
      return this->Define(each.stream, [&] { return this->Perform(each); });
    } else {
      return AnswerOf(verdict::Answered(), this->Perform(each));
    }
  };
  Answer answer = std::visit(perform, step);
  if (!answer.error.ok()) return answer;
  std::set<std::string>& streams = streams_[account_];
  if (const auto* made = std::get_if<scenario::MakeStream>(&step)) streams.insert(made->stream);
  if (const auto* gone = std::get_if<scenario::RemoveStream>(&step)) streams.erase(gone->stream);
  const auto* restored = std::get_if<scenario::RestoreStream>(&step);
  if (restored != nullptr) streams.insert(restored->stream);
  if (!traits_.is_cluster &&
      (restored != nullptr || std::holds_alternative<scenario::BackUpStream>(step)))
    answer.state = WatchedCounters();
  return answer;
}

// The client library does not tell the server's version, so it is read from a new greeting.
Status JetstreamClients::Require(const JetstreamFeature& feature, bool is_in_doubt) {
  const auto greeted = RawNats::Open(server_);
  if (!greeted.ok()) return Status(Code::kIo, greeted.status().message());
  const std::string& line = greeted.value()->greeting();
  const client::Answered info = client::ReadAnswer(line.substr(line.find(' ')));
  const std::string version = client::TextOf(info.body, "version");
  if (!(is_in_doubt ? feature.MayBeMissingFrom(version) : feature.IsMissingFrom(version)))
    return Status();
  return Status(Code::kUnsupported, std::string("the server is too old for ") + feature.name +
                                        " (2." + std::to_string(feature.since) + " is needed)");
}

// A server that knows the request answers it, if only with an error code.
Status JetstreamClients::AskFor(const JetstreamFeature& feature, const std::string& subject,
                                const nlohmann::json& request) {
  Status status = Ask(subject, request).status();
  if (status.ok() || status.peer_code() != 0) return status;
  const Status lacking = Require(feature, /*is_in_doubt=*/true);
  return lacking.code() == Code::kUnsupported ? lacking : status;
}

// Depending on its release, a server either refuses an unknown option or silently ignores it.
Status JetstreamClients::Configure(const std::string& subject, const nlohmann::json& request,
                                   const nlohmann::json& config) {
  const auto answer = Ask(subject, request);
  Status status = answer.status();
  if (!status.ok() && !IsAnswer(status)) return status;
  if (answer.ok()) confirmed_ = SettingsIn(answer.value());
  for (const JetstreamFeature& feature : FeaturesIn(config)) {
    const bool is_applied =
        answer.ok() &&
        HasAllOf(client::PartOf(client::PartOf(answer.value(), "config"), feature.member),
                 config.at(feature.member));
    if (is_applied) continue;
    ATREST_TRY(Require(feature, /*is_in_doubt=*/true));
    if (status.ok())
      status =
          Status(Code::kInvalid, std::string("the server ignored the option ") + feature.member);
  }
  return status;
}

Status JetstreamClients::Perform(const scenario::UseAccount& step) {
  const auto& access = server_.access;
  const bool has_own_users = access && access->has_login() && !access->is_login_optional;
  if (has_own_users && step.account != scenario::kGlobalAccount)
    return Status(Code::kUnsupported, verdict::kWhyNoAccounts);
  if (step.account != account_) connection_.reset();
  account_ = step.account;
  return Status();
}

Status JetstreamClients::Perform(const scenario::StepDown& step) {
  std::string subject = "META.LEADER.STEPDOWN";
  if (!step.stream.empty()) subject = "STREAM.LEADER.STEPDOWN." + step.stream;
  if (!step.consumer.empty())
    subject = "CONSUMER.LEADER.STEPDOWN." + step.stream + "." + step.consumer;
  return Ask(subject, nullptr).status();
}

Status JetstreamClients::Perform(const scenario::Reload&) {
  return Status(Code::kIo, "a client cannot reload the server");
}

Status JetstreamClients::Perform(const scenario::Monitor&) {
  return Status(Code::kIo, "a client cannot fetch the monitoring endpoints");
}

Status JetstreamClients::Perform(const scenario::RemovePeer&) {
  return Status(Code::kIo, "only a cluster has peers");
}

Status JetstreamClients::Perform(const scenario::MoveStream&) {
  return Status(Code::kIo, "only a cluster can move a stream");
}

}  // namespace atrest::driver
