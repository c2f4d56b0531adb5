#include "harness/tools/rescue/raftlog/raft_directory.h"

#include <algorithm>
#include <utility>

#include "harness/stores/raftlog/node_log.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"
#include "reference/raftlog/crc64.h"
#include "reference/raftlog/raft_log.h"
#include "reference/raftlog/raft_snapshot.h"
#include "reference/raftlog/snapshot_meta.h"

namespace atrest::rescue {
namespace {

constexpr int64_t kSnapshotNsPerMs = 1'000'000;

Bytes BigEndianNumber(uint64_t value) {
  Bytes bytes(sizeof(value));
  StoreBe64(bytes.data(), value);
  return bytes;
}

raftlog::ChannelSnapshot SnapshotOf(const stores::SnapshotChannel& channel, uint64_t id) {
  raftlog::ChannelSnapshot saved;
  saved.name = channel.name;
  saved.first = channel.first;
  saved.last = channel.last;
  saved.channel_id = id;
  saved.next_subscription_id = channel.next_subscription_id;
  for (const auto& [state, pending] : channel.subscriptions) {
    saved.subscriptions.push_back(
        {{state.id, state.client_id, state.queue_group, state.inbox, state.ack_inbox,
          state.max_in_flight, state.ack_wait_s, state.durable_name, state.last_sent,
          state.is_durable, state.is_closed},
         {pending.begin(), pending.end()}});
  }
  return saved;
}

Status WriteSnapshot(OutFolder& out, const std::string& directory, const NewCluster& cluster) {
  raftlog::RaftSnapshot snapshot;
  for (const stores::SnapshotChannel& channel : cluster.channels)
    snapshot.channels.push_back(SnapshotOf(channel, cluster.index));
  const Bytes state = raftlog::EncodeSnapshot(snapshot);
  raftlog::SnapshotMeta meta;
  meta.id = std::to_string(cluster.term) + "-" + std::to_string(cluster.index) + "-" +
            std::to_string(cluster.now_ns / kSnapshotNsPerMs);
  meta.term = cluster.term;
  meta.index = meta.configuration_index = cluster.index;
  for (const std::string& member : cluster.members)
    meta.servers.push_back({0, member, raftlog::RaftAddress(cluster.id, member)});
  meta.peers = raftlog::EncodePeers(meta.servers);
  meta.size = static_cast<int64_t>(state.size());
  meta.crc = BigEndianNumber(raftlog::Crc64(state));
  const std::string path = directory + "/snapshots/" + meta.id;
  ATREST_TRY(out.Put(path + "/state.bin", state));
  return out.Put(path + "/meta.json", AsBytes(raftlog::EncodeSnapshotMeta(meta)));
}

// A node whose log has no encrypted entry starts with any key, and then mixes keys in its store
// (cluster.md 3d). So the log has one, which publishes an empty batch of messages.
Bytes KeyCheckEntry(const NewCluster& cluster, const std::optional<stores::Secret>& key) {
  raftlog::LogEntry entry;
  entry.index = cluster.index + 1;
  entry.term = cluster.term;
  entry.appended_at = raftlog::LogTimeOfNs(cluster.now_ns);
  entry.type = key ? raftlog::LogType::kCommand : raftlog::LogType::kNoop;
  if (key) {
    const Bytes empty_batch = {0x12, 0x00};
    stores::NonceBytes nonce;
    env::SystemEntropy().Fill(nonce);
    entry.data = stores::Sealed(stores::Cipher::kAes,
                                stores::Derive(stores::Derivation::kPlain, AsText(key->view()), ""),
                                nonce, empty_batch);
  }
  Bytes encoded;
  raftlog::EncodeEntry(entry, encoded);
  return encoded;
}

Status FillLog(env::FileSystem& files, const std::string& path, const NewCluster& cluster,
               const std::optional<stores::Secret>& key) {
  raftlog::BoltOptions options;
  options.sync = true;
  ATREST_ASSIGN(const auto database, raftlog::BoltDb::Open(files, path, options));
  ATREST_ASSIGN(auto transaction, database->Begin());
  for (const auto bucket : {raftlog::kChannelsBucket, raftlog::kConfBucket, raftlog::kLogsBucket})
    ATREST_TRY(transaction.CreateBucketIfNotExists(bucket));
  for (const stores::SnapshotChannel& channel : cluster.channels) {
    ATREST_TRY(
        transaction.Put(raftlog::kChannelsBucket, channel.name, BigEndianNumber(cluster.index)));
  }
  ATREST_TRY(
      transaction.Put(raftlog::kConfBucket, raftlog::kCurrentTerm, BigEndianNumber(cluster.term)));
  ATREST_TRY(transaction.Put(raftlog::kLogsBucket, AsText(BigEndianNumber(cluster.index + 1)),
                             KeyCheckEntry(cluster, key)));
  return transaction.Commit();
}

bool ReadsAsPlanned(stores::NodeState state, const NewCluster& cluster) {
  const auto is_same = [](const stores::Subscription& a, const stores::Subscription& b) {
    return a.state.client_id == b.state.client_id && a.state.queue_group == b.state.queue_group &&
           a.state.durable_name == b.state.durable_name && a.state.last_sent == b.state.last_sent &&
           a.pending == b.pending;
  };
  const auto is_there = [&](const stores::SnapshotChannel& channel) {
    return state.channels[channel.name].last == channel.last &&
           state.stored_ids[channel.name] == cluster.index &&
           std::ranges::equal(state.durables[channel.name], channel.subscriptions, is_same);
  };
  return state.is_complete() && state.members == cluster.members.size() &&
         std::ranges::all_of(cluster.channels, is_there);
}

}  // namespace

Status WriteRaftDirectory(env::FileSystem& files, OutFolder& out, const std::string& folder,
                          const NewCluster& cluster, const std::optional<stores::Secret>& key) {
  const std::string directory = folder + "/" + cluster.id;
  const std::string log = directory + "/" + stores::kRaftLogName;
  ATREST_TRY(WriteSnapshot(out, directory, cluster));
  ATREST_TRY(out.Put(log, {}));
  ATREST_TRY(FillLog(files, out.path() + "/" + log, cluster, key));
  std::vector<stores::Secret> keys;
  if (key) keys.push_back(*key);
  ATREST_ASSIGN(auto state, stores::ReadNodeState(files, out.path() + "/" + directory, keys));
  if (ReadsAsPlanned(std::move(state), cluster)) return {};
  return {Code::kCorrupt, "verification of " + directory + " failed"};
}

}  // namespace atrest::rescue
