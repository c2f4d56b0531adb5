#include "harness/drivers/client/connection.h"

#include <nats/nats.h>

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <mutex>
#include <utility>

#include "harness/drivers/client/access.h"
#include "harness/drivers/client/library_route.h"
#include "harness/drivers/client/library_socket.h"
#include "harness/drivers/client/login_check.h"
#include "harness/drivers/client/server_url.h"
#include "reference/base/assign.h"

namespace atrest::client {
namespace {

// Only on a connection to the user's server can the input be wrong, or a login be refused.
Code CodeOf(natsStatus status, bool is_users) {
  switch (status) {
    case NATS_NO_RESPONDERS:
      return Code::kNotFound;
    case NATS_TIMEOUT:
      return Code::kTimeout;
    case NATS_INVALID_ARG:
      return is_users ? Code::kInvalid : Code::kIo;
    case NATS_NOT_PERMITTED:
    case NATS_CONNECTION_AUTH_FAILED:
      return is_users ? Code::kRefused : Code::kIo;
    default:
      return Code::kIo;
  }
}

Status Failure(natsStatus status, bool is_users = false) {
  if (status == NATS_OK) return Status();
  return Status(CodeOf(status, is_users), natsStatus_GetText(status));
}

// Returns the permission that the server has denied on `connection`, or else Failure(status).
Status FailureOn(natsConnection* connection, natsStatus status, bool is_users) {
  const char* text = nullptr;
  const bool is_denied = status != NATS_OK && is_users && connection != nullptr &&
                         natsConnection_GetLastError(connection, &text) == NATS_NOT_PERMITTED;
  if (!is_denied || text == nullptr) return Failure(status, is_users);
  return Status(Code::kRefused, std::string("the server denied a permission (") + text + ")");
}

template <typename T, void (*kDestroy)(T*)>
struct Destroyer {
  void operator()(T* object) const { kDestroy(object); }
};
template <typename T, void (*kDestroy)(T*)>
using Owned = std::unique_ptr<T, Destroyer<T, kDestroy>>;

using Options = Owned<natsOptions, natsOptions_Destroy>;
using Message = Owned<natsMsg, natsMsg_Destroy>;
using Inbox = Owned<natsInbox, natsInbox_Destroy>;
using Subscription = Owned<natsSubscription, natsSubscription_Destroy>;

std::string TextOrNone(const char* text) { return text == nullptr ? "" : text; }

std::string PayloadOf(natsMsg* message) {
  return {natsMsg_GetData(message), static_cast<size_t>(natsMsg_GetDataLength(message))};
}

std::map<std::string, std::string> HeadersOf(natsMsg* message) {
  using Texts = std::unique_ptr<const char*, decltype(&std::free)>;
  std::map<std::string, std::string> headers;
  const char** names = nullptr;
  int name_count = 0;
  if (natsMsgHeader_Keys(message, &names, &name_count) != NATS_OK) return headers;
  const Texts owned_names(names, std::free);
  for (int i = 0; i < name_count; ++i) {
    const char** values = nullptr;
    int value_count = 0;
    if (natsMsgHeader_Values(message, names[i], &values, &value_count) != NATS_OK) continue;
    const Texts owned_values(values, std::free);
    std::string& joined = headers[names[i]];
    for (int j = 0; j < value_count; ++j) joined += (j == 0 ? "" : ", ") + TextOrNone(values[j]);
  }
  return headers;
}

// Before release 3.6.1, the thread that reads a connection crashes if a subscription is destroyed
// while it handles a message for it. That thread handles one message at a time, so an ended
// subscription is kept until a later message has arrived or the connection is closed.
class EndedSubscriptions {
 public:
  void Add(natsConnection* connection, Subscription subscription) {
    natsSubscription_Unsubscribe(subscription.get());
    const std::lock_guard lock(mutex_);
    const uint64_t arrived = MessagesArrivedOn(connection);
    if (arrived > arrived_) kept_.clear();
    arrived_ = std::max(arrived_, arrived);
    kept_.push_back(std::move(subscription));
  }

 private:
  // Returns 0 if the library has no memory for the answer.
  static uint64_t MessagesArrivedOn(natsConnection* connection) {
    natsStatistics* made = nullptr;
    natsStatistics_Create(&made);
    const Owned<natsStatistics, natsStatistics_Destroy> statistics(made);
    uint64_t arrived = 0;
    if (natsConnection_GetStats(connection, made) == NATS_OK)
      natsStatistics_GetCounts(made, &arrived, nullptr, nullptr, nullptr, nullptr);
    return arrived;
  }

  std::mutex mutex_;
  std::vector<Subscription> kept_;
  uint64_t arrived_ = 0;  // When the last of them ended.
};

class LibraryAnswers : public Answers {
 public:
  LibraryAnswers(bool is_users, EndedSubscriptions& ended) : is_users_(is_users), ended_(ended) {}
  ~LibraryAnswers() override {
    if (subscription_) ended_.Add(connection_, std::move(subscription_));
  }
  LibraryAnswers(const LibraryAnswers&) = delete;
  LibraryAnswers& operator=(const LibraryAnswers&) = delete;

  // Subscribes to subject() followed by `suffix`.
  Status Listen(natsConnection* connection, const std::string& prefix, const std::string& suffix) {
    connection_ = connection;
    natsInbox* inbox = nullptr;
    ATREST_TRY(Failure(natsInbox_Create(&inbox), is_users_));
    const Inbox owned(inbox);
    subject_ = inbox;
    if (!prefix.empty()) subject_.replace(0, subject_.find('.'), prefix);
    natsSubscription* opened = nullptr;
    const natsStatus status =
        natsConnection_SubscribeSync(&opened, connection, (subject_ + suffix).c_str());
    ATREST_TRY(FailureOn(connection, status, is_users_));
    subscription_.reset(opened);
    return Failure(natsSubscription_SetPendingLimits(opened, -1, -1), is_users_);
  }

  const std::string& subject() const override { return subject_; }

  Result<std::optional<Received>> Next(Duration max) override {
    natsMsg* came = nullptr;
    const natsStatus status = natsSubscription_NextMsg(&came, subscription_.get(), max.count());
    if (status == NATS_TIMEOUT) return std::optional<Received>();
    ATREST_TRY(FailureOn(connection_, status, is_users_));
    const Message message(came);
    Received received;
    received.subject = TextOrNone(natsMsg_GetSubject(came));
    received.reply = TextOrNone(natsMsg_GetReply(came));
    const char* text = nullptr;
    if (natsMsgHeader_Get(came, "Status", &text) == NATS_OK) received.status = TextOrNone(text);
    received.payload = PayloadOf(came);
    received.headers = HeadersOf(came);
    return std::optional<Received>(std::move(received));
  }

 private:
  const bool is_users_;
  EndedSubscriptions& ended_;
  natsConnection* connection_ = nullptr;
  std::string subject_;
  Subscription subscription_;
};

class LibraryConnection : public Connection {
 public:
  LibraryConnection(ServerAddress address, Duration answer_max, bool is_users)
      : address_(std::move(address)), answer_max_(answer_max), is_users_(is_users) {}
  ~LibraryConnection() override { natsConnection_Destroy(connection_); }
  LibraryConnection(const LibraryConnection&) = delete;
  LibraryConnection& operator=(const LibraryConnection&) = delete;

  Status Connect(const Endpoint& server, const std::string& client_name, const Login& login) {
    natsOptions* made = nullptr;
    ATREST_TRY(StatusOf(natsOptions_Create(&made)));
    const Options options(made);
    if (const std::string& prefix = address_.inbox_prefix; !prefix.empty()) {
      ATREST_TRY(StatusOf(natsOptions_SetCustomInboxPrefix(made, prefix.c_str()))
                     .WithPrefix("inbox_prefix: "));
    }
    ATREST_TRY(route_.Open(server, answer_max_, made));
    ATREST_TRY(StatusOf(natsOptions_SetURL(made, route_.url().c_str())));
    if (!login.user.empty())
      natsOptions_SetUserInfo(made, login.user.c_str(), login.password.c_str());
    if (!client_name.empty()) natsOptions_SetName(made, client_name.c_str());
    natsOptions_SetTimeout(made, answer_max_.count());
    // After a break, the caller must find out what the server has received before it sends more.
    natsOptions_SetAllowReconnect(made, false);
    natsOptions_SetFailRequestsOnDisconnect(made, true);
    natsOptions_SetIgnoreDiscoveredServers(made, true);
    const auto connect = [&] { return natsConnection_Connect(&connection_, made); };
    natsStatus connected = ConnectWithin(route_.port(), {answer_max_}, connect);
    if (connected == NATS_OK && !LimitStalledWrites(connection_, route_.port(), answer_max_)) {
      // The library's own limit on a whole write is the second best, and needs a new connection.
      natsConnection_Destroy(std::exchange(connection_, nullptr));
      natsOptions_SetWriteDeadline(made, answer_max_.count());
      ATREST_TRY(route_.Open(server, answer_max_, made));
      ATREST_TRY(StatusOf(natsOptions_SetURL(made, route_.url().c_str())));
      connected = ConnectWithin(route_.port(), {answer_max_}, connect);
    }
    if (login.user.empty()) ATREST_TRY(route_.Diagnose(connected));
    return StatusOf(connected);
  }

  const std::string& domain() const override { return address_.domain; }
  bool IsClosed() const override { return natsConnection_IsClosed(connection_); }

  uint64_t payload_max() const override {
    return static_cast<uint64_t>(natsConnection_GetMaxPayload(connection_));
  }

  Result<std::string> Ask(const std::string& subject, const std::string& payload,
                          std::span<const Header> headers) override {
    ATREST_ASSIGN(const Message request, MakeMessage(subject, "", headers, AsBytes(payload)));
    natsMsg* came = nullptr;
    ATREST_TRY(StatusOfWrite([&] {
      return natsConnection_RequestMsg(&came, connection_, request.get(), answer_max_.count());
    }));
    const Message answer(came);
    return PayloadOf(came);
  }

  // The reply subject of each request ends with the index of the request.
  Result<std::vector<std::string>> AskAll(const std::string& subject,
                                          const std::vector<std::string>& payloads) override {
    LibraryAnswers inbox(is_users_, ended_);
    ATREST_TRY(inbox.Listen(connection_, address_.inbox_prefix, ".*"));
    const std::string prefix = inbox.subject() + ".";
    for (size_t i = 0; i < payloads.size(); ++i)
      ATREST_TRY(Send(subject, prefix + std::to_string(i), {}, AsBytes(payloads[i])));
    std::vector<std::string> answers(payloads.size());
    for (size_t left = payloads.size(); left > 0; --left) {
      ATREST_ASSIGN(Received answer, inbox.Require(answer_max_));
      if (!answer.subject.starts_with(prefix)) continue;
      const size_t index = std::strtoull(answer.subject.c_str() + prefix.size(), nullptr, 10);
      if (index < answers.size()) answers[index] = std::move(answer.payload);
    }
    return answers;
  }

  Result<std::unique_ptr<Answers>> Listen(const std::string& suffix) override {
    auto answers = std::make_unique<LibraryAnswers>(is_users_, ended_);
    ATREST_TRY(answers->Listen(connection_, address_.inbox_prefix, suffix));
    return std::unique_ptr<Answers>(std::move(answers));
  }

  Status Send(const std::string& subject, const std::string& reply_to,
              std::span<const Header> headers, ByteView payload) override {
    ATREST_ASSIGN(const Message message, MakeMessage(subject, reply_to, headers, payload));
    return StatusOfWrite([&] { return natsConnection_PublishMsg(connection_, message.get()); });
  }

  Status Flush() override {
    return StatusOf(natsConnection_FlushTimeout(connection_, answer_max_.count()));
  }

 private:
  Status StatusOf(natsStatus status) const { return FailureOn(connection_, status, is_users_); }

  // The library reports the end of a stalled write like any other broken connection.
  Status StatusOfWrite(const std::function<natsStatus()>& write) const {
    const auto until = std::chrono::steady_clock::now() + answer_max_;
    const natsStatus status = write();
    const bool has_stalled = status == NATS_IO_ERROR && std::chrono::steady_clock::now() >= until;
    return StatusOf(has_stalled ? NATS_TIMEOUT : status);
  }

  Result<Message> MakeMessage(const std::string& subject, const std::string& reply_to,
                              std::span<const Header> headers, ByteView payload) const {
    natsMsg* made = nullptr;
    ATREST_TRY(StatusOf(natsMsg_Create(&made, subject.c_str(),
                                       reply_to.empty() ? nullptr : reply_to.c_str(),
                                       AsText(payload).data(), static_cast<int>(payload.size()))));
    Message message(made);
    for (const Header& header : headers) {
      ATREST_TRY(StatusOf(natsMsgHeader_Set(made, header.name, header.value.c_str())));
    }
    return message;
  }

  const ServerAddress address_;
  const Duration answer_max_;
  const bool is_users_;
  LibraryRoute route_;
  EndedSubscriptions ended_;
  natsConnection* connection_ = nullptr;
};

Result<Endpoint> EndpointOf(const ServerAddress& address, const ServerUrl& url) {
  if (url.scheme == "ws://" || url.scheme == "wss://") {
    return Status(Code::kInvalid, "atrest does not support " + url.scheme +
                                      " URLs; name the server's port for NATS clients");
  }
  const std::optional<uint16_t> port = url.port_number();
  if (!port) return Status(Code::kInvalid, "the port must be a number below 65536");
  ATREST_ASSIGN(const Access access, Access::ForUsersServer(address, url));
  return Endpoint{*port, access.host, std::make_shared<Access>(access)};
}

Result<std::unique_ptr<Connection>> OpenOne(ServerAddress address, ServerUrl url,
                                            const std::string& client_name, Duration answer_max) {
  std::unique_ptr<LibraryConnection> connection;
  Endpoint server;
  const auto connect = [&]() -> Status {
    ATREST_ASSIGN(server, EndpointOf(address, url));
    connection = std::make_unique<LibraryConnection>(address, answer_max, /*is_users=*/true);
    return connection->Connect(server, client_name, {});
  };
  Status status = connect();
  // A server that expects the TLS handshake first stays silent, and then closes the connection.
  if (status.is_io_error() && server.access && !address.is_tls_first &&
      ExpectsHandshakeFirst(server)) {
    address.is_tls_first = true;
    status = connect();
  }
  // A password may contain text that merely looks percent-encoded.
  if (status.code() == Code::kRefused && url.UndoDecoding()) status = connect();
  // To callers, kNotFound means that nobody listens on a subject.
  if (status.code() == Code::kNotFound) return Status(Code::kIo, status.message());
  ATREST_TRY(status);
  return std::unique_ptr<Connection>(std::move(connection));
}

}  // namespace

Status NoAnswerInTime() { return Failure(NATS_TIMEOUT); }

Status CheckResponders(const Received& answer) {
  return answer.status == "503" && answer.payload.empty() ? Failure(NATS_NO_RESPONDERS) : Status();
}

Result<Received> Answers::Require(Duration max) {
  ATREST_ASSIGN(std::optional<Received> received, Next(max));
  if (!received) return NoAnswerInTime();
  ATREST_TRY(CheckResponders(*received));
  return *std::move(received);
}

bool ServerAddress::is_secure() const {
  return is_tls_first || !trusted.empty() || !certificate.empty() ||
         std::ranges::any_of(ParseServerUrls(url),
                             [](const ServerUrl& one) { return one.scheme == "tls://"; });
}

std::string ServerAddress::Shown() const {
  std::string shown;
  for (const ServerUrl& one : ParseServerUrls(url))
    shown += (shown.empty() ? "" : ",") + one.scheme + one.endpoint;
  return shown;
}

Result<std::unique_ptr<Connection>> Connection::Open(const ServerAddress& address,
                                                     const std::string& client_name,
                                                     Duration answer_max) {
  Status status(Code::kInvalid, "the URL is empty");
  bool is_refused = false;  // A refusal says more than a server that is down.
  bool is_login_refused = false;
  for (const ServerUrl& url : ParseServerUrls(address.url)) {
    // A URL without a login would put the data into the account for anonymous clients.
    if (is_login_refused && url.written_login.empty()) continue;
    auto opened = OpenOne(address, url, client_name, answer_max);
    if (opened.ok()) return opened;
    if (!is_refused) status = opened.status();
    is_refused = !status.is_io_error();
    if (!opened.status().is_io_error() && !url.written_login.empty()) is_login_refused = true;
  }
  return status;
}

Result<std::unique_ptr<Connection>> Connection::OpenLocal(const Endpoint& server,
                                                          Duration answer_max, const Login& login) {
  auto connection =
      std::make_unique<LibraryConnection>(ServerAddress(), answer_max, /*is_users=*/false);
  ATREST_TRY(connection->Connect(server, "", login));
  return std::unique_ptr<Connection>(std::move(connection));
}

void Pause(Duration duration) { nats_Sleep(duration.count()); }

}  // namespace atrest::client
