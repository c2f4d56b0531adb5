#include "harness/conformance/tasks/bench/load/jetstream/client.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "harness/nats/subjects.h"
#include "reference/base/appender.h"

namespace atrest::load {
namespace {

constexpr std::string_view kMessagesSid = "1";
constexpr std::string_view kPublishAcksSid = "2";
constexpr std::string_view kStreamSid = "3";
constexpr std::string_view kConsumerSid = "4";

}  // namespace

std::string StreamOf(std::string subject) {
  std::ranges::replace(subject, '.', '_');
  return subject;
}

// Every publish has an answer, so a JSON parser here would slow the client down.
std::string_view ErrorIn(std::string_view answer) {
  constexpr std::string_view kDescription = "\"description\":\"";
  if (!answer.starts_with('{')) return "the answer is not JSON";
  const size_t error = answer.find("\"error\":");
  if (error == std::string_view::npos) return {};
  const size_t at = answer.find(kDescription, error);
  if (at == std::string_view::npos) return answer;
  const std::string_view rest = answer.substr(at + kDescription.size());
  const std::string_view description = rest.substr(0, rest.find('"'));
  return description.empty() ? answer : description;
}

JetstreamClient::JetstreamClient(EventLoop& loop, ClientHandler<JetstreamClient>& handler,
                                 Target target, std::string id)
    : handler_(handler),
      target_(std::move(target)),
      id_(std::move(id)),
      inbox_("_INBOX." + id_ + "."),
      connection_(loop, *this) {}

Status JetstreamClient::Open() { return connection_.Open(target_.server); }

void JetstreamClient::CreateStream(const std::string& subject) {
  const std::string request = R"({"name":")" + StreamOf(subject) + R"(","subjects":[")" + subject +
                              R"("],"storage":"file"})";
  Send("$JS.API.STREAM.CREATE." + StreamOf(subject), inbox_ + "stream", AsBytes(request));
}

void JetstreamClient::Subscribe(const std::string& subject, int32_t max_in_flight) {
  const std::string request =
      R"({"stream_name":")" + StreamOf(subject) + R"(","config":{"durable_name":")" + id_ +
      R"(","deliver_subject":")" + inbox_ +
      R"(messages","deliver_policy":"all","ack_policy":"explicit","max_ack_pending":)" +
      std::to_string(max_in_flight) + "}}";
  Send("$JS.API.CONSUMER.DURABLE.CREATE." + StreamOf(subject) + "." + id_, inbox_ + "consumer",
       AsBytes(request));
}

void JetstreamClient::Publish(const std::string& subject, std::string_view guid, ByteView payload) {
  Send(subject, ack_inbox_.assign(inbox_).append("ack.").append(guid), payload);
}

void JetstreamClient::Leave() {
  is_leaving_ = true;
  Appender(connection_.Output()).Put("PING\r\n");
}

void JetstreamClient::OnBytes(ByteView bytes) {
  while (connection_.open()) {
    if (const auto delivery = parser_.NextWholeMessage(&bytes)) {
      OnDelivery(*delivery);
    } else if (const auto event = parser_.Next(&bytes)) {
      OnEvent(*event);
    } else {
      break;
    }
  }
  if (connection_.open() && parser_.error()) Fail(*parser_.error());
}

void JetstreamClient::OnEvent(const wire::NatsServerEvent& event) {
  if (const auto* delivery = std::get_if<wire::NatsDelivery>(&event)) {
    OnDelivery(delivery->View());
  } else if (const auto* error = std::get_if<wire::NatsServerErr>(&event)) {
    connection_.CheckServerError(error->text);
    Fail("-ERR '" + error->text + "'");
  } else if (std::holds_alternative<wire::NatsServerInfo>(event)) {
    OnInfo();
  } else if (std::holds_alternative<wire::NatsPing>(event)) {
    Appender(connection_.Output()).Put("PONG\r\n");
  } else if (is_leaving_) {
    handler_.OnLeft(*this);
  } else {
    handler_.OnReady(*this);
  }
}

void JetstreamClient::OnInfo() {
  if (std::exchange(has_connected_, true)) return;
  std::string text = R"(CONNECT {"verbose":false,"protocol":1,"headers":true,"no_responders":true})"
                     "\r\n";
  for (const auto& [name, sid] :
       {std::pair("messages", kMessagesSid), std::pair("ack.*", kPublishAcksSid),
        std::pair("stream", kStreamSid), std::pair("consumer", kConsumerSid)}) {
    text += "SUB " + inbox_ + name + " " + std::string(sid) + "\r\n";
  }
  Appender(connection_.Output()).Put(connection_.WithLogin(text) + "PING\r\n");
}

void JetstreamClient::OnDelivery(const wire::NatsDeliveryView& delivery) {
  if (delivery.sid == kMessagesSid) return OnStreamMessage(delivery);
  if (delivery.no_responders()) return Fail("JetStream does not answer");
  const std::string_view error = ErrorIn(AsText(delivery.payload()));
  if (delivery.sid == kPublishAcksSid) {
    handler_.OnAck(*this, delivery.subject.substr(delivery.subject.rfind('.') + 1), error);
  } else if (!error.empty()) {
    Fail((delivery.sid == kStreamSid ? "cannot create a stream: " : "cannot create a consumer: ") +
         std::string(error));
  } else if (delivery.sid == kStreamSid) {
    handler_.OnReady(*this);
  } else {
    handler_.OnSubscribed(*this);
  }
}

void JetstreamClient::OnStreamMessage(const wire::NatsDeliveryView& message) {
  const auto ack = nats::ParseAckSubject(message.reply);
  if (!ack) return Fail("a message was delivered without a valid ack subject");
  Delivery delivery{ack->sequence, ack->deliveries > 1};
  delivery.payload = message.payload();
  Send(message.reply, "", {});
  handler_.OnMessage(*this, delivery);
}

void JetstreamClient::Fail(const std::string& why) {
  connection_.Close();
  handler_.OnTrouble(*this, why);
}

void JetstreamClient::Send(std::string_view subject, std::string_view reply, ByteView payload) {
  AppendPublish(connection_.Output(), subject, reply, payload);
}

}  // namespace atrest::load
