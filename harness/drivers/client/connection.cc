#include "harness/drivers/client/connection.h"

#include <nats/nats.h>

#include <utility>
#include <vector>

namespace atrest::moving {
namespace {

Code CodeOf(natsStatus status) {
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
      return Code::kInvalid;
    default:
      return Code::kIo;
  }
}

Status Failure(natsStatus status) {
  return status == NATS_OK ? Status() : Status(CodeOf(status), natsStatus_GetText(status));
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

class LibraryAnswers : public Answers {
 public:
  Status Listen(natsConnection* connection) {
    natsInbox* inbox = nullptr;
    ATREST_TRY(Failure(natsInbox_Create(&inbox)));
    const Inbox owned(inbox);
    subject_ = inbox;
    natsSubscription* opened = nullptr;
    ATREST_TRY(Failure(natsConnection_SubscribeSync(&opened, connection, inbox)));
    subscription_.reset(opened);
    return Failure(natsSubscription_SetPendingLimits(opened, -1, -1));
  }

  const std::string& subject() const override { return subject_; }

  Result<std::optional<Received>> Next(Duration max) override {
    natsMsg* came = nullptr;
    const natsStatus status = natsSubscription_NextMsg(&came, subscription_.get(), max.count());
    if (status == NATS_TIMEOUT) return std::optional<Received>();
    ATREST_TRY(Failure(status));
    const Message message(came);
    Received received;
    received.reply = TextOrNone(natsMsg_GetReply(came));
    const char* text = nullptr;
    if (natsMsgHeader_Get(came, "Status", &text) == NATS_OK) received.status = TextOrNone(text);
    received.payload.assign(natsMsg_GetData(came),
                            static_cast<size_t>(natsMsg_GetDataLength(came)));
    return std::optional<Received>(std::move(received));
  }

 private:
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
  explicit LibraryConnection(Duration answer_max) : answer_ms_(answer_max.count()) {}
  ~LibraryConnection() override { natsConnection_Destroy(connection_); }
  LibraryConnection(const LibraryConnection&) = delete;
  LibraryConnection& operator=(const LibraryConnection&) = delete;

  Status Connect(const ServerAddress& address) {
    natsOptions* made = nullptr;
    ATREST_TRY(Failure(natsOptions_Create(&made)));
    const Options options(made);
    const std::vector<std::string> urls = Split(address.url);
    std::vector<const char*> servers;
    servers.reserve(urls.size());
    for (const std::string& url : urls) servers.push_back(url.c_str());
    ATREST_TRY(
        Failure(natsOptions_SetServers(made, servers.data(), static_cast<int>(servers.size()))));
    ATREST_TRY(SetTls(address, made));
    if (!address.credentials.empty()) {
      ATREST_TRY(Failure(
          natsOptions_SetUserCredentialsFromFiles(made, address.credentials.c_str(), nullptr)));
    }
    natsOptions_SetName(made, "atrest move");
    natsOptions_SetTimeout(made, answer_ms_);
    // Who sends has to ask first how far the stream has come.
    natsOptions_SetAllowReconnect(made, false);
    natsOptions_SetFailRequestsOnDisconnect(made, true);
    natsOptions_SetIgnoreDiscoveredServers(made, true);
    return Failure(natsConnection_Connect(&connection_, made));
  }

  uint64_t payload_max() const override {
    return static_cast<uint64_t>(natsConnection_GetMaxPayload(connection_));
  }

  Result<std::string> Ask(const std::string& subject, const std::string& payload) override {
    natsMsg* came = nullptr;
    ATREST_TRY(Failure(natsConnection_Request(&came, connection_, subject.c_str(), payload.data(),
                                              static_cast<int>(payload.size()), answer_ms_)));
    const Message answer(came);
    return std::string(natsMsg_GetData(came), static_cast<size_t>(natsMsg_GetDataLength(came)));
  }

  Result<std::unique_ptr<Answers>> Listen() override {
    auto answers = std::make_unique<LibraryAnswers>();
    ATREST_TRY(answers->Listen(connection_));
    return std::unique_ptr<Answers>(std::move(answers));
  }

  Status Send(const std::string& subject, const std::string& reply_to,
              std::span<const Header> headers, ByteView payload) override {
    natsMsg* made = nullptr;
    ATREST_TRY(Failure(natsMsg_Create(&made, subject.c_str(),
                                      reply_to.empty() ? nullptr : reply_to.c_str(),
                                      AsText(payload).data(), static_cast<int>(payload.size()))));
    const Message message(made);
    for (const Header& header : headers) {
      ATREST_TRY(Failure(natsMsgHeader_Set(made, header.name, header.value.c_str())));
    }
    return Failure(natsConnection_PublishMsg(connection_, made));
  }

  Status Flush() override { return Failure(natsConnection_FlushTimeout(connection_, answer_ms_)); }

 private:
  const int64_t answer_ms_;
  natsConnection* connection_ = nullptr;
};

}  // namespace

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
                                                     Duration answer_max) {
  auto connection = std::make_unique<LibraryConnection>(answer_max);
  ATREST_TRY(connection->Connect(address));
  return std::unique_ptr<Connection>(std::move(connection));
}

void Pause(Duration duration) { nats_Sleep(duration.count()); }

}  // namespace atrest::moving
