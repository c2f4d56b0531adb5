// The clients of a JetStream server at one address. They turn a scenario's steps into requests, and
// the server's answers into outcomes. A stream is read without a consumer, so that none is left
// behind and a work queue keeps its messages. The files clients_*.cc implement groups of steps.
// The server's errors read "stream not found (10059)". A step that fails because the server is too
// old for it has the outcome Unimplemented.
// Errors: Answer::trouble.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/drivers/client/connection.h"
#include "harness/drivers/jetstream/requests.h"
#include "harness/scenario/jetstream/buckets.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/server_state.h"

namespace atrest::client {
class MqttClient;
}

namespace atrest::driver {

class OverlapRun;

// A cluster chooses one node to receive a backup. If another node wins the first election of the
// stream, it creates an empty stream and answers in place of the chosen one.
inline constexpr char kRestoreNotBegun[] = "the answer to a restore has no subject for the backup";

struct ServerTraits {
  bool has_own_format = false;
  bool is_cluster = false;
};

class JetstreamClients {
 public:
  // `answer_max` limits the wait for each answer.
  explicit JetstreamClients(client::Duration answer_max, ServerTraits traits = {})
      : answer_max_(answer_max), traits_(traits) {}

  // `mqtt_port` is on the loopback interface, or 0 if the server has none.
  void Meet(const client::Endpoint& server, uint16_t mqtt_port = 0);
  // Closes the connection. The account, the backups and the fetched messages are kept.
  void Forget();
  // Lets `other` use this connection until it forgets it. Each may then work on its own thread.
  Status LendConnection(JetstreamClients& other);
  void SetAnswerMax(client::Duration answer_max);
  const std::string& account() const { return account_; }
  bool is_connected() const { return connection_ != nullptr; }

  // A trouble is not an answer of the server: the connection broke, or no answer came.
  struct Answer {
    verdict::Outcome outcome;
    Status trouble = {};
    Status error = {};  // What the outcome has as text: a trouble, or an error of the server.
    std::shared_ptr<const verdict::ServerState> state = {};
  };
  std::unique_ptr<OverlapRun> RunOf(const scenario::Overlap& step) const;
  Answer Do(const scenario::Publish& publish);
  Answer Do(const scenario::Read& read);
  Answer Do(const scenario::JetstreamStep& step);

  // While this is on, whole reads, backups and restores also return the server's state.
  void Watch(bool is_on) { is_watching_ = is_on; }
  // The counters of the streams that steps have created in the account; null unless watching.
  std::shared_ptr<const verdict::ServerState> WatchedCounters();

  // Returns the server's answer to an API request, or kInvalid with its error. `subject` lacks the
  // prefix of the API.
  Result<nlohmann::json> Ask(const std::string& subject, const nlohmann::json& request);
  // The first answer that Ask has returned since the last call, unless it only carried a message.
  std::string TakeAnswer() { return std::exchange(first_answer_, {}); }

 private:
  friend class StateReader;
  friend class WriteProber;

  using Deliveries = std::vector<verdict::Delivery>;
  struct Backup {
    std::string request;  // The stream's configuration and state, as a restore needs them.
    std::vector<std::string> chunks;
  };

  // Below, kInvalid is a refusal of the server and kNotFound means that nobody listens; both are
  // answers. kUnsupported means that the server is too old. Any other error is a trouble.
  static bool IsAnswer(const Status& status);
  // Whether a cluster has declined to answer for now, which says nothing about its data.
  bool IsPostponed(const Status& status) const;
  bool IsFinalAnswer(const Status& status) const {
    return IsAnswer(status) && !IsPostponed(status);
  }
  // Like Ask, for a request that changes nothing. It is repeated for a while if it is postponed.
  Result<nlohmann::json> Query(const std::string& subject, const nlohmann::json& request);
  static Answer AnswerOf(verdict::Outcome outcome, const Status& status);
  // Decodes the answer to STREAM.MSG.GET.
  static Result<verdict::Delivery> DeliveryIn(const nlohmann::json& answer);
  Result<client::Connection*> Connection();
  // Returns kUnsupported if the server is older than the feature. With `is_in_doubt`, because the
  // server has refused it or cannot be asked, that includes a development build that may lack it.
  Status Require(const JetstreamFeature& feature, bool is_in_doubt = false);
  // Sends a request that only a server with the feature understands.
  Status AskFor(const JetstreamFeature& feature, const std::string& subject,
                const nlohmann::json& request);
  // Sends a request that holds `config`, and checks that the server has applied its features.
  Status Configure(const std::string& subject, const nlohmann::json& request,
                   const nlohmann::json& config);
  Status Perform(const scenario::UseAccount& step);
  Status Perform(const scenario::StepDown& step);
  static Status Perform(const scenario::Reload& step);
  static Status Perform(const scenario::Monitor& step);
  static Status Perform(const scenario::RemovePeer& step);
  static Status Perform(const scenario::MoveStream& step);

  // clients_streams.cc
  Status Perform(const scenario::MakeStream& step);
  Status Perform(const scenario::UpdateStream& step);
  Status Perform(const scenario::RemoveStream& step);
  Status Perform(const scenario::RemoveMessages& step);
  Status Perform(const scenario::Purge& step);
  Status Perform(const scenario::AwaitStream& step);
  Status Perform(const scenario::BackUpStream& step);
  Status Perform(const scenario::RestoreStream& step);
  Result<bool> HasCaughtUp(const std::string& stream, const nlohmann::json& info);
  Result<uint64_t> LastToCopy(const nlohmann::json& origin);
  Result<uint64_t> LastSourced(const std::string& stream, const std::string& origin);

  // clients_messages.cc
  Status Perform(const scenario::Publish& step, verdict::Published& published);
  Status PublishEach(const scenario::Publish& step, verdict::Published& published);
  Status PublishAtomically(const scenario::Publish& step, verdict::Published& published);
  Status PublishFast(const scenario::Publish& step, verdict::Published& published);
  Status ReadStream(const scenario::Read& read, Deliveries& deliveries,
                    std::vector<verdict::ListedMessage>* listing = nullptr);
  Result<uint64_t> ReadRun(const std::string& stream, uint64_t first, uint64_t count,
                           const std::function<Result<uint64_t>(const nlohmann::json&)>& add);
  Status Perform(const scenario::PutObject& step);
  Status Perform(const scenario::RemoveObject& step);
  Status Perform(const scenario::GetObject& step, verdict::Read& read);
  Status Write(const scenario::ObjectWrites& writes);

  // clients_lookups.cc
  Status Perform(const scenario::LookUp& step, verdict::Read& read);
  Status Perform(const scenario::ListStream& step, verdict::Read& read);
  // Returns the answer to STREAM.INFO with the subjects of all its pages.
  Result<nlohmann::json> AskForSubjects(const std::string& stream, nlohmann::json request);
  Result<std::string> TimeFrom(const std::string& stream, uint64_t sequence);
  Status GetDirectly(const std::string& stream, const nlohmann::json& request, verdict::Read& read);

  // clients_consumers.cc
  Status Perform(const scenario::MakeConsumer& step);
  Status Perform(const scenario::RemoveConsumer& step);
  Status Perform(const scenario::PauseConsumer& step);
  Status Perform(const scenario::ResetConsumer& step);
  Status Perform(const scenario::Fetch& step, verdict::Read& read);
  Status Perform(const scenario::AckFetched& step);
  Result<std::vector<client::Received>> Pull(const scenario::Fetch& step);
  Status AwaitWithdrawal(const std::string& consumer);

  // clients_state.cc
  Answer Check(const scenario::CheckState& step);
  Answer ReadWithState(const std::string& stream);
  // Performs a step that creates or updates the stream, or one of its consumers.
  Answer Define(const std::string& stream, const std::function<Status()>& perform);
  std::shared_ptr<verdict::ServerState> EmptyReadings(const std::string& stream);
  // Returns whether the condition came to hold in time.
  static Result<bool> Await(client::Duration limit, const std::function<Result<bool>()>& is_done);
  // How long a server may take to tell a consumer of a change to its stream.
  client::Duration settling_max() const { return answer_max_ / 4; }

  // clients_mqtt.cc
  Status Perform(const scenario::MqttPublish& step, verdict::Published& published);
  Status Perform(const scenario::MqttReceive& step, verdict::Read& read);
  Result<std::unique_ptr<client::MqttClient>> ConnectMqtt(const std::string& session, bool acks);
  void AwaitMqttAcks();

  client::Duration answer_max_;
  ServerTraits traits_;
  bool is_watching_ = false;
  verdict::ReportedSettings confirmed_;                   // By the latest answer to Configure.
  std::map<std::string, std::set<std::string>> streams_;  // Those that steps have made, by account.
  client::Endpoint server_;
  uint16_t mqtt_port_ = 0;
  std::string account_ = scenario::kGlobalAccount;
  std::shared_ptr<client::Connection> connection_;
  std::string first_answer_;
  uint64_t batches_ = 0;
  std::map<std::string, Backup> backups_;
  // The reply subjects of fetched messages, by account, stream, consumer and sequence. They remain
  // valid across restarts.
  std::map<std::tuple<std::string, std::string, std::string>, std::map<uint64_t, std::string>>
      acks_;
};

}  // namespace atrest::driver
