#include "harness/tools/rehearse/stan/session.h"

#include <algorithm>
#include <chrono>
#include <span>

#include "harness/drivers/stan/wire_clients.h"
#include "harness/stores/encode.h"
#include "harness/stores/fields.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {
namespace {

using stores::AppendVarintField;

constexpr char kClientId[] = "atrest-rehearsal";
constexpr char kHeartbeatInbox[] = "_INBOX.atrest.heartbeats";
constexpr char kAnswerInbox[] = "_INBOX.atrest.answers";
constexpr StanSession::Duration kLull(20);
// The share of the time for an answer that is waited if the server refuses the barrier.
constexpr int kGraceShare = 32;
constexpr StanSession::Duration kGraceMax(10'000);  // Less than the interval of heartbeats.
constexpr uint64_t kAckWaitS = 3600;

// The fields of a SubscriptionRequest, and its start positions.
enum RequestField { kInbox = 4, kInFlight = 5, kAckWait = 6, kStart = 10, kStartSequence = 11 };
enum StartPosition { kAtLast = 1, kAtSequence = 3, kAtFirst = 4 };

void AppendText(Bytes& to, unsigned field, std::string_view text) {
  stores::AppendBytesField(to, field, AsBytes(text));
}

// A SubscriptionResponse or a PubAck.
struct StanAnswer {
  std::string ack_inbox;
  std::string error;
};
constexpr stores::Slot<StanAnswer> kSubscribedSlots[] = {{2, "ackInbox", &StanAnswer::ack_inbox},
                                                         {3, "error", &StanAnswer::error}};
constexpr stores::Slot<StanAnswer> kPublishedSlots[] = {{2, "error", &StanAnswer::error}};

Result<StanAnswer> DecodeAnswer(const Bytes& bytes,
                                std::span<const stores::Slot<StanAnswer>> slots) {
  ATREST_ASSIGN(StanAnswer answer, stores::Decode<StanAnswer>(bytes, slots));
  if (!answer.error.empty()) return Status(Code::kInvalid, answer.error);
  return answer;
}

struct StanDelivery {
  uint64_t sequence = 0;
  std::optional<ByteView> data;
};

}  // namespace

Result<std::unique_ptr<StanSession>> StanSession::Connect(uint16_t port, const Login& login,
                                                          const std::string& cluster_id,
                                                          Duration answer_max) {
  ATREST_ASSIGN(BulkClient nats, BulkClient::Open(port, login));
  std::unique_ptr<StanSession> session(new StanSession(std::move(nats), answer_max));
  session->heartbeats_ = session->nats_.Subscribe(kHeartbeatInbox);
  session->answers_ = session->nats_.Subscribe(kAnswerInbox);
  Bytes request;
  AppendText(request, 1, kClientId);
  AppendText(request, 2, kHeartbeatInbox);
  ATREST_ASSIGN(const Bytes answer, session->Request("_STAN.discover." + cluster_id, request));
  static const stores::Slot<Subjects> kSlots[] = {
      {1, "pubPrefix", &Subjects::publish},
      {2, "subRequests", &Subjects::subscribe},
      {4, "closeRequests", &Subjects::close},
      {5, "error", &Subjects::error},
      {6, "subCloseRequests", &Subjects::close_subscription}};
  ATREST_ASSIGN(session->subjects_, stores::Decode<Subjects>(answer, kSlots));
  if (!session->subjects_.error.empty()) return Status(Code::kIo, session->subjects_.error);
  return session;
}

Status StanSession::Await(const std::function<bool()>& done) {
  // Deliveries show that the server is at work, but its heartbeats must not prolong the wait.
  env::SystemClock clock;
  const int64_t answer_max_ns = std::chrono::nanoseconds(answer_max_).count();
  int64_t deadline = clock.NowNs() + answer_max_ns;
  while (!done()) {
    const uint64_t before = deliveries_;
    ATREST_ASSIGN(const bool has_arrived, Receive(answer_max_));
    const int64_t now = clock.NowNs();
    if (deliveries_ > before) deadline = now + answer_max_ns;
    if (!has_arrived || now > deadline) return client::NoAnswerInTime();
  }
  return {};
}

Result<Bytes> StanSession::Request(const std::string& subject, const Bytes& request) {
  answer_.reset();
  nats_.Publish(subject, kAnswerInbox, AsText(request));
  ATREST_TRY(Await([&] { return answer_.has_value(); }));
  return std::move(answer_).value_or(Bytes());
}

Result<bool> StanSession::Receive(Duration limit) {
  ATREST_ASSIGN(const auto frame, nats_.Next(limit));
  if (!frame) return false;
  if (frame->subscription == heartbeats_ && !frame->reply.empty())
    nats_.Publish(frame->reply, "", "");
  const ByteView payload = AsBytes(frame->payload);
  if (frame->subscription == answers_) answer_.emplace(payload.begin(), payload.end());
  const auto found = subscriptions_.find(frame->subscription);
  if (found == subscriptions_.end()) return true;
  static const stores::Slot<StanDelivery> kSlots[] = {{1, "sequence", &StanDelivery::sequence},
                                                      {4, "data", &StanDelivery::data}};
  ATREST_ASSIGN(const StanDelivery delivery, stores::Decode<StanDelivery>(payload, kSlots));
  Subscription& subscription = found->second;
  if (subscription.channel != driver::WireClients::kBarrierChannel) ++deliveries_;
  subscription.visit(delivery.sequence, AsText(delivery.data.value_or(ByteView())));
  if (subscription.ack_inbox.empty()) {
    subscription.unacknowledged.push_back(delivery.sequence);
  } else {
    Acknowledge(subscription, delivery.sequence);
  }
  return true;
}

void StanSession::Acknowledge(const Subscription& subscription, uint64_t sequence) {
  Bytes ack;
  AppendText(ack, 1, subscription.channel);
  AppendVarintField(ack, 2, sequence);
  nats_.Publish(subscription.ack_inbox, "", AsText(ack));
}

Result<uint64_t> StanSession::Open(Subscription subscription, Bytes request) {
  const std::string inbox = "_INBOX.atrest." + std::to_string(++inboxes_);
  AppendText(request, 1, kClientId);
  AppendText(request, 2, subscription.channel);
  AppendText(request, kInbox, inbox);
  AppendVarintField(request, kAckWait, kAckWaitS);
  const uint64_t id = nats_.Subscribe(inbox);
  Subscription& opened = subscriptions_.emplace(id, std::move(subscription)).first->second;
  ATREST_ASSIGN(const Bytes bytes, Request(subjects_.subscribe, request));
  const auto answer = DecodeAnswer(bytes, kSubscribedSlots);
  if (!answer.ok()) {
    subscriptions_.erase(id);
    nats_.Unsubscribe(id);
    return answer.status();
  }
  opened.ack_inbox = answer.value().ack_inbox;
  for (const uint64_t sequence : std::exchange(opened.unacknowledged, {}))
    Acknowledge(opened, sequence);
  return id;
}

Result<uint64_t> StanSession::Subscribe(const std::string& channel, uint64_t sequence,
                                        uint64_t in_flight, Visitor visit) {
  Bytes request;
  AppendVarintField(request, kInFlight, in_flight);
  AppendVarintField(request, kStart, sequence == 0 ? kAtFirst : kAtSequence);
  AppendVarintField(request, kStartSequence, sequence);
  return Open({channel, std::move(visit)}, std::move(request));
}

Result<uint64_t> StanSession::SubscribeAtLast(const std::string& channel, Visitor visit) {
  Bytes request;
  AppendVarintField(request, kInFlight, 1);
  AppendVarintField(request, kStart, kAtLast);
  return Open({channel, std::move(visit)}, std::move(request));
}

Status StanSession::Publish(const std::string& channel, std::string_view payload) {
  constexpr unsigned kData = 5;
  Bytes message;
  AppendText(message, 1, kClientId);
  AppendText(message, 2, "rehearsal-" + std::to_string(++publishes_));
  AppendText(message, 3, channel);
  if (!payload.empty()) AppendText(message, kData, payload);
  ATREST_ASSIGN(const Bytes ack, Request(subjects_.publish + "." + channel, message));
  return DecodeAnswer(ack, kPublishedSlots).status();
}

Status StanSession::Close(uint64_t subscription) {
  const Subscription closed = std::move(subscriptions_.extract(subscription).mapped());
  nats_.Unsubscribe(subscription);
  Bytes request;
  AppendText(request, 1, kClientId);
  AppendText(request, 2, closed.channel);
  AppendText(request, 3, closed.ack_inbox);
  return Request(subjects_.close_subscription, request).status();
}

// The server starts subscriptions one after the other, and answers a request to close one only when
// it has processed all earlier acknowledgements. So the delivery of a message from a channel of our
// own, and the closing of that subscription, prove that everything before them is done.
Status StanSession::Barrier() {
  const std::string channel = driver::WireClients::kBarrierChannel;
  ATREST_TRY(Publish(channel, ""));
  const auto has_arrived = std::make_shared<bool>(false);
  const auto note = [has_arrived](uint64_t, std::string_view) { *has_arrived = true; };
  ATREST_ASSIGN(const uint64_t id, SubscribeAtLast(channel, note));
  ATREST_TRY(Await([&] { return *has_arrived; }));
  return Close(id);
}

Status StanSession::Drain(const std::function<bool()>& expects_more) {
  for (;;) {
    // While messages are expected, a short lull is no reason for a barrier.
    ATREST_ASSIGN(bool has_arrived, Receive(expects_more() ? kLull : Duration(0)));
    if (has_arrived) continue;
    const uint64_t before = deliveries_;
    const Status barrier = Barrier();
    if (barrier.code() == Code::kInvalid) {
      // The server takes no further channel or message, so only time can tell.
      for (has_arrived = true; has_arrived && deliveries_ == before;) {
        ATREST_ASSIGN(has_arrived, Receive(std::min(answer_max_ / kGraceShare, kGraceMax)));
      }
    } else {
      ATREST_TRY(barrier);
    }
    if (deliveries_ == before) return {};
  }
}

Status StanSession::Disconnect() {
  Bytes request;
  AppendText(request, 1, kClientId);
  return Request(subjects_.close, request).status();
}

}  // namespace atrest::rehearse
