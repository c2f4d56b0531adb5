#include "harness/conformance/execute/targets/inproc/cluster_driver.h"

#include <algorithm>
#include <utility>

#include "harness/base/version.h"
#include "harness/conformance/execute/targets/inproc/settings.h"

namespace atrest::driver {
namespace {

constexpr char kName[] = "sim";
constexpr char kModel[] = " (a model of 0.25.6)";
constexpr char kNoAck[] = "stan: publish ack timeout";
constexpr char kPanic[] = "panic: ";
constexpr char kUnknownSettings[] = "nodes of the simulator know encryption and no other settings";

constexpr int64_t kLookNs = 10 * sim::kNsPerMs;
constexpr std::chrono::seconds kAnswerMax(30);
constexpr int64_t kQuietNs = 2 * sim::kNsPerSecond;  // then nothing more comes
constexpr int64_t kCloseNs = 500 * sim::kNsPerMs;
constexpr int64_t kSnapshotLookNs = sim::kNsPerSecond;
constexpr int kMaxInFlight = 1024;
constexpr int kAckWaitS = 30;

// Whether nodes know all that SETTINGS has.
bool AreKnown(const scenario::Settings& settings) {
  scenario::Settings known;
  known.encrypt = settings.encrypt;
  known.cipher = settings.cipher;
  known.key_variable = settings.key_variable;
  known.key_option = settings.key_option;
  known.cluster_sync = settings.cluster_sync;
  known.cluster_peers = settings.cluster_peers;
  return settings == known;
}

// As the options come to: the key option alone switches encryption on, the variable alone does not.
Result<cluster::NodeSettings> NodeSettingsOf(const scenario::Settings& settings,
                                             const std::map<std::string, std::string>& keys) {
  const auto key = [&](const std::optional<std::string>& name) {
    return name ? keys.at(*name) : std::string();
  };
  cluster::NodeSettings node;
  node.encrypts = settings.encrypt.value_or(false) || !key(settings.key_option).empty();
  node.cipher = settings.cipher.value_or("");
  node.sync = settings.cluster_sync.value_or(false);
  node.names_peers = settings.cluster_peers.value_or(true);
  if (settings.encrypt == false && settings.key_option)
    return Status(Code::kUnsupported, "the order of the two options decides what they mean");
  if (node.encrypts) node.key = key(settings.key_variable);
  if (node.encrypts && node.key.empty()) node.key = key(settings.key_option);
  return node;
}

verdict::Started StartedOf(const cluster::NodeHistory& node) {
  if (node.is_up) return {true, "", {}};
  std::string why = node.exit_text.value_or("");
  if (why.starts_with(kPanic)) why.erase(0, sizeof(kPanic) - 1);
  return {false, why, node.exit_code};
}

wire::StanStartPosition PositionOf(scenario::From from) {
  return static_cast<wire::StanStartPosition>(from);
}

}  // namespace

InprocClusterDriver::InprocClusterDriver(uint64_t seed)
    : ClusterDriver(std::chrono::seconds(10), std::chrono::minutes(1)),
      seed_(seed),
      network_(seed),
      nats_(queue_, network_),
      world_{queue_, network_, nats_, trace_, history_, {}, {}, {}, {}} {
  history_.cluster_id = kClusterOfNodes;
  world_.post = [this](sim::Site from, const raft::Message& message) { Post(from, message); };
  world_.on_end = [this](size_t node) {
    const cluster::NodeHistory& ended = history_.nodes[node];
    crashes_[node] = "node " + ended.id + ": exit " + std::to_string(ended.exit_code) + ", " +
                     ended.exit_text.value_or("");
  };
  world_.on_log = [this](size_t node, LogLevel level, const std::string& text) {
    const verdict::LogLine line{LevelTag(level), text};
    logs_[node].push_back(line);
    log_.push_back(line);
  };
  (void)InprocClusterDriver::Make({1, {}, {}});
}

InprocClusterDriver::~InprocClusterDriver() = default;

TargetInfo InprocClusterDriver::Info() const {
  return {kName,
          std::string(suite::kVersion) + kModel,
          {"nodes", "snapshots", "kill", "power", "client", "clock", "format:stan-file-1"},
          /*is_reference=*/true};
}

Result<verdict::Observation> InprocClusterDriver::Start(
    const scenario::Settings& settings, const std::map<std::string, std::string>& keys) {
  if (!AreKnown(settings)) return Seen(verdict::Unimplemented{kUnknownSettings});
  return ClusterDriver::Start(settings, keys);
}

Status InprocClusterDriver::Make(const scenario::Cluster& cluster) {
  nodes_.clear();
  history_.nodes.clear();
  history_.nodes.resize(cluster.nodes);
  logs_.resize(cluster.nodes);
  sim::NodeOptions options;
  for (size_t i = 0; i < cluster.nodes; ++i) options.members.push_back(NameOf(i));
  if (cluster.snapshot_entries) {
    options.raft.snapshot_threshold = *cluster.snapshot_entries;
    options.raft.snapshot_interval_ns = kSnapshotLookNs;
  }
  if (cluster.trailing_entries) options.raft.trailing_logs = *cluster.trailing_entries;
  Random seeds(seed_);
  for (size_t i = 0; i < cluster.nodes; ++i) {
    options.number = i;
    options.id = NameOf(i);
    options.seed = seeds.Next();
    nodes_.push_back(std::make_unique<sim::SimNode>(world_, options));
    files_.Add(NameOf(i), *history_.nodes[i].files);
  }
  return Status();
}

void InprocClusterDriver::Post(sim::Site from, const raft::Message& message) {
  const auto to = std::ranges::find(history_.nodes, message.to, &cluster::NodeHistory::id);
  if (to == history_.nodes.end()) return;
  const auto node = static_cast<size_t>(to - history_.nodes.begin());
  const auto arrivals = network_.SendDatagram(queue_.now_ns(), from, node);
  for (size_t i = 0; i < arrivals.count; ++i)
    queue_.At(arrivals.at_ns[i], [this, node, message] { nodes_[node]->Receive(message); });
}

// Time, and what nodes do in it

bool InprocClusterDriver::Await(Duration bound, const std::function<bool()>& done) {
  const int64_t end_ns = queue_.now_ns() + bound.count() * sim::kNsPerMs;
  while (!done()) {
    if (queue_.now_ns() >= end_ns) return false;
    queue_.RunUntil(std::min(queue_.now_ns() + kLookNs, end_ns));
  }
  return true;
}

Status InprocClusterDriver::Begin(const Numbers& nodes, const scenario::Settings& settings,
                                  const std::map<std::string, std::string>& keys) {
  const auto meant = NodeSettingsOf(settings, keys);
  if (!meant.ok()) return meant.status();
  for (const size_t node : nodes) nodes_[node]->Start(meant.value());
  return Status();
}

Status InprocClusterDriver::BeginAgain(size_t node) {
  const cluster::NodeSettings settings = nodes_[node]->settings();
  nodes_[node]->Start(settings);
  return Status();
}

Status InprocClusterDriver::End(size_t node, const scenario::Kill* kill) {
  if (kill == nullptr) {
    nodes_[node]->Stop();
  } else if (kill->power) {
    nodes_[node]->LosePower();
  } else {
    nodes_[node]->Kill();
  }
  return Status();
}

verdict::Outcome InprocClusterDriver::StartOf(size_t node) {
  const verdict::Started started = StartedOf(history_.nodes[node]);
  if (!started.ok) crashes_.erase(node);
  return started;
}

verdict::Observation InprocClusterDriver::SeenOf(size_t node, verdict::Outcome outcome) {
  if (crashes_.empty()) log_.clear();  // what was seen of single nodes is not seen again
  return {std::move(outcome), std::exchange(logs_[node], {})};
}

// Steps of clients

sim::SimClient& InprocClusterDriver::NewClient(const std::string& id) {
  sim::ClientOptions options;
  options.id = id;
  options.site = nodes_.size() + clients_.size();
  options.seed = seed_ + clients_.size();
  options.ack_permille = 1000;
  clients_.push_back(std::make_unique<sim::SimClient>(world_, options));
  clients_.back()->Start();
  return *clients_.back();
}

bool InprocClusterDriver::Connects(const sim::SimClient& client) {
  return Await(kAnswerMax, [&] { return client.is_connected(); });
}

// The cluster takes note of it: that is an entry, too.
void InprocClusterDriver::Leave(sim::SimClient& client) {
  client.Finish();
  queue_.RunUntil(queue_.now_ns() + kCloseNs);
}

bool InprocClusterDriver::IsAcked(sim::SimClient& client, const std::string& channel,
                                  const std::string& payload) {
  const size_t number = history_.published.size();
  history_.published.push_back(
      {channel, "message-" + std::to_string(number), ToBytes(payload), 0, {}});
  client.Publish(number);
  return Await(kAnswerMax, [&] { return history_.published[number].acked_at_ns.has_value(); });
}

Result<verdict::Observation> InprocClusterDriver::Publish(const scenario::Publish& publish) {
  sim::SimClient* client = nullptr;
  if (publish.client.empty()) {
    client = &NewClient("publisher-" + std::to_string(clients_.size()));
  } else if (const auto found = named_.find(publish.client); found != named_.end()) {
    client = found->second;
  }
  if (client == nullptr) return Seen(verdict::Published{0, kNotThere});
  verdict::Published seen;
  if (!Connects(*client)) seen.error = kNoConnection;
  for (const std::string& payload : publish.payloads) {
    if (!seen.error.empty()) break;
    if (IsAcked(*client, publish.channel, payload)) {
      ++seen.acked;
    } else {
      seen.error = kNoAck;
    }
  }
  if (publish.client.empty()) Leave(*client);
  AwaitRest(kRestMax);
  return Seen(seen);
}

std::vector<verdict::Delivery> InprocClusterDriver::Since(const Named& subscription,
                                                          uint64_t max) const {
  std::vector<verdict::Delivery> deliveries;
  for (size_t i = subscription.seen; i < history_.delivered.size(); ++i) {
    const cluster::Delivered& each = history_.delivered[i];
    const bool is_its = each.client_id == subscription.client;
    if (!is_its || each.channel != subscription.channel || deliveries.size() >= max) continue;
    deliveries.push_back(
        {each.sequence, std::string(AsText(each.payload)), each.channel, each.redelivered});
  }
  return deliveries;
}

Result<verdict::Observation> InprocClusterDriver::Read(const scenario::Read& read) {
  const std::string id = "reader-" + std::to_string(clients_.size());
  const Named subscription{id, read.channel, history_.delivered.size()};
  sim::SimClient& client = NewClient(id);
  verdict::Read seen;
  if (Connects(client)) {
    sim::SubscriptionPlan plan;
    plan.channel = read.channel;
    plan.start = PositionOf(read.from);
    plan.start_sequence = read.sequence;
    plan.max_in_flight = kMaxInFlight;
    plan.ack_wait_s = kAckWaitS;
    client.Subscribe(plan);
    for (size_t before = SIZE_MAX; seen.deliveries.size() != before;) {
      before = seen.deliveries.size();
      queue_.RunUntil(queue_.now_ns() + kQuietNs);
      seen.deliveries = Since(subscription, read.max);
    }
  } else {
    seen.error = kNoConnection;
  }
  Leave(client);
  AwaitRest(kRestMax);
  return Seen(seen);
}

Result<verdict::Observation> InprocClusterDriver::Wait(const scenario::Wait& wait) {
  queue_.RunUntil(queue_.now_ns() + wait.ms * sim::kNsPerMs);
  return Seen(verdict::Done{});
}

Result<verdict::Observation> InprocClusterDriver::Act(const scenario::ClientStep& step) {
  verdict::Outcome outcome = std::visit([this](const auto& each) { return ActAs(each); }, step);
  AwaitRest(kRestMax);
  return Seen(std::move(outcome));
}

verdict::Outcome InprocClusterDriver::ActAs(const scenario::Connect& step) {
  sim::SimClient& client = NewClient(step.client);
  if (!Connects(client)) {
    client.Finish();
    return verdict::Answered{kNoConnection};
  }
  named_[step.client] = &client;
  return verdict::Answered{};
}

verdict::Outcome InprocClusterDriver::ActAs(const scenario::Disconnect& step) {
  const auto client = named_.find(step.client);
  if (client == named_.end()) return verdict::Answered{kNotThere};
  Leave(*client->second);
  named_.erase(client);
  return verdict::Answered{};
}

verdict::Outcome InprocClusterDriver::ActAs(const scenario::Subscribe& step) {
  const auto client = named_.find(step.client);
  if (client == named_.end()) return verdict::Answered{kNotThere};
  if (step.from == scenario::From::kTimeDelta || step.manual_acks)
    return verdict::Unimplemented{"no subscriptions from a time on, nor acks by hand"};
  sim::SubscriptionPlan plan;
  plan.channel = step.channel;
  plan.start = PositionOf(step.from);
  plan.start_sequence = step.sequence;
  plan.durable = step.durable;
  plan.queue_group = step.queue;
  plan.max_in_flight = static_cast<int32_t>(step.max_in_flight);
  plan.ack_wait_s = static_cast<int32_t>(step.ack_wait_s);
  subscriptions_[step.name] = {step.client, step.channel, history_.delivered.size()};
  client->second->Subscribe(plan);
  queue_.RunUntil(queue_.now_ns() + kQuietNs);
  return verdict::Answered{};
}

verdict::Outcome InprocClusterDriver::ActAs(const scenario::Receive& step) {
  const auto found = subscriptions_.find(step.subscription);
  if (found == subscriptions_.end()) return verdict::Read{{}, kNotThere};
  queue_.RunUntil(queue_.now_ns() + kQuietNs);
  verdict::Read seen{Since(found->second, UINT64_MAX), ""};
  found->second.seen = history_.delivered.size();
  return seen;
}

template <typename Other>
verdict::Outcome InprocClusterDriver::ActAs(const Other&) {
  return verdict::Unimplemented{"clients of a simulated cluster only connect, subscribe, receive"};
}

verdict::Observation InprocClusterDriver::Seen(verdict::Outcome outcome) {
  for (auto& log : logs_) log.clear();
  if (const auto crashes = std::exchange(crashes_, {}); !crashes.empty())
    outcome = verdict::Crashed{crashes.begin()->second};
  return {std::move(outcome), std::exchange(log_, {})};
}

}  // namespace atrest::driver
