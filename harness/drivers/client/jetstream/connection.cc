#include "harness/drivers/client/jetstream/connection.h"

#include <nats/nats.h>

#include <cstdlib>
#include <utility>

namespace atrest::driver {
namespace {

Status Failure(natsStatus status) {
  if (status == NATS_OK) return Status();
  return Status(status == NATS_NO_RESPONDERS ? Code::kNotFound : Code::kIo,
                natsStatus_GetText(status));
}

template <typename T, void (*kDestroy)(T*)>
struct Destroyer {
  void operator()(T* object) const { kDestroy(object); }
};
template <typename T, void (*kDestroy)(T*)>
using Owned = std::unique_ptr<T, Destroyer<T, kDestroy>>;

using Options = Owned<natsOptions, natsOptions_Destroy>;
using Answer = Owned<natsMsg, natsMsg_Destroy>;
using Inbox = Owned<natsInbox, natsInbox_Destroy>;
using Subscription = Owned<natsSubscription, natsSubscription_Destroy>;

std::string PayloadOf(natsMsg* message) {
  return {natsMsg_GetData(message), static_cast<size_t>(natsMsg_GetDataLength(message))};
}

std::string TextOrNone(const char* text) { return text == nullptr ? "" : text; }

class LibraryConnection : public JetstreamConnection {
 public:
  explicit LibraryConnection(Duration answer_max) : answer_ms_(answer_max.count()) {}
  ~LibraryConnection() override { natsConnection_Destroy(connection_); }
  LibraryConnection(const LibraryConnection&) = delete;
  LibraryConnection& operator=(const LibraryConnection&) = delete;

  Status Connect(uint16_t port, const Login& login) {
    natsOptions* made = nullptr;
    ATREST_TRY(Failure(natsOptions_Create(&made)));
    const Options options(made);
    const std::string url = "nats://127.0.0.1:" + std::to_string(port);
    ATREST_TRY(Failure(natsOptions_SetURL(options.get(), url.c_str())));
    if (!login.user.empty())
      natsOptions_SetUserInfo(options.get(), login.user.c_str(), login.password.c_str());
    natsOptions_SetTimeout(options.get(), answer_ms_);
    natsOptions_SetAllowReconnect(options.get(), false);
    natsOptions_SetFailRequestsOnDisconnect(options.get(), true);
    natsOptions_SetIgnoreDiscoveredServers(options.get(), true);
    return Failure(natsConnection_Connect(&connection_, options.get()));
  }

  bool IsClosed() const override { return natsConnection_IsClosed(connection_); }

  Result<std::string> Ask(const std::string& subject, const std::string& payload) override {
    natsMsg* came = nullptr;
    ATREST_TRY(Failure(natsConnection_Request(&came, connection_, subject.c_str(), payload.data(),
                                              static_cast<int>(payload.size()), answer_ms_)));
    const Answer answer(came);
    return PayloadOf(answer.get());
  }

  // Each answer comes to an inbox of its own below a common one.
  Result<std::vector<std::string>> AskAll(const std::string& subject,
                                          const std::vector<std::string>& payloads) override {
    natsInbox* made = nullptr;
    ATREST_TRY(Failure(natsInbox_Create(&made)));
    const Inbox inbox(made);
    const std::string prefix = std::string(inbox.get()) + ".";
    natsSubscription* opened = nullptr;
    ATREST_TRY(Failure(natsConnection_SubscribeSync(&opened, connection_, (prefix + "*").c_str())));
    const Subscription subscription(opened);
    natsSubscription_SetPendingLimits(subscription.get(), -1, -1);
    for (size_t i = 0; i < payloads.size(); ++i) {
      ATREST_TRY(Failure(natsConnection_PublishRequest(
          connection_, subject.c_str(), (prefix + std::to_string(i)).c_str(), payloads[i].data(),
          static_cast<int>(payloads[i].size()))));
    }
    std::vector<std::string> answers(payloads.size());
    for (size_t left = payloads.size(); left > 0; --left) {
      natsMsg* came = nullptr;
      ATREST_TRY(Failure(natsSubscription_NextMsg(&came, subscription.get(), answer_ms_)));
      const Answer answer(came);
      if (natsMsg_IsNoResponders(came)) return Failure(NATS_NO_RESPONDERS);
      const char* number = natsMsg_GetSubject(came) + prefix.size();
      const size_t at = std::strtoull(number, nullptr, 10);
      if (at < answers.size()) answers[at] = PayloadOf(came);
    }
    return answers;
  }

  Result<std::vector<Message>> AskForMessages(const std::string& subject,
                                              const std::string& payload, size_t max) override {
    natsInbox* made = nullptr;
    ATREST_TRY(Failure(natsInbox_Create(&made)));
    const Inbox inbox(made);
    natsSubscription* opened = nullptr;
    ATREST_TRY(Failure(natsConnection_SubscribeSync(&opened, connection_, inbox.get())));
    const Subscription subscription(opened);
    ATREST_TRY(
        Failure(natsConnection_PublishRequest(connection_, subject.c_str(), inbox.get(),
                                              payload.data(), static_cast<int>(payload.size()))));
    std::vector<Message> messages;
    while (messages.size() < max) {
      natsMsg* came = nullptr;
      ATREST_TRY(Failure(natsSubscription_NextMsg(&came, subscription.get(), answer_ms_)));
      const Answer answer(came);
      if (natsMsg_IsNoResponders(came)) return Failure(NATS_NO_RESPONDERS);
      const char* status = nullptr;
      if (natsMsgHeader_Get(came, "Status", &status) == NATS_OK) break;
      messages.push_back({TextOrNone(natsMsg_GetSubject(came)), TextOrNone(natsMsg_GetReply(came)),
                          PayloadOf(came)});
    }
    return messages;
  }

 private:
  const int64_t answer_ms_;
  natsConnection* connection_ = nullptr;
};

}  // namespace

Result<std::unique_ptr<JetstreamConnection>> JetstreamConnection::Open(uint16_t port,
                                                                       Duration answer_max,
                                                                       const Login& login) {
  auto connection = std::make_unique<LibraryConnection>(answer_max);
  ATREST_TRY(connection->Connect(port, login));
  return std::unique_ptr<JetstreamConnection>(std::move(connection));
}

}  // namespace atrest::driver
