#include "harness/drivers/client/connection.h"

#include <nats/nats.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "reference/base/assign.h"

namespace atrest::client {
namespace {

// `rejected` is the code for failures that a retry cannot fix.
Code CodeOf(natsStatus status, Code rejected) {
  switch (status) {
    case NATS_NO_RESPONDERS:
      return Code::kNotFound;
    case NATS_INVALID_ARG:
    case NATS_ADDRESS_MISSING:
    case NATS_NOT_PERMITTED:
    case NATS_CONNECTION_AUTH_FAILED:
    case NATS_SECURE_CONNECTION_WANTED:
    case NATS_SECURE_CONNECTION_REQUIRED:
    case NATS_SSL_ERROR:
      return rejected;
    default:
      return Code::kIo;
  }
}

Status Failure(natsStatus status, Code rejected = Code::kInvalid) {
  if (status == NATS_OK) return Status();
  return Status(CodeOf(status, rejected), natsStatus_GetText(status));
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

class LibraryAnswers : public Answers {
 public:
  explicit LibraryAnswers(Code rejected) : rejected_(rejected) {}

  // Subscribes to subject() followed by `suffix`.
  Status Listen(natsConnection* connection, const std::string& suffix = "") {
    natsInbox* inbox = nullptr;
    ATREST_TRY(Failure(natsInbox_Create(&inbox), rejected_));
    const Inbox owned(inbox);
    subject_ = inbox;
    natsSubscription* opened = nullptr;
    ATREST_TRY(Failure(
        natsConnection_SubscribeSync(&opened, connection, (subject_ + suffix).c_str()), rejected_));
    subscription_.reset(opened);
    return Failure(natsSubscription_SetPendingLimits(opened, -1, -1), rejected_);
  }

  const std::string& subject() const override { return subject_; }

  Result<std::optional<Received>> Next(Duration max) override {
    natsMsg* came = nullptr;
    const natsStatus status = natsSubscription_NextMsg(&came, subscription_.get(), max.count());
    if (status == NATS_TIMEOUT) return std::optional<Received>();
    ATREST_TRY(Failure(status, rejected_));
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
  const Code rejected_;
  std::string subject_;
  Subscription subscription_;
};

std::vector<std::string> Split(const std::string& urls) {
  std::vector<std::string> parts;
  for (size_t at = 0; at <= urls.size();) {
    const size_t end = std::min(urls.find(',', at), urls.size());
    parts.push_back(urls.substr(at, end - at));
    at = end + 1;
  }
  return parts;
}

Status SetTls(const ServerAddress& address, natsOptions* options) {
  const bool is_secure = address.url.find("tls://") != std::string::npos ||
                         !address.trusted.empty() || !address.certificate.empty();
  if (!is_secure) return Status();
  ATREST_TRY(Failure(natsOptions_SetSecure(options, true)));
  if (!address.trusted.empty()) {
    ATREST_TRY(Failure(natsOptions_LoadCATrustedCertificates(options, address.trusted.c_str()))
                   .WithPrefix(address.trusted + ": "));
  }
  if (address.certificate.empty()) return Status();
  return Failure(natsOptions_LoadCertificatesChain(options, address.certificate.c_str(),
                                                   address.private_key.c_str()))
      .WithPrefix(address.certificate + ": ");
}

class LibraryConnection : public Connection {
 public:
  LibraryConnection(Duration answer_max, Code rejected)
      : answer_max_(answer_max), rejected_(rejected) {}
  ~LibraryConnection() override { natsConnection_Destroy(connection_); }
  LibraryConnection(const LibraryConnection&) = delete;
  LibraryConnection& operator=(const LibraryConnection&) = delete;

  Status Connect(const ServerAddress& address, const std::string& name, const Login& login) {
    natsOptions* made = nullptr;
    ATREST_TRY(StatusOf(natsOptions_Create(&made)));
    const Options options(made);
    const std::vector<std::string> urls = Split(address.url);
    std::vector<const char*> servers;
    servers.reserve(urls.size());
    for (const std::string& url : urls) servers.push_back(url.c_str());
    ATREST_TRY(
        StatusOf(natsOptions_SetServers(made, servers.data(), static_cast<int>(servers.size()))));
    ATREST_TRY(SetTls(address, made));
    if (!address.credentials.empty()) {
      ATREST_TRY(StatusOf(
          natsOptions_SetUserCredentialsFromFiles(made, address.credentials.c_str(), nullptr)));
    }
    if (!login.user.empty())
      natsOptions_SetUserInfo(made, login.user.c_str(), login.password.c_str());
    if (!name.empty()) natsOptions_SetName(made, name.c_str());
    natsOptions_SetTimeout(made, answer_max_.count());
    // After a break, the caller must find out what the server has received before it sends more.
    natsOptions_SetAllowReconnect(made, false);
    natsOptions_SetFailRequestsOnDisconnect(made, true);
    natsOptions_SetIgnoreDiscoveredServers(made, true);
    return StatusOf(natsConnection_Connect(&connection_, made));
  }

  bool IsClosed() const override { return natsConnection_IsClosed(connection_); }

  uint64_t payload_max() const override {
    return static_cast<uint64_t>(natsConnection_GetMaxPayload(connection_));
  }

  Result<std::string> Ask(const std::string& subject, const std::string& payload,
                          std::span<const Header> headers) override {
    ATREST_ASSIGN(const Message request, MakeMessage(subject, "", headers, AsBytes(payload)));
    natsMsg* came = nullptr;
    ATREST_TRY(StatusOf(
        natsConnection_RequestMsg(&came, connection_, request.get(), answer_max_.count())));
    const Message answer(came);
    return PayloadOf(came);
  }

  // The reply subject of each request ends with the index of the request.
  Result<std::vector<std::string>> AskAll(const std::string& subject,
                                          const std::vector<std::string>& payloads) override {
    LibraryAnswers inbox(rejected_);
    ATREST_TRY(inbox.Listen(connection_, ".*"));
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
    auto answers = std::make_unique<LibraryAnswers>(rejected_);
    ATREST_TRY(answers->Listen(connection_, suffix));
    return std::unique_ptr<Answers>(std::move(answers));
  }

  Status Send(const std::string& subject, const std::string& reply_to,
              std::span<const Header> headers, ByteView payload) override {
    ATREST_ASSIGN(const Message message, MakeMessage(subject, reply_to, headers, payload));
    return StatusOf(natsConnection_PublishMsg(connection_, message.get()));
  }

  Status Flush() override {
    return StatusOf(natsConnection_FlushTimeout(connection_, answer_max_.count()));
  }

 private:
  Status StatusOf(natsStatus status) const { return Failure(status, rejected_); }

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

  const Duration answer_max_;
  const Code rejected_;
  natsConnection* connection_ = nullptr;
};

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

std::string ServerAddress::Shown() const {
  std::string shown;
  for (const std::string& one : Split(url)) {
    const size_t scheme = one.find("://");
    const size_t begin = scheme == std::string::npos ? 0 : scheme + 3;
    const size_t user = one.rfind('@');
    if (!shown.empty()) shown += ',';
    shown += one.substr(0, begin) + one.substr(user == std::string::npos ? begin : user + 1);
  }
  return shown;
}

Result<std::unique_ptr<Connection>> Connection::Open(const ServerAddress& address,
                                                     const std::string& client_name,
                                                     Duration answer_max) {
  auto connection = std::make_unique<LibraryConnection>(answer_max, Code::kInvalid);
  ATREST_TRY(connection->Connect(address, client_name, {}));
  return std::unique_ptr<Connection>(std::move(connection));
}

Result<std::unique_ptr<Connection>> Connection::OpenLocal(uint16_t port, Duration answer_max,
                                                          const Login& login) {
  ServerAddress address;
  address.url = "nats://127.0.0.1:" + std::to_string(port);
  auto connection = std::make_unique<LibraryConnection>(answer_max, Code::kIo);
  ATREST_TRY(connection->Connect(address, "", login));
  return std::unique_ptr<Connection>(std::move(connection));
}

void Pause(Duration duration) { nats_Sleep(duration.count()); }

}  // namespace atrest::client
