#include "reference/server/cluster_host.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "reference/options/store_setup.h"
#include "reference/raftlog/raft_entry.h"
#include "reference/sql/layers.h"
#include "reference/stan/nuid.h"
#include "reference/store/journal.h"

namespace atrest::server {
namespace {

// On the bus: above those of the STAN server, below those of a node that joins.
constexpr uint64_t kTransportHandles = uint64_t{1} << 62;
constexpr uint64_t kEchoHandles = kTransportHandles + kTransportHandles / 2;
constexpr int64_t kEchoMaxNs = 2'000'000'000;
constexpr uint64_t kServerFileMax = 1 << 20;
constexpr int64_t kEarlySnapshotsNs = 100'000'000;
constexpr size_t kServerFileHead = 12;  // version, size and checksum of its one record

raft::Options RaftOptionsOf(const Options& options) {
  raft::Options raft;
  raft.heartbeat_timeout_ns = options.raft_heartbeat_timeout_ns;
  raft.election_timeout_ns = options.raft_election_timeout_ns;
  raft.lease_timeout_ns = options.raft_lease_timeout_ns;
  raft.commit_timeout_ns = options.raft_commit_timeout_ns;
  // A negative number means as much as the largest there.
  raft.trailing_logs = static_cast<uint64_t>(options.cluster_trailing_logs);
  if (options.cluster_snapshot_entries > 0) {
    raft.snapshot_threshold = static_cast<uint64_t>(options.cluster_snapshot_entries);
    raft.snapshot_interval_ns = kEarlySnapshotsNs;
  }
  return raft;
}

uint64_t DrawNumber(env::Entropy& entropy) {
  uint8_t bytes[8];
  entropy.Fill(bytes);
  return LoadLe64(bytes);
}

}  // namespace

ClusterHost::ClusterHost(const Options& options, crypto::Secret environment_key,
                         const stan::StreamingOptions& streaming, env::FileSystem& files,
                         env::Entropy& entropy, const Buses& buses, Logger& log,
                         sql::SqlStore* sql_store)
    : options_(options),
      environment_key_(std::move(environment_key)),
      streaming_(streaming),
      files_(files),
      entropy_(entropy),
      buses_(buses),
      log_(log),
      sql_store_(sql_store) {}

ClusterHost::~ClusterHost() = default;

// A store that was used before knows whose it is, whatever the option says.
std::string ClusterHost::NodeId() {
  if (sql_store_ != nullptr) {
    const auto known = sql_store_->ReadServerInfo();
    if (known.ok() && known.value() && !known.value()->node_id.empty()) {
      return known.value()->node_id;
    }
  } else if (const auto file =
                 env::ReadWhole(files_, options_.directory + "/server.dat", kServerFileMax);
             file.ok() && file.value().size() > kServerFileHead) {
    const auto known = store::DecodeServerInfo(ByteView(file.value()).subspan(kServerFileHead));
    if (known.ok() && !known.value().node_id.empty()) return known.value().node_id;
  }
  if (!options_.node_id.empty()) return options_.node_id;
  return stan::Nuid([this](std::span<uint8_t> into) { entropy_.Fill(into); }).Next();
}

node::ClusterNodeOptions ClusterHost::NodeOptions(const std::string& id) {
  const std::string log_path = options_.cluster_log_path.empty() ? options_.cluster_id + "/" + id
                                                                 : options_.cluster_log_path;
  node::ClusterNodeOptions node;
  node.cluster_id = options_.cluster_id;
  node.id = id;
  node.members = ClusterPeers(options_, id);
  node.names_peers = options_.cluster_bootstrap || !node.members.empty();
  node.store_directory = options_.directory;
  if (sql_store_ != nullptr) {
    node.open_store = [this](const std::optional<store::EncryptionOptions>& encryption) {
      return sql::MakeLayers(*sql_store_, encryption, entropy_);
    };
  }
  node.raft_directory = log_path + "/" + options_.cluster_id;
  // A key on the command line switches encryption on, one in a file can be contradicted there.
  node.encrypts = options_.encrypt || !options_.command_line_key.empty();
  node.is_key_alone = !options_.encrypt;
  node.cipher = options_.cipher;
  node.key = options_.config_key ? *options_.config_key : options_.command_line_key;
  node.key_variable = environment_key_;
  node.file = FileOptionsOf(options_);
  node.sync = options_.cluster_sync;
  node.raft = RaftOptionsOf(options_);
  node.raft_seed = DrawNumber(entropy_);
  node.retained_snapshots =
      static_cast<int>(std::clamp<int64_t>(options_.cluster_log_snapshots, INT32_MIN, INT32_MAX));
  node.cached_entries = static_cast<size_t>(std::max<int64_t>(options_.cluster_log_cache_size, 0));
  node.stores_free_list = options_.bolt_free_list_sync;
  node.streaming = streaming_;
  node.proceed_on_restore_failure = options_.cluster_proceed_on_restore_failure;
  node.allow_add_remove_node = options_.cluster_allow_add_remove_node;
  node.join_replies =
      "_INBOX." + stan::Nuid([this](std::span<uint8_t> into) { entropy_.Fill(into); }).Next();
  return node;
}

void ClusterHost::Start(int64_t now_ns) {
  SetTime(now_ns);
  const std::string id = NodeId();
  const node::ClusterNodeOptions options = NodeOptions(id);
  const auto fill = [this](std::span<uint8_t> into) { entropy_.Fill(into); };
  transport::TransportOptions streams;
  streams.cluster_id = options_.cluster_id;
  streams.node_id = id;
  streams.streams_file = options.raft_directory + "/streams";
  streams.first_handle = kTransportHandles;
  transport::Participant& participant = *this;
  node::NodeHost& host = *this;
  transport_ =
      std::make_unique<transport::RaftTransport>(streams, buses_.nodes, files_, fill, participant);
  echoes_ = std::make_unique<transport::Inboxes>(buses_.clients, kEchoHandles, fill);
  node_ = std::make_unique<node::ClusterNode>(options, env::Env{files_, clock_, entropy_},
                                              buses_.clients, log_, host);
  const Status reachable = transport_->Start();
  if (!reachable.ok()) {
    end_ = End{1, reachable.message()};
    return;
  }
  node_->Start();
  Look();
  if (end_) return;
  LogIdentity();
  has_started_ = true;
  if (!options_.cluster_bootstrap) return;
  watch_ = std::make_unique<transport::BootstrapWatch>(transport_->inboxes(), options_.cluster_id,
                                                       streaming_.server_id);
  const Status watched = watch_->Start(now_ns);
  if (!watched.ok()) end_ = End{1, watched.message()};
}

void ClusterHost::LogIdentity() {
  const auto note = [this](const std::string& text) { log_.Log(LogLevel::kInfo, text); };
  const std::string& id = node_->server()->node_id();
  note("Cluster Node ID : " + id);
  note("Cluster Log Path: " + (options_.cluster_log_path.empty() ? options_.cluster_id + "/" + id
                                                                 : options_.cluster_log_path));
  const std::vector<std::string> peers = ClusterPeers(options_, id);
  if (!peers.empty()) note("Cluster known peers:");
  for (size_t i = 0; i < peers.size(); ++i) {
    note("peer " + std::to_string(i + 1) + ": \"" + peers[i] + "\"");
  }
}

void ClusterHost::LogRole(raft::Role role, uint64_t term) {
  const auto note = [&](const char* state, const char* of, const char* name, const char* more) {
    const std::string address =
        raftlog::RaftAddress(options_.cluster_id, node_->server()->node_id());
    log_.Log(LogLevel::kInfo, std::string("raft: entering ") + state + " state: " + of +
                                  "=\"Node at " + address + " [" + name + "]\"" + more);
  };
  const std::string of_term = " term=" + std::to_string(term);
  switch (role) {
    case raft::Role::kFollower:
      return note("follower", "follower", "Follower", " leader-address= leader-id=");
    case raft::Role::kCandidate:
      return note("candidate", "node", "Candidate", of_term.c_str());
    case raft::Role::kLeader:
      return note("leader", "leader", "Leader", "");
    case raft::Role::kShutdown:
      return;
  }
}

void ClusterHost::SetTime(int64_t now_ns) {
  now_ns_ = now_ns;
  clock_.Set(now_ns);
}

void ClusterHost::Look() {
  if (log_.is_holding() && echo_ == 0) AwaitSubscriptions();
  if (node_->ended()) ReleaseLog();
  if (end_) return;
  if (watch_ && !watch_->other().empty()) {
    end_ = End{1, "Server " + watch_->other() + " was also started with -cluster_bootstrap"};
    return;
  }
  if (!node_->ended()) return;
  end_ = End{node_->exit_code(), node_->exit_text()};
}

// What was sent behind them comes back once the NATS server knows them.
void ClusterHost::AwaitSubscriptions() {
  const std::string subject = echoes_->NewSubject();
  const auto opened = echoes_->Open(subject, [this](const stan::Incoming&) { ReleaseLog(); });
  if (!opened.ok() || !echoes_->Publish(subject, "", {}).ok()) return ReleaseLog();
  echo_ = opened.value();
  echo_deadline_ns_ = now_ns_ + kEchoMaxNs;
}

void ClusterHost::ReleaseLog() {
  log_.Release();
  if (echoes_) echoes_->Close(echo_);
  echo_deadline_ns_ = INT64_MAX;
}

void ClusterHost::OnMessage(int64_t now_ns, const stan::Incoming& incoming) {
  if (end_) return;
  SetTime(now_ns);
  if (transport_->OnMessage(now_ns, incoming)) {
    transport_->Deliver();
  } else if (!echoes_->OnMessage(incoming)) {
    node_->OnMessage(incoming);
  }
  Look();
}

void ClusterHost::Flush(int64_t now_ns) {
  if (end_) return;
  SetTime(now_ns);
  wants_flush_ = false;
  node_->Flush();
  Look();
}

void ClusterHost::Tick(int64_t now_ns) {
  if (end_) return;
  SetTime(now_ns);
  if (wake_ns_ && *wake_ns_ <= now_ns) node_->Wake(*std::exchange(wake_ns_, std::nullopt));
  transport_->Tick(now_ns);
  if (watch_) watch_->Tick(now_ns);
  if (now_ns >= echo_deadline_ns_) ReleaseLog();
  Look();
}

std::optional<int64_t> ClusterHost::NextDeadlineNs() const {
  if (end_ || transport_ == nullptr) return std::nullopt;
  int64_t next =
      std::min(wake_ns_.value_or(INT64_MAX), transport_->NextDeadlineNs().value_or(INT64_MAX));
  if (watch_) next = std::min(next, watch_->deadline_ns());
  next = std::min(next, echo_deadline_ns_);
  return next == INT64_MAX ? std::nullopt : std::optional(next);
}

void ClusterHost::OnReconnected(int64_t now_ns) {
  SetTime(now_ns);
  transport_->Reset();
}

void ClusterHost::Stop(int64_t now_ns) {
  if (node_ == nullptr) return;
  SetTime(now_ns);
  ReleaseLog();
  node_->Stop();
  transport_->Stop();
  log_.Release();
}

void ClusterHost::Send(const raft::Message& message) { transport_->Send(now_ns_, message); }

void ClusterHost::Receive(const raft::Message& message) { node_->Receive(message); }

void ClusterHost::CallElection() { node_->CallElection(); }

// A leader that was removed from the cluster ends; so does the real one.
void ClusterHost::OnRole(raft::Role role, uint64_t term) {
  if (options_.cluster_raft_logging) LogRole(role, term);
  if (role == raft::Role::kShutdown && !node_->ended()) end_ = End{0, ""};
}

void ClusterHost::Describe(monitor::State& state) const {
  state.state = "CLUSTERED";
  state.store_type = "RAFT_" + state.store_type;
  state.role = "Follower";
  const stan::ClusteredServer* server = node_ ? node_->server() : nullptr;
  if (server == nullptr) return;
  state.server = server;
  state.node_id = server->node_id();
  const raft::Role role = node_->raft() ? node_->raft()->role() : raft::Role::kFollower;
  if (role == raft::Role::kLeader) state.role = "Leader";
  if (role == raft::Role::kCandidate) state.role = "Candidate";
}

}  // namespace atrest::server
