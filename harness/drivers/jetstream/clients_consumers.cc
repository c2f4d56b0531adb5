// The steps that manage consumers, fetch from them and acknowledge messages.
#include <chrono>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/jetstream/state_reader.h"
#include "harness/nats/subjects.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

using Json = nlohmann::json;

constexpr client::Duration kPullQuietTime(80);
constexpr client::Duration kWithdrawalPollInterval(5);
constexpr char kFarFuture[] = "2200-01-01T00:00:00Z";

// Whether the consumer may leave a pull request unanswered, because it holds messages back.
bool MayHoldBack(const Json& info) {
  const Json& config = client::PartOf(info, "config");
  const uint64_t pending_max = client::NumberOf(config, "max_ack_pending");
  return client::PartOf(info, "paused") == true ||
         (pending_max != 0 && client::NumberOf(info, "num_ack_pending") >= pending_max) ||
         (client::NumberOf(config, "max_deliver") != 0 &&
          client::NumberOf(info, "num_pending") == 0);
}

}  // namespace

Status JetstreamClients::Perform(const scenario::MakeConsumer& step) {
  const Json config = ConsumerConfig(step);
  const char* const endpoint = step.ephemeral ? "CONSUMER.CREATE." : "CONSUMER.DURABLE.CREATE.";
  const std::string name = step.stream + "." + step.consumer;
  ATREST_TRY(
      Configure(endpoint + name, {{"stream_name", step.stream}, {"config", config}}, config));
  // A recovered consumer answers its first update with its old settings, so they are read again.
  if (is_watching_ || traits_.is_cluster) confirmed_.clear();
  if (!is_watching_) return {};
  if (const auto info = Ask("CONSUMER.INFO." + name, nullptr); info.ok())
    confirmed_ = SettingsIn(info.value());
  return {};
}

Status JetstreamClients::Perform(const scenario::RemoveConsumer& step) {
  return Ask("CONSUMER.DELETE." + step.stream + "." + step.consumer, nullptr).status();
}

Status JetstreamClients::Perform(const scenario::PauseConsumer& step) {
  constexpr JetstreamFeature kPause = {"paused consumers", 11};
  ATREST_TRY(Require(kPause));
  const Json request = step.resume ? Json() : Json{{"pause_until", kFarFuture}};
  return AskFor(kPause, "CONSUMER.PAUSE." + step.stream + "." + step.consumer, request);
}

Status JetstreamClients::Perform(const scenario::ResetConsumer& step) {
  constexpr JetstreamFeature kReset = {"resets of consumers", 14};
  ATREST_TRY(Require(kReset));
  // Nobody would answer the reset of a missing consumer.
  ATREST_TRY(Ask("CONSUMER.INFO." + step.stream + "." + step.consumer, nullptr).status());
  acks_.erase({account_, step.stream, step.consumer});
  const Json request = {{"seq", step.start_sequence}};
  return AskFor(kReset, "CONSUMER.RESET." + step.stream + "." + step.consumer, request);
}

// A pull ends with a status message. A consumer that holds messages back may send none; then the
// pull ends when nothing has arrived both before and after the consumer has confirmed that state.
Result<std::vector<client::Received>> JetstreamClients::Pull(const scenario::Fetch& step) {
  const std::string consumer = step.stream + "." + step.consumer;
  ATREST_TRY(Ask("CONSUMER.INFO." + consumer, nullptr).status());
  ATREST_ASSIGN(client::Connection* const connection, Connection());
  ATREST_ASSIGN(auto inbox, connection->Listen());
  const std::string request = JsonText(Json{{"batch", step.max}, {"no_wait", true}});
  ATREST_TRY(connection->Send(client::ApiSubject("CONSUMER.MSG.NEXT." + consumer), inbox->subject(),
                              {}, AsBytes(request)));
  std::vector<client::Received> messages;
  auto until = std::chrono::steady_clock::now() + answer_max_;
  for (bool holds_back = false; messages.size() < step.max;) {
    ATREST_ASSIGN(auto message, inbox->Next(kPullQuietTime));
    if (message) {
      ATREST_TRY(client::CheckResponders(*message));
      if (message->reply.empty() && !message->status.empty()) break;
      messages.push_back(*std::move(message));
      until = std::chrono::steady_clock::now() + answer_max_;
      holds_back = false;
      continue;
    }
    if (holds_back) {
      inbox.reset();
      ATREST_TRY(AwaitWithdrawal(consumer));
      break;
    }
    if (std::chrono::steady_clock::now() >= until) return client::NoAnswerInTime();
    ATREST_ASSIGN(const Json info, Ask("CONSUMER.INFO." + consumer, nullptr));
    holds_back = MayHoldBack(info) && client::NumberOf(info, "num_waiting") > 0;
  }
  return messages;
}

// Waits until the consumer has dropped the request that nobody listens for. Servers before 2.10
// lose a redelivery that finds only such a request, or an expired one.
Status JetstreamClients::AwaitWithdrawal(const std::string& consumer) {
  const auto until = std::chrono::steady_clock::now() + answer_max_;
  for (; std::chrono::steady_clock::now() < until; client::Pause(kWithdrawalPollInterval)) {
    ATREST_ASSIGN(const Json info, Ask("CONSUMER.INFO." + consumer, nullptr));
    if (client::NumberOf(info, "num_waiting") == 0) return Status();
  }
  return client::NoAnswerInTime();
}

Status JetstreamClients::Perform(const scenario::Fetch& step, verdict::Read& read) {
  ATREST_ASSIGN(std::vector<client::Received> messages, Pull(step));
  for (client::Received& message : messages) {
    const auto ack = nats::ParseAckSubject(message.reply);
    if (!ack) return Status(Code::kIo, "a message came that cannot be acked");
    acks_[{account_, step.stream, step.consumer}][ack->sequence] = message.reply;
    read.deliveries.push_back({ack->sequence, std::move(message.payload),
                               std::move(message.subject), ack->deliveries > 1,
                               std::move(message.headers)});
    read.deliveries.back().numbers = {ack->pending, 0, ack->deliveries, ack->consumer_sequence};
  }
  return Status();
}

Status JetstreamClients::Perform(const scenario::AckFetched& step) {
  using Reply = scenario::AckFetched::Reply;
  constexpr const char* kReplies[] = {"+ACK", "-NAK", "+TERM", "+WPI"};
  ATREST_ASSIGN(client::Connection* const connection, Connection());
  auto& known = acks_[{account_, step.stream, step.consumer}];
  for (const uint64_t sequence : step.sequences) {
    const auto found = known.find(sequence);
    if (found == known.end()) return Status(Code::kInvalid, "it was not fetched");
    ATREST_TRY(connection->Ask(found->second, kReplies[static_cast<size_t>(step.reply)]).status());
    if (step.reply == Reply::kAck || step.reply == Reply::kTerm) known.erase(found);
  }
  return Status();
}

}  // namespace atrest::driver
