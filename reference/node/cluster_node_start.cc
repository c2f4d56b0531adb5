// How a node comes up: cluster.md 3, "the start-up rule".
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "reference/base/assign.h"
#include "reference/base/fault.h"
#include "reference/node/cluster_node.h"
#include "reference/raftlog/raft_entry.h"
#include "reference/store/crypto_store.h"
#include "reference/store/file_store.h"
#include "reference/store/layered_store.h"

namespace atrest::node {

using raftlog::RaftAddress;

namespace {

// On the bus; the server counts its own up from 1.
constexpr uint64_t kJoinHandles = uint64_t{1} << 63;

// Recovers a store at once, and keeps the result for the first caller of Recover.
class EarlyRecovery : public store::LayeredStore {
 public:
  using Recovered = Result<std::optional<store::RecoveredState>>;

  explicit EarlyRecovery(std::unique_ptr<store::Store> below)
      : LayeredStore(std::move(below)), recovered_(below_.Recover()) {}

  Recovered Recover() override {
    if (std::exchange(is_taken_, true)) return below_.Recover();
    return std::move(recovered_);
  }
  Result<store::Channel*> CreateChannel(const std::string& name) override {
    return below_.CreateChannel(name);
  }
  store::Channel* FindChannel(const std::string& name) override { return below_.FindChannel(name); }

 private:
  // The channels pass through as they are, so nothing calls this.
  store::Channel Wrapped(const std::string&, store::Channel&, bool) override { return {}; }

  Recovered recovered_;
  bool is_taken_ = false;
};

}  // namespace

void ClusterNode::Start() {
  const Status opened = OpenAll();
  if (!opened.ok() && !ended_) Fail(opened);
  if (!ended_) Settle();
}

Status ClusterNode::OpenAll() {
  ATREST_TRY(OpenStore());
  // The real server recovers its store before it creates the Raft directory. If that lies inside
  // the store, a later recovery would take it for a channel.
  if (!options_.store_directory.empty() &&
      options_.raft_directory.starts_with(options_.store_directory))
    store_ = std::make_unique<EarlyRecovery>(std::move(store_));
  ATREST_TRY(OpenLog());
  stan::StreamingOptions streaming = options_.streaming;
  streaming.cluster_id = options_.cluster_id;
  stan::ClusterOptions cluster;
  cluster.node_id = options_.id;
  cluster.proceed_on_restore_failure = options_.proceed_on_restore_failure;
  cluster.allow_add_remove_node = options_.allow_add_remove_node;
  server_ = std::make_unique<stan::ClusteredServer>(
      streaming, cluster, *store_, *log_file_, *this, bus_, log_,
      [this](std::span<uint8_t> into) { env_.entropy.Fill(into); });
  ATREST_TRY(server_->Start(now_ns()));
  ATREST_TRY(CheckLastEntry());
  return RestoreNewest();
}

Result<std::optional<store::EncryptionOptions>> ClusterNode::Encryption() const {
  return store::ResolveEncryption(
      {options_.encrypts, options_.cipher, options_.key, AsText(options_.key_variable.view())});
}

Status ClusterNode::OpenStore() {
  if (options_.open_store) {
    ATREST_ASSIGN(const auto encryption, Encryption());
    ATREST_ASSIGN(store_, options_.open_store(encryption));
    return Status();
  }
  store::FileStoreOptions file = options_.file;
  file.sync = options_.sync;
  // Else a kill between the writes of messages and of their index makes acknowledged messages
  // unreadable, which no checker could tell from a loss.
  file.assume_adjacent = false;
  auto opened =
      store::FileStore::Open(env_, log_, options_.store_directory, options_.streaming.limits, file);
  if (!opened.ok()) return opened.status();
  auto encryption = Encryption();
  if (!encryption.ok()) return encryption.status();
  store_ = std::move(opened).value();
  if (!encryption.value()) return Status();
  auto sealed = store::MakeCryptoStore(std::move(store_), env_.entropy, *encryption.value());
  if (!sealed.ok()) return sealed.status();
  store_ = std::move(sealed).value();
  return Status();
}

Status ClusterNode::OpenLog() {
  auto encryption = Encryption();
  if (!encryption.ok()) return encryption.status();
  raftlog::RaftLogOptions options;
  options.sync = options_.sync;
  options.cached_entries = options_.cached_entries;
  options.store_freelist = options_.stores_free_list;
  if (encryption.value() && options_.encrypts &&
      !(options_.is_key_alone && fault::On(Fault::kRaftlogClearWithoutEncrypt))) {
    options.encryption = {encryption.value()->cipher, encryption.value()->key};
  }
  ATREST_TRY(env_.files.MakeDirectories(options_.raft_directory));
  auto log = raftlog::RaftLog::Open(env_, log_, options_.raft_directory + "/raft.log", options);
  if (!log.ok()) return log.status();
  log_file_ = std::move(log).value();
  auto snapshots = raftlog::SnapshotStore::Open(env_, log_, options_.raft_directory,
                                                options_.retained_snapshots);
  if (!snapshots.ok()) return snapshots.status();
  snapshots_ = std::move(snapshots).value();
  view_ = std::make_unique<NodeLog>(*log_file_, *snapshots_);
  return Status();
}

// It is read before the snapshots are.
Status ClusterNode::CheckLastEntry() {
  const auto last = log_file_->LastIndex();
  if (!last.ok()) return last.status();
  if (last.value() == 0) return Status();
  return log_file_->GetLog(last.value())
      .status()
      .WithPrefix("failed to get last log at index " + std::to_string(last.value()) + ": ");
}

// The newest snapshot that can be read.
Status ClusterNode::RestoreNewest() {
  const auto list = snapshots_->List();
  if (!list.ok()) return list.status();
  for (const raftlog::SnapshotMeta& meta : list.value()) {
    const auto state = snapshots_->Read(meta.id);
    if (!state.ok()) continue;
    host_.BeforeRestore(state.value());
    if (!server_->RestoreAtStart(now_ns(), state.value()).ok()) continue;
    restored_ = FromStored(meta);
    host_.OnRestored(*restored_);
    return Status();
  }
  if (list.value().empty()) return Status();
  return Status(Code::kCorrupt, "failed to load any existing snapshots");
}

// Who restores takes no part in elections: it might be elected, and be asked for what it lacks.
bool ClusterNode::BeginConsensus() {
  if (server_->phase() == stan::ClusteredServer::Phase::kRestoring) return false;
  host_.OnVoter();
  Status started = StartRaft();
  if (started.ok()) started = Bootstrap();
  if (!started.ok()) Fail(started);
  return started.ok();
}

Result<raft::DurableState> ClusterNode::ReadDurable() {
  const auto number = [](const Result<uint64_t>& found, uint64_t& into) {
    if (found.ok()) into = found.value();
    return found.status().code() == Code::kNotFound ? Status() : found.status();
  };
  raft::DurableState state;
  ATREST_TRY(number(log_file_->GetUint64(raftlog::kCurrentTerm), state.current_term));
  ATREST_TRY(number(log_file_->GetUint64(raftlog::kLastVoteTerm), state.last_vote_term));
  const auto candidate = log_file_->Get(raftlog::kLastVoteCandidate);
  if (candidate.ok()) {
    state.last_vote_candidate = std::string(AsText(candidate.value()));
  } else if (candidate.status().code() != Code::kNotFound) {
    return candidate.status();
  }
  state.snapshot = restored_;
  return state;
}

Status ClusterNode::StartRaft() {
  const auto state = ReadDurable();
  if (!state.ok()) return state.status();
  raft::Options options = options_.raft;
  options.id = server_->node_id();
  options.address = RaftAddress(options_.cluster_id, options.id);
  raft::Output output;
  auto raft =
      raft::Raft::Start(options, state.value(), *view_, options_.raft_seed, now_ns(), output);
  if (!raft.ok()) return raft.status();
  raft_ = std::move(raft).value();
  Do(output);
  return Status();
}

void ClusterNode::Join() {
  is_member_ = false;
  join_ = std::make_unique<NodeJoin>(bus_, log_, options_.cluster_id, server_->node_id(),
                                     options_.join_replies, kJoinHandles);
  join_->Start(now_ns());
}

// With a list of peers each node begins the same cluster, itself first (cluster.md 1.4).
Status ClusterNode::Bootstrap() {
  if (ended_ || raft_->has_state()) return Status();
  if (server_->has_streaming_state()) {
    // -cluster_log_path, without the cluster's own directory below it.
    const std::string& directory = options_.raft_directory;
    return Status(Code::kInvalid, "streaming state was recovered but cluster log path \"" +
                                      directory.substr(0, directory.rfind('/')) + "\" is empty");
  }
  if (!options_.names_peers) {
    Join();
    return Status();
  }
  const std::string& own = server_->node_id();
  const std::string& cluster = options_.cluster_id;
  raft::Configuration configuration;
  configuration.servers.push_back({raft::Suffrage::kVoter, own, RaftAddress(cluster, own)});
  for (const std::string& id : options_.members) {
    if (id == own) continue;
    configuration.servers.push_back({raft::Suffrage::kVoter, id, RaftAddress(cluster, id)});
  }
  raft::Output output;
  ATREST_TRY(raft_->Bootstrap(now_ns(), configuration, output));
  Do(output);
  return Status();
}

}  // namespace atrest::node
