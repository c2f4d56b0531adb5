#include "harness/drivers/client/stan/client.h"

#include <nats/nats.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include "harness/drivers/client/callees.h"
#include "harness/drivers/client/delivery_tap.h"
#include "harness/drivers/client/library_route.h"
#include "harness/drivers/client/library_socket.h"

namespace atrest::driver {
namespace {

constexpr int64_t kNeverMs = 24 * 3600 * 1000;
// The library's own words, which stand in lists of known failures.
constexpr char kSilence[] = "publish ack timeout";
constexpr int kNoticeMs = 2'000;
constexpr std::chrono::milliseconds kHandshakeMin(2'000);  // This is the library's default.
// The library packs an acknowledgement by hand into 1,024 bytes, however many it has: the name, a
// sequence and what goes before them.
constexpr size_t kAckedNameMax = 1'024 - 16;
// It cuts the subject of a connect request, which ends with the cluster's id, to 255 bytes.
constexpr size_t kClusterIdMax = 255 - (sizeof "_STAN.discover." - 1);
constexpr int64_t kLookMs = 20;  // how often a connection is looked at while an answer is awaited

// TEXT without the place in the library's source that it may begin with: "(stan/pub.c:501): ".
std::string WithoutPlace(const std::string& text) {
  const size_t end = text.find("): ");
  return text.starts_with('(') && end != std::string::npos ? text.substr(end + 3) : text;
}

// The library's account of a failed call, made on this thread.
Status Failure(natsStatus status) {
  if (status == NATS_OK) return Status();
  natsStatus last = NATS_OK;
  const char* text = nats_GetLastError(&last);
  const bool told = last == status && text != nullptr && *text != '\0';
  // What a server refuses comes as the general error with the server's text.
  const Code trouble = status == NATS_TIMEOUT ? Code::kTimeout : Code::kIo;
  return Status(status == NATS_ERR ? Code::kInvalid : trouble,
                told ? WithoutPlace(text) : natsStatus_GetText(status));
}

// Whether the library takes all of NAME, which it ends at a zero byte.
Status CheckName(const std::string& name) {
  if (name.find('\0') == std::string::npos) return Status();
  return Status(Code::kIo, "the client library takes no name with a zero byte");
}

template <typename T, void (*kDestroy)(T*)>
struct Destroyer {
  void operator()(T* object) const { kDestroy(object); }
};
template <typename T, void (*kDestroy)(T*)>
using Owned = std::unique_ptr<T, Destroyer<T, kDestroy>>;

using NatsOptions = Owned<natsOptions, natsOptions_Destroy>;
using StanOptions = Owned<stanConnOptions, stanConnOptions_Destroy>;
using SubscriptionOptions = Owned<stanSubOptions, stanSubOptions_Destroy>;
using Message = Owned<stanMsg, stanMsg_Destroy>;

// Messages on their way from the library's thread to ours.
class Mailbox {
 public:
  explicit Mailbox(bool keeps) : keeps_(keeps) {}

  void Put(Message message) {
    const std::lock_guard lock(mutex_);
    ++count_;
    new_.push_back({stanMsg_GetSequence(message.get()),
                    std::string(stanMsg_GetData(message.get()),
                                static_cast<size_t>(stanMsg_GetDataLength(message.get()))),
                    "", stanMsg_IsRedelivered(message.get())});
    if (keeps_) kept_[new_.back().sequence] = std::move(message);
  }
  std::vector<verdict::Delivery> Take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(new_, {});
  }
  uint64_t count() const {
    const std::lock_guard lock(mutex_);
    return count_;
  }
  // The message to be acked by hand, null if there is none.
  Message TakeKept(uint64_t sequence) {
    const std::lock_guard lock(mutex_);
    const auto found = kept_.find(sequence);
    if (found == kept_.end()) return nullptr;
    Message message = std::move(found->second);
    kept_.erase(found);
    return message;
  }

 private:
  const bool keeps_;
  mutable std::mutex mutex_;
  std::vector<verdict::Delivery> new_;
  std::map<uint64_t, Message> kept_;
  uint64_t count_ = 0;
};

extern "C" {
static void TakeMessage(stanConnection*, stanSubscription*, const char*, stanMsg* taken,
                        void* number) {
  Message message(taken);
  if (const auto mailbox = client::Callees<Mailbox>::Find(number)) mailbox->Put(std::move(message));
}
}

// Counts the echoes that came back.
class Echoes {
 public:
  void Came() {
    const std::lock_guard lock(mutex_);
    ++count_;
    changed_.notify_all();
  }
  bool WaitFor(uint64_t count, std::chrono::milliseconds limit) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, limit, [&] { return count_ >= count; });
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  uint64_t count_ = 0;
};

// The answer to one publish.
class Answer {
 public:
  void Came(const char* error) {
    const std::lock_guard lock(mutex_);
    error_ = error == nullptr ? "" : error;
    came_.notify_all();
  }
  // The error, "" for none; nullopt if nothing came within LIMIT.
  std::optional<std::string> WaitFor(std::chrono::milliseconds limit) {
    std::unique_lock lock(mutex_);
    came_.wait_for(lock, limit, [&] { return error_.has_value(); });
    return error_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable came_;
  std::optional<std::string> error_;
};

extern "C" {
static void EchoCame(natsConnection*, natsSubscription*, natsMsg* message, void* number) {
  natsMsg_Destroy(message);
  if (const auto echoes = client::Callees<Echoes>::Find(number)) echoes->Came();
}
static void HearMessage(natsConnection*, natsSubscription*, natsMsg* message, void* number) {
  if (const auto tap = client::Callees<DeliveryTap>::Find(number)) {
    tap->Hear(natsMsg_GetSubject(message),
              {natsMsg_GetData(message), static_cast<size_t>(natsMsg_GetDataLength(message))});
  }
  natsMsg_Destroy(message);
}
static void AckCame(const char*, const char* error, void* number) {
  if (const auto answer = client::Callees<Answer>::Find(number)) answer->Came(error);
}
}

// The library's STAN client reconnects for ever; none of ours shall. By this handler and not by an
// option: with a plain delay, version 3.4 sleeps through a close that comes just before.
extern "C" {
static int64_t NeverAgain(natsConnection*, int, void*) { return kNeverMs; }
}

class LibraryClient : public StanClient {
 public:
  ~LibraryClient() override { Vanish(); }

  Status Connect(const Address& address, const std::string& client_id) {
    ATREST_TRY(CheckName(address.cluster_id));
    ATREST_TRY(CheckName(client_id));
    if (address.cluster_id.size() > kClusterIdMax) {
      return Status(Code::kIo, "the client library takes no cluster id of more than " +
                                   std::to_string(kClusterIdMax) + " bytes");
    }
    answer_ms_ = address.answer_max.count();
    natsInbox* inbox = nullptr;
    ATREST_TRY(Failure(natsInbox_Create(&inbox)));
    inboxes_ = inbox;
    natsInbox_Destroy(inbox);
    natsOptions* nats_options = nullptr;
    stanConnOptions* stan_options = nullptr;
    natsOptions_Create(&nats_options);
    const NatsOptions nats(nats_options);
    stanConnOptions_Create(&stan_options);
    const StanOptions stan(stan_options);
    ATREST_TRY(route_.Open(address.server, address.answer_max, nats.get()));
    natsOptions_UseGlobalMessageDelivery(nats.get(), true);
    natsOptions_SetCustomInboxPrefix(nats.get(), inboxes_.c_str());
    natsOptions_SetFailRequestsOnDisconnect(nats.get(), true);
    const auto handshake_max = std::max(address.answer_max, kHandshakeMin);
    natsOptions_SetTimeout(nats.get(), handshake_max.count());
    natsOptions_SetWriteDeadline(nats.get(), answer_ms_);
    natsOptions_SetCustomReconnectDelay(nats.get(), NeverAgain, nullptr);
    stanConnOptions_SetNATSOptions(stan.get(), nats.get());
    stanConnOptions_SetURL(stan.get(), route_.url().c_str());
    stanConnOptions_SetConnectionWait(stan.get(), answer_ms_);
    stanConnOptions_SetPubAckWait(stan.get(), kNeverMs);
    const natsStatus connected =
        client::ConnectWithin(route_.port(), {handshake_max, address.answer_max}, [&] {
          return stanConnection_Connect(&connection_, address.cluster_id.c_str(), client_id.c_str(),
                                        stan.get());
        });
    const Status failure = Failure(connected);
    ATREST_TRY(route_.Diagnose(connected));
    ATREST_TRY(failure);
    ATREST_TRY(Failure(stanConnection_GetNATSConnection(connection_, &nats_)));
    ATREST_TRY(Listen(echoes_, inboxes_ + "-echo", EchoCame, &echo_subscription_));
    return Listen(tap_, inboxes_ + ".>", HearMessage, &tap_subscription_);
  }

  // Not by the library's own blocking call, which waits for a server that is gone.
  Status Publish(const std::string& channel, const std::string& payload) override {
    ATREST_TRY(BeginPublish(channel, payload));
    const std::shared_ptr<Answer> answer = std::move(unanswered_.back());
    unanswered_.pop_back();
    for (int64_t waited = 0; waited < answer_ms_; waited += kLookMs) {
      if (auto status = AnswerOf(*answer, kLookMs)) return *std::move(status);
    }
    return Status(Code::kTimeout, kSilence);
  }

  Status BeginPublish(const std::string& channel, const std::string& payload) override {
    ATREST_TRY(CheckName(channel));
    const auto answer = std::make_shared<Answer>();
    ATREST_TRY(Failure(stanConnection_PublishAsync(connection_, channel.c_str(), payload.data(),
                                                   static_cast<int>(payload.size()), AckCame,
                                                   client::Callees<Answer>::NumberOf(answer))));
    unanswered_.push_back(answer);
    return Status();
  }

  std::optional<Status> TakeAnswer() override {
    if (unanswered_.empty()) return std::nullopt;
    std::optional<Status> status = AnswerOf(*unanswered_.front(), 0);
    if (status) unanswered_.pop_front();
    return status;
  }

  Status Subscribe(const scenario::Subscribe& subscribe) override {
    ATREST_TRY(CheckName(subscribe.channel));
    auto mailbox = std::make_shared<Mailbox>(subscribe.manual_acks);
    const auto made_options = OptionsOf(subscribe);
    if (!made_options.ok()) return made_options.status();
    const SubscriptionOptions& options = made_options.value();
    void* const number = client::Callees<Mailbox>::NumberOf(mailbox);
    stanSubscription* made = nullptr;
    ATREST_TRY(Failure(subscribe.queue.empty()
                           ? stanConnection_Subscribe(&made, connection_, subscribe.channel.c_str(),
                                                      TakeMessage, number, options.get())
                           : stanConnection_QueueSubscribe(
                                 &made, connection_, subscribe.channel.c_str(),
                                 subscribe.queue.c_str(), TakeMessage, number, options.get())));
    subscriptions_[subscribe.name] = {made, subscribe.channel, std::move(mailbox)};
    return Status();
  }

  bool Has(const std::string& subscription) const override {
    return subscriptions_.contains(subscription);
  }
  std::vector<verdict::Delivery> Take(const std::string& subscription) override {
    Open& open = subscriptions_.at(subscription);
    auto deliveries = open.mailbox->Take();
    for (verdict::Delivery& delivery : deliveries) delivery.subject = open.channel;
    tap_->NameSubjects(open.inbox, deliveries);
    return deliveries;
  }
  uint64_t Count(const std::string& subscription) const override {
    return subscriptions_.at(subscription).mailbox->count();
  }
  Status Ack(const std::string& subscription, uint64_t sequence) override {
    const Open& open = subscriptions_.at(subscription);
    if (open.channel.size() > kAckedNameMax) {
      return Status(Code::kIo,
                    "the client library cannot acknowledge in a channel whose name has "
                    "more than " +
                        std::to_string(kAckedNameMax) + " bytes");
    }
    const Message message = open.mailbox->TakeKept(sequence);
    if (message == nullptr) return Status(Code::kNotFound, "no such message to be acked");
    return Failure(stanSubscription_AckMsg(open.handle, message.get()));
  }
  Status Close(const std::string& subscription) override {
    return End(subscription, stanSubscription_Close);
  }
  Status Unsubscribe(const std::string& subscription) override {
    return End(subscription, stanSubscription_Unsubscribe);
  }

  Status Echo() override {
    ATREST_TRY(Failure(natsConnection_PublishString(nats_, (inboxes_ + "-echo").c_str(), "")));
    ATREST_TRY(Failure(natsConnection_FlushTimeout(nats_, answer_ms_)));
    if (echoes_->WaitFor(++echoes_sent_, std::chrono::milliseconds(answer_ms_))) return Status();
    return Status(Code::kTimeout, "the server does not deliver in time");
  }

  Status Disconnect() override {
    const Status closed = Failure(stanConnection_Close(connection_));
    Release();
    return closed;
  }
  void Vanish() override {
    if (connection_ == nullptr) return;
    // The library offers no end without a close request.
    if (client::CutConnection(nats_, route_.port())) {
      // Until it has noticed, it would send a close request and wait for the answer.
      for (int i = 0; i < kNoticeMs && natsConnection_Status(nats_) == NATS_CONN_STATUS_CONNECTED;
           ++i) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
      }
    }
    Release();
  }

 private:
  struct Open {
    stanSubscription* handle;
    std::string channel;
    std::shared_ptr<Mailbox> mailbox;
    std::string inbox = {};  // as the tap knows it
  };

  // An error is the server's word, unless the library has closed the connection; of its own limit
  // it has none that could come first.
  std::optional<Status> AnswerOf(Answer& answer, int64_t wait_ms) {
    const std::string closed = natsStatus_GetText(NATS_CONNECTION_CLOSED);
    const bool is_lost = natsConnection_Status(nats_) != NATS_CONN_STATUS_CONNECTED;
    const auto error = answer.WaitFor(std::chrono::milliseconds(wait_ms));
    if (error && *error != closed)
      return error->empty() ? Status() : Status(Code::kInvalid, WithoutPlace(*error));
    if (error || is_lost) return Status(Code::kIo, closed);
    return std::nullopt;
  }

  static Status SetStart(const scenario::Subscribe& subscribe, stanSubOptions* options) {
    using From = scenario::Subscribe::From;
    switch (subscribe.from) {
      case From::kNew:
        return Status();
      case From::kFirst:
        return Failure(stanSubOptions_DeliverAllAvailable(options));
      case From::kLast:
        return Failure(stanSubOptions_StartWithLastReceived(options));
      case From::kSequence:
        return Failure(stanSubOptions_StartAtSequence(options, subscribe.sequence));
      case From::kTimeDelta:
        return Failure(stanSubOptions_StartAtTimeDelta(options, subscribe.time_delta_ms));
    }
    return Status();
  }

  static Result<SubscriptionOptions> OptionsOf(const scenario::Subscribe& subscribe) {
    stanSubOptions* made = nullptr;
    stanSubOptions_Create(&made);
    SubscriptionOptions options(made);
    ATREST_TRY(SetStart(subscribe, made));
    if (!subscribe.durable.empty())
      ATREST_TRY(Failure(stanSubOptions_SetDurableName(made, subscribe.durable.c_str())));
    ATREST_TRY(Failure(stanSubOptions_SetAckWait(made, subscribe.ack_wait_s * 1000)));
    ATREST_TRY(
        Failure(stanSubOptions_SetMaxInflight(made, static_cast<int>(subscribe.max_in_flight))));
    ATREST_TRY(Failure(stanSubOptions_SetManualAckMode(made, subscribe.manual_acks)));
    return options;
  }

  // Subscribes to SUBJECT for LISTENER, for as long as that lives.
  template <typename Listener>
  Status Listen(const std::shared_ptr<Listener>& listener, const std::string& subject,
                natsMsgHandler handler, natsSubscription** made) {
    return Failure(natsConnection_Subscribe(made, nats_, subject.c_str(), handler,
                                            client::Callees<Listener>::NumberOf(listener)));
  }

  Status End(const std::string& subscription, natsStatus (*end)(stanSubscription*)) {
    stanSubscription* const handle = subscriptions_.at(subscription).handle;
    const Status ended = Failure(end(handle));
    stanSubscription_Destroy(handle);
    tap_->Forget(subscriptions_.at(subscription).inbox);
    subscriptions_.erase(subscription);
    return ended;
  }

  void Release() {
    stanConnection_Close(connection_);  // so that what follows asks the server for nothing
    for (auto& [name, open] : subscriptions_) stanSubscription_Destroy(open.handle);
    subscriptions_.clear();
    natsSubscription_Destroy(echo_subscription_);
    natsSubscription_Destroy(tap_subscription_);
    if (nats_ != nullptr) stanConnection_ReleaseNATSConnection(connection_);
    stanConnection_Destroy(connection_);
    echo_subscription_ = nullptr;
    tap_subscription_ = nullptr;
    nats_ = nullptr;
    connection_ = nullptr;
    route_.Close();
  }

  client::LibraryRoute route_;
  int64_t answer_ms_ = 0;
  stanConnection* connection_ = nullptr;
  natsConnection* nats_ = nullptr;  // of connection_
  std::map<std::string, Open> subscriptions_;
  std::string inboxes_;  // what all inboxes of this client begin with
  natsSubscription* tap_subscription_ = nullptr;
  std::shared_ptr<DeliveryTap> tap_ = std::make_shared<DeliveryTap>();
  natsSubscription* echo_subscription_ = nullptr;
  std::shared_ptr<Echoes> echoes_ = std::make_shared<Echoes>();
  uint64_t echoes_sent_ = 0;
  std::deque<std::shared_ptr<Answer>> unanswered_;
};

}  // namespace

Result<std::unique_ptr<StanClient>> StanClient::Connect(const Address& address,
                                                        const std::string& client_id) {
  auto client = std::make_unique<LibraryClient>();
  ATREST_TRY(client->Connect(address, client_id));
  return std::unique_ptr<StanClient>(std::move(client));
}

}  // namespace atrest::driver
