#include "harness/conformance/testing/crosscheck/jetstream/application.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <sstream>
#include <utility>
#include <vector>

#include "harness/base/print_json.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/configuration.h"
#include "harness/drivers/jetstream/logins.h"
#include "harness/scenario/jetstream/buckets.h"
#include "reference/base/assign.h"

namespace atrest::crosscheck {
namespace {

using client::Connection;
using client::NumberOf;
using client::PartOf;
using client::StreamMessage;
using client::TextOf;
using nlohmann::json;

constexpr client::Duration kViewAnswerMax(10'000 * kTimeoutFactor);
constexpr client::Duration kDrainPoll(10);
constexpr int64_t kDrainNsMax = int64_t{4'000'000'000} * kTimeoutFactor;
constexpr int64_t kShortAckWaitNs = 200'000'000;
constexpr size_t kViewedMessagesMax = 2'000;

std::string PortableSettings(json config) {
  for (const char* name : {"num_replicas", "metadata", "placement"}) config.erase(name);
  return JsonText(config);
}

Result<std::vector<StreamMessage>> MessagesOn(Connection& connection, const std::string& stream,
                                              const std::string& filter) {
  std::vector<StreamMessage> messages;
  while (messages.size() < kViewedMessagesMax) {
    const uint64_t next = messages.empty() ? 1 : messages.back().sequence + 1;
    ATREST_ASSIGN(StreamMessage message,
                  client::MessageOf(connection, stream, {{"seq", next}, {"next_by_subj", filter}}));
    if (!message.is_there) break;
    messages.push_back(std::move(message));
  }
  return messages;
}

bool IsDeleteMarker(const StreamMessage& message) {
  if (message.subject.starts_with("$O."))
    return PartOf(client::ReadAnswer(message.payload).body, "deleted") == true;
  return !message.Header("KV-Operation").empty() || !message.Header("Nats-Marker-Reason").empty();
}

// `prefix` is "$O.BUCKET", and `description` is the object's last message.
Result<std::string> DigestOfObject(Connection& connection, const std::string& stream,
                                   const std::string& prefix, const StreamMessage& description) {
  const json info = client::ReadAnswer(description.payload).body;
  ATREST_ASSIGN(const auto chunks,
                MessagesOn(connection, stream, prefix + ".C." + TextOf(info, "nuid")));
  std::string data;
  for (const StreamMessage& chunk : chunks) data += chunk.payload;
  const bool is_whole =
      chunks.size() == NumberOf(info, "chunks") && data.size() == NumberOf(info, "size");
  return is_whole ? Digest(data) : std::string("an incomplete object");
}

Status GetValues(Connection& connection, const std::string& stream, StreamView& view) {
  const bool has_objects = stream.starts_with(scenario::kObjectStorePrefix);
  if (!has_objects && !stream.starts_with(scenario::kBucketPrefix)) return {};
  const std::string prefix = (has_objects ? "$O." : "$KV.") + stream.substr(stream.find('_') + 1);
  ATREST_ASSIGN(const auto history,
                MessagesOn(connection, stream, prefix + (has_objects ? ".M.>" : ".>")));
  std::set<std::string> subjects;
  for (const StreamMessage& message : history) {
    subjects.insert(message.subject);
    if (IsDeleteMarker(message)) {
      view.markers.insert(message.sequence);
    } else if (!has_objects) {
      view.newest_values[message.subject] = message.sequence;
    }
  }
  for (const std::string& subject : subjects) {
    ATREST_ASSIGN(const StreamMessage last,
                  client::MessageOf(connection, stream, {{"last_by_subj", subject}}));
    if (!last.is_there || IsDeleteMarker(last)) continue;
    view.values[subject] = Digest(last.payload);
    if (!has_objects) continue;
    ATREST_ASSIGN(view.values[subject], DigestOfObject(connection, stream, prefix, last));
  }
  return {};
}

// The reply subject is "$JS.ACK.stream.consumer.attempt.sequence" and further tokens. A slow
// acknowledgement causes another attempt, so only the first one is noted.
void NoteDelivery(client::Received received, ConsumerView& view) {
  std::ranges::replace(received.reply, '.', ' ');
  std::istringstream tokens(received.reply);
  std::string name;
  uint64_t attempt = 0;
  uint64_t sequence = 0;
  tokens >> name >> name >> name >> name >> attempt >> sequence;
  view.deliveries.try_emplace(sequence, ConsumerView::Delivery{Digest(received.payload), attempt});
}

// This saves waiting until the server redelivers the jobs that are pending.
Status ShortenAckWait(Connection& connection, const std::string& consumer, const json& info) {
  json request = {{"stream_name", TextOf(info, "stream_name")}, {"config", PartOf(info, "config")}};
  request["config"]["ack_wait"] = kShortAckWaitNs;
  ATREST_ASSIGN(const client::Answered answer,
                client::AskApi(connection, "CONSUMER.DURABLE.CREATE." + consumer, request));
  return answer.ok() ? Status() : answer.refusal("an update of " + consumer);
}

// `info` is an entry of CONSUMER.LIST. If the server counts messages that it never delivers, the
// drain ends when the pull request expires.
Result<ConsumerView> Drain(Connection& connection, const json& info) {
  constexpr int64_t kRoundsMax = 2 * kDrainNsMax / 1'000'000 / kDrainPoll.count();
  ConsumerView view{PortableSettings(PartOf(info, "config"))};
  const std::string consumer = TextOf(info, "stream_name") + "." + TextOf(info, "name");
  if (NumberOf(info, "num_ack_pending") > 0) ATREST_TRY(ShortenAckWait(connection, consumer, info));
  ATREST_ASSIGN(const auto inbox, connection.Listen());
  const json pull = {{"batch", kViewedMessagesMax}, {"expires", kDrainNsMax}};
  ATREST_TRY(connection.Send(client::ApiSubject("CONSUMER.MSG.NEXT." + consumer), inbox->subject(),
                             {}, AsBytes(JsonText(pull))));
  ATREST_TRY(connection.Flush());
  for (int64_t round = 0; round < kRoundsMax; ++round) {
    ATREST_ASSIGN(const std::optional<client::Received> received, inbox->Next(kDrainPoll));
    if (received && received->reply.empty()) return view;
    if (received) {
      NoteDelivery(*received, view);
      ATREST_TRY(connection.Ask(received->reply, "+ACK").status());
      continue;
    }
    ATREST_ASSIGN(const auto now, client::AskApi(connection, "CONSUMER.INFO." + consumer));
    if (!now.ok()) return now.refusal(consumer);
    if (NumberOf(now.body, "num_pending") + NumberOf(now.body, "num_ack_pending") == 0) return view;
  }
  return Status(Code::kIo, "the consumer " + consumer + " was not drained in time");
}

Result<StreamView> ViewStream(Connection& connection, const std::string& stream) {
  ATREST_ASSIGN(const auto info, client::AskApi(connection, "STREAM.INFO." + stream));
  if (!info.ok()) return info.refusal(stream);
  StreamView view{PortableSettings(PartOf(info.body, "config"))};
  ATREST_TRY(GetValues(connection, stream, view));
  ATREST_ASSIGN(const client::Answered listed,
                client::ListAll(connection, "CONSUMER.LIST." + stream, "consumers"));
  if (!listed.ok()) return listed.refusal("the consumers of " + stream);
  for (const json& consumer : PartOf(listed.body, "consumers")) {
    ATREST_ASSIGN(view.consumers[TextOf(consumer, "name")], Drain(connection, consumer));
  }
  return view;
}

}  // namespace

Result<ApplicationView> ViewAsApplication(JetstreamDeployment& servers,
                                          const scenario::Settings& settings) {
  ApplicationView view;
  ATREST_ASSIGN(view.served, servers.Read(settings));
  const std::string account = driver::JetstreamAccountsOf(settings).front();
  ATREST_ASSIGN(const auto connection,
                Connection::OpenLocal({servers.port()}, kViewAnswerMax, driver::LoginOf(account)));
  for (const auto& [name, stream] : view.served.streams) {
    if (!name.starts_with(account + "/")) continue;
    ATREST_ASSIGN(view.streams[name], ViewStream(*connection, name.substr(account.size() + 1)));
  }
  return view;
}

}  // namespace atrest::crosscheck
