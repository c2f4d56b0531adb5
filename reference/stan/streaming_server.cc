#include "reference/stan/streaming_server.h"

#include <utility>

#include "reference/base/go_quote.h"
#include "reference/stan/partition.h"
#include "reference/stan/server_parts.h"
#include "reference/stan/view_of.h"

namespace atrest::stan {
namespace {

constexpr int64_t kDetectionTimeoutNs = 250 * kMillisecondNs;

}  // namespace

struct StreamingServer::Parts : ServerParts {
  using ServerParts::ServerParts;

  Status Start();
  void Detect();
  void OnDetected(const Reply& reply);
  void Fail(Status why);
  void BecomeReady();
  void BeforeRequest() override { publisher.Flush(); }
  void Flush();
  void EndIfFatal();
  bool IsRunning() const { return phase == Phase::kStarting || phase == Phase::kReady; }

  Phase phase = Phase::kStarting;
  Status failure;
  Partition partition{context, clients, [this](const Incoming& held) { OnRequest(held); }};
};

Status StreamingServer::Parts::Start() {
  ATREST_TRY(requests.Open());
  ATREST_TRY(recovery.Run());
  StartStoreTicks();
  if (options.partition.empty()) {
    Detect();
  } else {
    context.partition = &partition;
    BecomeReady();  // Partitions share their cluster ID.
  }
  return failure;
}

// A connection request, as a client would send it: if it is answered at all, another server is
// there.
void StreamingServer::Parts::Detect() {
  wire::StanConnectRequest request;
  request.client_id = context.info.cluster_id;
  request.heartbeat_inbox = context.NewInbox();
  Bytes encoded;
  wire::EncodeStan(request, encoded);
  requests.Send(context.info.discovery, encoded, kDetectionTimeoutNs,
                [this](const Reply& reply) { OnDetected(reply); });
}

void StreamingServer::Parts::OnDetected(const Reply& reply) {
  if (reply.kind == Reply::Kind::kError) {
    return Fail(reply.error.WithPrefix("request error detecting another server instance: "));
  }
  if (reply.kind != Reply::Kind::kAnswer) {
    context.Debug("Did not detect another server instance");
    return BecomeReady();
  }
  const auto response = wire::DecodeStan<wire::StanConnectResponse>(reply.payload);
  if (!response.ok()) {
    return Fail(
        response.status().WithPrefix("unmarshall error while detecting another server instance: "));
  }
  // The client that the question made is closed again; whether it is makes no difference.
  Bytes encoded;
  wire::EncodeStan(wire::StanCloseRequest{.client_id = context.info.cluster_id}, encoded);
  requests.Send(
      response.value().close_requests, encoded, kDetectionTimeoutNs, [this](const Reply&) {
        Fail(Status(Code::kInvalid, "discovered another streaming server with cluster ID " +
                                        GoQuote(context.info.cluster_id)));
      });
}

void StreamingServer::Parts::Fail(Status why) {
  phase = Phase::kFailed;
  failure = std::move(why);
}

void StreamingServer::Parts::BecomeReady() {
  const Status subscribed = SubscribeSubjects();
  if (!subscribed.ok()) return Fail(subscribed);
  LogSubjects();
  for (const SubscriptionPtr& subscription : recovery.subscriptions()) {
    subscription->initialized = true;
  }
  for (const auto& [id, client] : clients.all()) connections.StartHeartbeats(id);
  phase = Phase::kReady;
  context.After(0, [this] {
    const SubscriptionList recovered = recovery.subscriptions();
    recovery.Clear();
    redelivery.OnStart(recovered);
  });
}

void StreamingServer::Parts::Flush() {
  publisher.Flush();
  subscribing.SendStarted();
  delivery.Continue();
}

void StreamingServer::Parts::EndIfFatal() {
  if (!context.fatal.ok() && IsRunning()) Fail(context.fatal);
}

StreamingServer::StreamingServer(const StreamingOptions& options, store::Store& store, Bus& bus,
                                 Logger& log,
                                 const std::function<void(std::span<uint8_t>)>& entropy)
    : parts_(std::make_unique<Parts>(options, store, bus, log, entropy)) {
  std::string& id = parts_->options.server_id;
  if (id.empty()) id = parts_->context.nuid.Next();
}

StreamingServer::~StreamingServer() = default;

Status StreamingServer::Start(int64_t now_ns) {
  parts_->context.now_ns = now_ns;
  Status started = parts_->Start();
  if (!started.ok()) parts_->Fail(started);
  return started;
}

StreamingServer::Phase StreamingServer::phase() const { return parts_->phase; }
const Status& StreamingServer::failure() const { return parts_->failure; }

void StreamingServer::OnMessage(int64_t now_ns, const Incoming& incoming) {
  Parts& parts = *parts_;
  if (!parts.IsRunning()) return;
  parts.context.now_ns = now_ns;
  if (incoming.handle == parts.requests.handle()) {
    parts.requests.OnMessage(incoming);
  } else if (!parts.OnRequest(incoming)) {
    parts.subscribing.OnAck(incoming);
  }
  if (parts.context.partition != nullptr) parts.partition.ReleaseRegistered();
  parts.EndIfFatal();
}

void StreamingServer::Flush(int64_t now_ns) {
  if (parts_->phase != Phase::kReady) return;
  parts_->context.now_ns = now_ns;
  parts_->Flush();
  parts_->EndIfFatal();
}

bool StreamingServer::HasQueued() const {
  return parts_->phase == Phase::kReady &&
         (parts_->publisher.HasQueued() || parts_->subscribing.HasStarted() ||
          parts_->delivery.HasMore());
}

void StreamingServer::Tick(int64_t now_ns) {
  if (!parts_->IsRunning()) return;
  parts_->context.now_ns = now_ns;
  parts_->context.timers.RunDue(now_ns);
  parts_->partition.ReleaseRegistered();
  parts_->EndIfFatal();
}

std::optional<int64_t> StreamingServer::NextDeadlineNs() const {
  if (!parts_->IsRunning()) return std::nullopt;
  return parts_->context.timers.Next();
}

Status StreamingServer::Stop(int64_t now_ns) {
  if (parts_->phase == Phase::kReady) {
    parts_->context.now_ns = now_ns;
    parts_->publisher.Flush();
  }
  parts_->phase = Phase::kStopped;
  // What the store owns of a channel ends here.
  parts_->recovery.Clear();
  parts_->channels.Clear();
  return parts_->context.store.Close();
}

const store::ServerInfo& StreamingServer::info() const { return parts_->context.info; }
Traffic StreamingServer::traffic() const { return parts_->context.traffic; }
Totals StreamingServer::totals() const { return parts_->Count(); }

std::vector<std::string> StreamingServer::ClientIds() const { return parts_->ClientIds(); }
std::vector<std::string> StreamingServer::ChannelNames() const { return parts_->ChannelNames(); }
std::optional<ClientView> StreamingServer::FindClient(const std::string& id) const {
  return parts_->phase == Phase::kStopped ? std::nullopt : parts_->FindClient(id);
}
std::optional<ChannelView> StreamingServer::FindChannel(const std::string& name) const {
  return parts_->FindChannel(name);
}

}  // namespace atrest::stan
