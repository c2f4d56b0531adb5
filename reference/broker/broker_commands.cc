#include <algorithm>
#include <utility>

#include "reference/base/go_quote.h"
#include "reference/broker/broker_impl.h"
#include "reference/broker/own_clients.h"
#include "reference/wire/nats_subject.h"
#include "reference/wire/nats_writer.h"

namespace atrest::broker {
namespace {

constexpr char kAuthenticationError[] = "authentication error";
constexpr int64_t kProtocolMax = 1;
constexpr int64_t kSubscriptionsErrorIntervalNs = 2'000'000'000;
constexpr std::string_view kRoutedPrefix = "_GR_.";
constexpr std::string_view kServicePrefix = "_R_.";
constexpr std::string_view kStreamAckPrefix = "$JS.ACK.";
constexpr std::string_view kSystemQueue = "_sys_";

// Longer than the prefix that it begins with.
bool IsBehind(std::string_view prefix, std::string_view subject) {
  return subject.size() > prefix.size() && subject.starts_with(prefix);
}

bool IsReservedReply(std::string_view reply) {
  return reply.starts_with(kServicePrefix) || IsBehind(kStreamAckPrefix, reply) ||
         IsBehind(kRoutedPrefix, reply);
}

// The verb whose arguments could not be read.
std::string_view VerbOf(std::string_view log_text) {
  const std::pair<std::string_view, std::string_view> verbs[] = {
      {"processPub ", "PUB"},
      {"processHeaderPub ", "HPUB"},
      {"processSub ", "SUB"},
      {"processUnsub ", "UNSUB"},
  };
  for (const auto& [begin, verb] : verbs) {
    if (log_text.starts_with(begin)) return verb;
  }
  return "";
}

// CONNECT with the value of the first thing that looks like a password taken out.
std::string WithoutPassword(const std::string& json) {
  const size_t name = json.find("pass");
  if (name == std::string::npos) return json;
  size_t begin = json.find_first_of(":=", name);
  if (begin == std::string::npos) return json;
  begin = std::min(json.find_first_not_of(" \t\r\n", begin + 1), json.size());
  if (begin < json.size() && json[begin] == '"') ++begin;
  const size_t end = std::min(json.find_first_of("\",\r\n}", begin), json.size());
  return json.substr(0, begin) + "[REDACTED]" + json.substr(end);
}

std::string UserText(const ConnectOptions& options) {
  if (!options.nkey.empty()) return "Nkey " + GoQuote(options.nkey);
  return "User " + GoQuote(options.user.empty() ? "N/A" : options.user);
}

// This uses up one response if SUBJECT is allowed only as a reply.
bool PermitsPublish(Client& client, std::string_view subject, int64_t now_ns) {
  const wire::Permissions& permissions = *client.permissions;
  return permissions.MayPublish(subject) ||
         (permissions.responses && client.grants.Use(subject, now_ns, *permissions.responses));
}

// Arguments of a control line, with one blank between them.
std::string Join(std::initializer_list<std::string_view> words) {
  std::string line;
  for (const std::string_view word : words) {
    if (word.empty()) continue;
    if (!line.empty()) line += ' ';
    line += word;
  }
  return line;
}

}  // namespace

void BrokerImpl::OnParserError(Client& client, const wire::NatsError& error) {
  std::string text = error.log_text;
  if (error.log_args) {
    TraceIn(client, VerbOf(text), *error.log_args);
    text += ": " + GoQuote(*error.log_args);
  }
  const auto log = [&] { Log(LogLevel::kError, client, text); };
  const auto send = [&] {
    if (!error.err_text.empty()) SendErr(client, error.err_text);
  };
  if (error.err_text == wire::kAuthorizationViolation) return RefuseAuthorization(client);
  if (error.err_text == wire::kMaximumPayloadViolation) {
    log();
    send();
    return Close(client, "Maximum Message Payload Exceeded");
  }
  send();
  if (error.err_text == wire::kMaximumControlLineExceeded) {
    Close(client, "Maximum Control Line Exceeded");
    return log();
  }
  log();
  const bool is_client_error = text.starts_with("Client Error ");
  Close(client, is_client_error ? "Parse Error" : "Protocol Violation");
}

void BrokerImpl::SendOk(Client& client) {
  if (!client.options.verbose) return;
  TraceOut(client, "OK");
  wire::WriteOk(client.output);
  MarkDirty(client);
  CheckPending(client);
}

bool BrokerImpl::LogIn(Client& client) {
  const auto accepted = Authenticate(options_, client.evidence, client.options);
  if (!accepted) return false;
  const wire::User* const user = *accepted;
  client.permissions = user != nullptr && user->permissions ? &*user->permissions : nullptr;
  client.grants = {};
  return true;
}

void BrokerImpl::RefuseAuthorization(Client& client) {
  std::string text = kAuthenticationError;
  if (HasNkeyUsers(options_)) {
    text += " - Nkey " + GoQuote(client.options.nkey);
  } else if (!options_.users.empty()) {
    text += " - User " + GoQuote(client.options.user);
  }
  Log(LogLevel::kError, client, text);
  SendErr(client, wire::kAuthorizationViolation);
  Close(client, "Authentication Failure");
}

void BrokerImpl::RefuseConnect(Client& client, const char* text, std::string_view reason) {
  SendErr(client, text);
  Close(client, reason);
  Log(LogLevel::kError, client, text);
}

void BrokerImpl::Handle(Client& client, const wire::NatsConnect& connect) {
  if (options_.trace) TraceIn(client, "CONNECT", WithoutPassword(connect.json));
  SetTimer(client, Client::kAuth, std::nullopt);
  client.has_rtt = true;
  if (options_.ping_interval_ns > 0) {
    constexpr int64_t kFirstPingNs = 2'000'000'000;
    const int64_t first = std::min(options_.ping_interval_ns, kFirstPingNs);
    const auto spread = static_cast<uint64_t>(std::max<int64_t>(first / 5, 1));
    SetTimer(client, Client::kPing, now_ + first + static_cast<int64_t>(random_.Below(spread)));
  }
  const Status merged = MergeConnect(connect.json, client.options);
  if (!merged.ok()) {
    Log(LogLevel::kError, client, merged.message());
    return Close(client, "Protocol Violation");
  }
  client.headers = client.options.headers;
  client.parser.set_headers(client.headers);
  if (!LogIn(client) || client.options.new_account || !client.options.account.empty()) {
    return RefuseAuthorization(client);
  }
  client.parser.set_connect_required(false);
  if (client.options.protocol < 0 || client.options.protocol > kProtocolMax) {
    return RefuseConnect(client, wire::kInvalidClientProtocol, "Bad Client Protocol Version");
  }
  if (client.options.no_responders && !client.headers) {
    return RefuseConnect(client, wire::kNoRespondersRequiresHeaders,
                         "No Responders Requires Headers");
  }
  SendOk(client);
}

void BrokerImpl::Handle(Client& client, const wire::NatsPing&) {
  TraceIn(client, "PING", "");
  client.last_input_ns = now_;
  TraceOut(client, "PONG");
  wire::WritePong(client.output);
  MarkDirty(client);
  CheckPending(client);
}

void BrokerImpl::Handle(Client& client, const wire::NatsPong&) {
  TraceIn(client, "PONG", "");
  client.pings_out = 0;
  client.has_rtt = true;
}

void BrokerImpl::TracePayload(const Client& client, ByteView payload) {
  const std::string_view body = AsText(payload);
  const size_t max = options_.max_traced_bytes;
  const bool is_cut = max > 0 && body.size() > max;
  // The real server counts the bytes of the quoted text.
  const std::string text =
      is_cut ? "\"" + GoQuote(body.substr(0, max)).substr(1, max) + "...\"" : GoQuote(body);
  Log(LogLevel::kTrace, client, "<<- MSG_PAYLOAD: [" + text + "]");
}

bool BrokerImpl::MayPublish(Client& client, std::string_view subject, std::string_view reply) {
  const auto who = [&] { return "Publish Violation - " + UserText(client.options); };
  if (IsBehind(kRoutedPrefix, subject) ||
      (client.permissions != nullptr && !PermitsPublish(client, subject, now_))) {
    SendErr(client, "Permissions Violation for Publish to " + GoQuote(subject));
    Log(LogLevel::kError, client, who() + ", Subject " + GoQuote(subject));
    return false;
  }
  if (IsReservedReply(reply)) {
    SendErr(client, "Permissions Violation for Publish with Reply of " + GoQuote(reply));
    Log(LogLevel::kError, client, who() + ", Reply " + GoQuote(reply));
    return false;
  }
  return true;
}

void BrokerImpl::Handle(Client& client, const wire::NatsMessageView& publish) {
  if (options_.trace) {
    TraceIn(client, publish.has_header ? "HPUB" : "PUB",
            Join({publish.subject, publish.reply, publish.header_size_text, publish.size_text}));
  }
  client.active = true;
  if (client.options.pedantic && !wire::IsLiteralSubject(publish.subject)) {
    SendErr(client, wire::kInvalidPublishSubject);
  }
  std::string storage;
  const std::string_view subject = Mapped(publish.subject, storage);
  if (options_.trace && subject != publish.subject) {
    TraceIn(client, "MAPPING", std::string(publish.subject) + " -> " + storage);
  }
  if (options_.trace) TracePayload(client, publish.body);
  ++counters_.in_messages;
  counters_.in_bytes += publish.body.size();
  const bool may_be_denied =
      subject.starts_with('_') || !publish.reply.empty() || client.permissions != nullptr;
  if (may_be_denied && !MayPublish(client, subject, publish.reply)) return;
  SendOk(client);
  wire::NatsMessageView message = publish;
  message.subject = subject;
  // An empty header is none.
  message.has_header = message.header_size > 0;
  const bool delivered = Route(&client, message);
  if (!delivered && !publish.reply.empty() && client.options.no_responders) {
    NoResponders(&client, publish.reply);
  }
}

bool BrokerImpl::MaySubscribe(Client& client, const wire::NatsSubscribe& subscribe) {
  if (subscribe.queue == kSystemQueue ||
      (client.permissions != nullptr &&
       !client.permissions->MaySubscribe(subscribe.subject, subscribe.queue))) {
    const auto queue = [&](const char* label) {
      return subscribe.queue.empty() ? "" : label + GoQuote(subscribe.queue);
    };
    SendErr(client, "Permissions Violation for Subscription to " + GoQuote(subscribe.subject) +
                        queue(" using queue "));
    Log(LogLevel::kError, client,
        "Subscription Violation - " + UserText(client.options) + ", Subject " +
            GoQuote(subscribe.subject) + queue(", Queue: ") + ", SID " + subscribe.sid);
    return false;
  }
  if (!FitsSubjectTokens(options_, subscribe.subject)) {
    SendErr(client, TooManyTokens(subscribe.subject));
    Log(LogLevel::kError, client,
        "Subscription Violation Too Many Tokens - " + UserText(client.options) + ", Subject " +
            GoQuote(subscribe.subject) + ", SID " + subscribe.sid);
    return false;
  }
  if (FitsSubscriptions(options_, static_cast<int64_t>(client.subscriptions.size()))) return true;
  if (!subscriptions_error_ns_ ||
      now_ - *subscriptions_error_ns_ >= kSubscriptionsErrorIntervalNs) {
    subscriptions_error_ns_ = now_;
    Log(LogLevel::kError, client, wire::kMaximumSubscriptionsExceeded);
  }
  SendErr(client, wire::kMaximumSubscriptionsExceeded);
  return false;
}

void BrokerImpl::Handle(Client& client, const wire::NatsSubscribe& subscribe) {
  if (options_.trace) {
    TraceIn(client, "SUB", Join({subscribe.subject, subscribe.queue, subscribe.sid}));
  }
  client.active = true;
  if (!MaySubscribe(client, subscribe)) return;
  if (client.subscriptions.find(subscribe.sid) == client.subscriptions.end()) {
    if (!wire::IsValidSubscription(subscribe.subject)) {
      return SendErr(client, wire::kInvalidSubject);
    }
    if (client.permissions != nullptr && client.permissions->StartsFilter(subscribe.subject)) {
      client.is_filtered = true;
    }
    auto subscription = std::make_unique<Subscription>();
    subscription->client = &client;
    subscription->subject = subscribe.subject;
    subscription->queue = subscribe.queue;
    subscription->sid = subscribe.sid;
    Insert(*subscription);
    client.subscriptions[subscribe.sid] = std::move(subscription);
  }
  SendOk(client);
}

void BrokerImpl::Handle(Client& client, const wire::NatsUnsubscribe& unsubscribe) {
  const auto found = client.subscriptions.find(unsubscribe.sid);
  if (options_.trace) {
    const std::string max = unsubscribe.max == 0 ? "" : std::to_string(unsubscribe.max);
    TraceIn(client, "UNSUB", Join({unsubscribe.sid, max}));
  }
  client.active = true;
  SendOk(client);
  if (client.closed || found == client.subscriptions.end()) return;
  Subscription& subscription = *found->second;
  if (unsubscribe.max > subscription.delivered) {
    subscription.max = unsubscribe.max;
  } else {
    Remove(subscription);
  }
}

}  // namespace atrest::broker
