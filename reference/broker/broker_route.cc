#include <algorithm>
#include <set>
#include <utility>

#include "reference/base/check.h"
#include "reference/base/go_quote.h"
#include "reference/broker/broker_impl.h"
#include "reference/broker/own_clients.h"
#include "reference/wire/nats_subject.h"
#include "reference/wire/nats_writer.h"

namespace atrest::broker {
namespace {

constexpr char kInvalidSubject[] = "nats: invalid subject";
constexpr char kMaximumPayload[] = "nats: maximum payload exceeded";
constexpr char kConnectionClosed[] = "nats: connection closed";

// Where the acks of one subscription come in. They have a connection of their own.
bool IsAckInbox(std::string_view subject) {
  return subject.starts_with("_INBOX.") && !subject.ends_with('*');
}

}  // namespace

Status BrokerImpl::Publish(std::string_view subject, std::string_view reply, ByteView payload) {
  if (subject.empty() || !FitsInALine(subject) || !FitsInALine(reply)) {
    return Status(Code::kInvalid, kInvalidSubject);
  }
  if (payload.size() > options_.max_payload_bytes) return Status(Code::kInvalid, kMaximumPayload);
  ++counters_.in_messages;
  counters_.in_bytes += payload.size();
  std::string storage;
  wire::NatsMessageView message;
  message.subject = Mapped(subject, storage);
  if (local_user_.permissions && !local_user_.permissions->MayPublish(message.subject)) {
    return DenyLocal("Publish", message.subject);
  }
  message.reply = reply;
  message.body = payload;
  if (!Route(nullptr, message) && !reply.empty()) NoResponders(nullptr, reply);
  retired_.clear();
  return Status();
}

Status BrokerImpl::DenyLocal(const std::string& action, std::string_view subject) {
  const std::string who = local_user_.nkey.empty() ? "User " + GoQuote(local_user_.name)
                                                   : "Nkey " + GoQuote(local_user_.nkey);
  logger_.Log(LogLevel::kError, action + " Violation - " + who + ", Subject " + GoQuote(subject));
  return Status(Code::kUnsupported,
                "nats: Permissions Violation for " + action + " to " + GoQuote(subject));
}

bool BrokerImpl::IsCongested(std::string_view subject) {
  if (congested_.empty()) return false;
  const Matches& matches = index_.Match(subject);
  const auto is_behind = [this](const Subscription* subscription) {
    return subscription->client != nullptr && congested_.contains(subscription->client->id);
  };
  return std::ranges::any_of(matches.plain, is_behind) ||
         std::ranges::any_of(matches.members, is_behind);
}

std::string_view BrokerImpl::Mapped(std::string_view subject, std::string& storage) {
  if (options_.mappings.empty()) return subject;
  auto mapped = options_.mappings.Map(subject, random_);
  if (!mapped) return subject;
  storage = *std::move(mapped);
  return storage;
}

Status BrokerImpl::Subscribe(uint64_t handle, const std::string& subject) {
  if (!FitsInALine(subject) || !wire::IsValidSubscription(subject)) {
    return Status(Code::kInvalid, kInvalidSubject);
  }
  if (const auto& permissions = local_user_.permissions) {
    if (!permissions->MaySubscribe(subject)) return DenyLocal("Subscription", subject);
    if (permissions->StartsFilter(subject)) local_is_filtered_ = true;
  }
  if (!FitsSubjectTokens(options_, subject)) {
    return Status(Code::kUnsupported, "nats: " + TooManyTokens(subject));
  }
  if (IsAckInbox(subject)) {
    if (!FitsSubscriptions(options_, ack_subscriptions_)) {
      return Status(Code::kInvalid, kConnectionClosed);
    }
    ++ack_subscriptions_;
  }
  auto subscription = std::make_unique<Subscription>();
  subscription->subject = subject;
  subscription->handle = handle;
  std::unique_ptr<Subscription>& slot = local_[handle];
  ATREST_CHECK(slot == nullptr);
  Insert(*subscription);
  slot = std::move(subscription);
  return Status();
}

void BrokerImpl::Unsubscribe(uint64_t handle) {
  const auto found = local_.find(handle);
  if (found == local_.end()) return;
  if (IsAckInbox(found->second->subject)) --ack_subscriptions_;
  TakeOut(*found->second);
  local_.erase(found);
}

bool BrokerImpl::DeliverLocal(LinkHandler& handler, size_t max_messages) {
  queue_is_full_ = false;
  return queue_.Deliver(handler, max_messages,
                        [this](uint64_t handle) { return local_.contains(handle); });
}

void BrokerImpl::Remove(Subscription& subscription) {
  Client& client = *subscription.client;
  if (options_.trace) {
    Log(LogLevel::kTrace, client, "<-> [DELSUB " + subscription.sid + "]");
  }
  TakeOut(subscription);
  subscription.closed = true;
  const auto found = client.subscriptions.find(subscription.sid);
  retired_.push_back(std::move(found->second));
  client.subscriptions.erase(found);
}

void BrokerImpl::Insert(Subscription& subscription) {
  index_.Insert(&subscription);
  if (routes_) routes_->Subscribed(subscription.subject, subscription.queue);
}

void BrokerImpl::TakeOut(Subscription& subscription) {
  index_.Remove(&subscription);
  if (routes_) routes_->Unsubscribed(subscription.subject, subscription.queue);
}

// It is never passed on to a route.
void BrokerImpl::OnRouted(const wire::NatsMessageView& message,
                          const std::vector<std::string>& queues) {
  ++counters_.in_messages;
  counters_.in_bytes += message.body.size();
  const Matches& matches = index_.Match(message.subject);
  for (Subscription* const subscription : matches.plain) Deliver(nullptr, *subscription, message);
  size_t begin = 0;
  for (const size_t end : matches.group_ends) {
    const std::string& queue = matches.members[begin]->queue;
    if (std::ranges::find(queues, queue) != queues.end()) {
      DeliverToGroup(nullptr, std::span(matches.members).subspan(begin, end - begin), message);
    }
    begin = end;
  }
}

bool BrokerImpl::Route(Client* from, const wire::NatsMessageView& message) {
  const Matches& matches = index_.Match(message.subject);
  if (matches.empty() && !routes_) return false;
  std::set<std::string_view> served;  // groups
  bool delivered = false;
  for (Subscription* const subscription : matches.plain) {
    delivered |= Deliver(from, *subscription, message);
  }
  size_t begin = 0;
  for (const size_t end : matches.group_ends) {
    const bool is_served =
        DeliverToGroup(from, std::span(matches.members).subspan(begin, end - begin), message);
    if (is_served && routes_) served.insert(matches.members[begin]->queue);
    delivered |= is_served;
    begin = end;
  }
  return (routes_ && routes_->Forward(message, served)) || delivered;
}

bool BrokerImpl::DeliverToGroup(const Client* from, std::span<Subscription* const> members,
                                const wire::NatsMessageView& message) {
  const size_t count = members.size();
  const size_t first = count > 1 ? random_.Below(count) : 0;
  for (size_t i = 0; i < count; ++i) {
    if (Deliver(from, *members[(first + i) % count], message)) return true;
  }
  return false;
}

bool BrokerImpl::Deliver(const Client* from, Subscription& subscription,
                         const wire::NatsMessageView& message) {
  if (subscription.closed) return false;
  Client* const client = subscription.client;
  if (client == nullptr) return DeliverToLocal(subscription, message);
  if (client == from && !from->options.echo) return false;
  if (const wire::Permissions* const permissions = client->permissions) {
    if (client->is_filtered && !permissions->MayReceive(message.subject)) return false;
    if (permissions->responses && !message.reply.empty()) {
      client->grants.Grant(message.reply, now_, *permissions->responses);
    }
  }
  ++subscription.delivered;
  DeliverToClient(subscription, message);
  if (subscription.delivered == subscription.max && !subscription.closed) {
    if (options_.debug) {
      Debug(*client, "Auto-unsubscribe limit of " + std::to_string(subscription.max) +
                         " reached for sid '" + subscription.sid + "'");
    }
    Remove(subscription);
  }
  return true;
}

void BrokerImpl::DeliverToClient(const Subscription& subscription,
                                 const wire::NatsMessageView& message) {
  Client& client = *subscription.client;
  const size_t begin = client.output.size();
  if (begin == 0) client.output.reserve(client.last_taken + client.last_taken / 8);
  wire::WriteMessage(message, subscription.sid, client.headers, client.output);
  ++counters_.out_messages;
  counters_.out_bytes +=
      message.body.size() - (message.has_header && !client.headers ? message.header_size : 0);
  MarkDirty(client);
  if (options_.trace) {
    const std::string_view text = AsText(client.output).substr(begin);
    TraceOut(client, text.substr(0, text.find("\r\n")));
  }
  if (IsFarBehind(client)) congested_.insert(client.id);
  CheckPending(client);
}

bool BrokerImpl::DeliverToLocal(const Subscription& subscription,
                                const wire::NatsMessageView& message) {
  if (local_is_filtered_ && !local_user_.permissions->MayReceive(message.subject)) return false;
  const ByteView payload = message.body.subspan(message.header_size);
  ++counters_.out_messages;
  counters_.out_bytes += payload.size();
  QueueLocal({subscription.handle, message.subject, message.reply, payload, false});
  return true;
}

void BrokerImpl::QueueLocal(const LinkMessage& message) {
  if (queue_.Push(message) || queue_is_full_) return;
  queue_is_full_ = true;
  logger_.Log(LogLevel::kError, "Messages for the streaming server are dropped: too many wait");
}

// The answer to a request that nobody got goes to a subscription of the requester alone.
void BrokerImpl::NoResponders(Client* to, std::string_view reply) {
  const Matches& matches = index_.Match(reply);
  for (const Subscription* const subscription : matches.plain) {
    if (subscription->client != to) continue;
    if (to == nullptr) return QueueLocal({subscription->handle, reply, "", {}, true});
    wire::WriteNoResponders(reply, subscription->sid, to->output);
    MarkDirty(*to);
    return CheckPending(*to);
  }
}

bool BrokerImpl::IsFarBehind(const Client& client) const {
  return client.output.size() + client.unwritten > options_.max_pending_bytes / 2;
}

void BrokerImpl::CheckPending(Client& client) {
  if (client.output.size() + client.unwritten <= options_.max_pending_bytes || client.closed)
    return;
  SlowConsumer(client, "MaxPending of " + std::to_string(options_.max_pending_bytes) + " Exceeded",
               "Slow Consumer (Pending Bytes)");
}

}  // namespace atrest::broker
