// One node of a cluster, from its start to its end: the parts of a clustered server (message store
// with its encryption, Raft log and snapshots, consensus, STAN server) put together. A server
// program and the simulator drive the same one: they bring it messages and time (node_host.h).
// What is opened and checked in which order, and the text and exit code of a node that does not
// come up, are the real server's.
// What it does otherwise than the real server 0.25.6:
// - a replicated message whose sequence is more than 2^20 ahead of the channel's last one. There:
//   the gap is filled with empty messages, however long. Here: ends: panic: failed to store
//   replicated message N on channel C: the last one is M.
// - a leader that answers a request for messages of a snapshot with an earlier one than asked for.
//   There: the request is answered over and over. Here: that try of the restore fails.
// - a committed operation that has no content of its kind. There: panic. Here: passed over.
// - a leader with fewer messages than the snapshot says. There: asked for each of those missing.
//   Here: asked for the last one after ten missing.
// - leadership is lost while clients' requests are open. There: some get an error, some nothing.
//   Here: they get nothing.
// - what was sent and acked, told to the other nodes. There: every second from the start of the
//   subscription. Here: every second from the first such event.
// - a snapshot that a node makes at once after it restored one. There: made. Here: not made.
// - a node that asks to join; a cluster begun by two nodes that name no peers. There: there. Here:
//   in the simulator alone; not looked for.
// - a kill between the writes of a message's data and of its index. There: reading ahead serves
//   the wrong message afterwards. Here: the same in the server; nodes in the simulator do not read
//   ahead there.
// It keeps raft/raft_output.h's contract: writes, then messages, then what is committed is applied.
// Ownership: owns its parts; borrows host, bus, logger and what ENV names.
// Errors: ended() and what follows it; then nothing is done any more, and the owner removes it.
// Threads: one.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "reference/base/logger.h"
#include "reference/crypto/secret.h"
#include "reference/env/env.h"
#include "reference/node/node_host.h"
#include "reference/node/node_join.h"
#include "reference/node/node_log.h"
#include "reference/raft/raft.h"
#include "reference/raft/raft_options.h"
#include "reference/raftlog/raft_log.h"
#include "reference/raftlog/snapshot_store.h"
#include "reference/stan/clustered_server.h"
#include "reference/stan/streaming_options.h"
#include "reference/store/crypto_store.h"
#include "reference/store/file_store.h"
#include "reference/store/store.h"

namespace atrest::node {

struct ClusterNodeOptions {
  std::string cluster_id;
  std::string id;
  std::vector<std::string> members;  // ids of all, of whom it begins the cluster
  bool names_peers = true;           // without, a node that has no log asks to join
  std::string store_directory;
  // If set, this provides the store with its encryption, in place of the files in the directory.
  std::function<Result<std::unique_ptr<store::Store>>(
      const std::optional<store::EncryptionOptions>&)>
      open_store = {};
  std::string raft_directory;  // holds raft.log and snapshots/
  // As configured (store::EncryptionChoice). A key alone seals the store, and leaves the Raft log
  // in clear.
  bool encrypts = false;
  bool is_key_alone = false;  // what switched it on: a key, without -encrypt
  std::string cipher;
  std::string key;
  crypto::Secret key_variable;   // the value of the key's environment variable
  store::FileStoreOptions file;  // but for `sync` and `assume_adjacent`
  bool sync = false;             // -cluster_sync, which decides for the store as well
  raft::Options raft;            // timing; id and address are filled in
  uint64_t raft_seed = 0;
  int retained_snapshots = 2;        // -cluster_log_snapshots
  size_t cached_entries = 512;       // -cluster_log_cache_size
  bool stores_free_list = false;     // of raft.log
  stan::StreamingOptions streaming;  // how clients are served; the cluster's id is filled in
  bool proceed_on_restore_failure = false;
  bool allow_add_remove_node = false;
  // Begins the subjects on which it is answered when it asks to join; nobody else's.
  std::string join_replies;
};

class ClusterNode : public stan::Replication {
 public:
  ClusterNode(ClusterNodeOptions options, const env::Env& env, stan::Bus& bus, Logger& log,
              NodeHost& host);
  ~ClusterNode() override;
  ClusterNode(const ClusterNode&) = delete;
  ClusterNode& operator=(const ClusterNode&) = delete;

  void Start();
  // As SIGTERM does: the store is closed.
  void Stop();
  // A message of consensus arrives; one from the bus.
  void Receive(const raft::Message& message);
  void OnMessage(const stan::Incoming& incoming);
  // It is to become the leader now, although there may be one.
  void CallElection();
  // What the host was asked for.
  void Wake(int64_t at_ns);
  void Flush();

  // The node has come to its end.
  bool ended() const { return ended_; }
  int exit_code() const { return exit_code_; }
  const std::string& exit_text() const { return exit_text_; }

  // It leads, and serves clients.
  bool is_serving() const { return serving_; }
  // False while it asks to be let into the cluster, and where that failed.
  bool is_member() const { return is_member_; }
  // The last entry that took effect, by itself or in a snapshot.
  uint64_t applied_index() const;
  // Null until what the node's snapshot stands for is all there: until then it does not vote.
  const raft::Raft* raft() const { return raft_.get(); }
  // Of its parts as they are; null before they are open.
  const stan::ClusteredServer* server() const { return server_.get(); }
  raftlog::RaftLog* log_file() { return log_file_.get(); }

  // Replication
  Result<uint64_t> Propose(std::vector<Bytes> operations) override;
  uint64_t term() const override { return raft_ != nullptr ? raft_->term() : 0; }
  uint64_t last_index() const override { return raft_ != nullptr ? raft_->last_index() : 0; }
  void ChangeMembership(const raft::MembershipChange& change, uint64_t ticket) override;

 private:
  int64_t now_ns() const { return env_.clock.NowNs(); }
  Status OpenAll();
  Result<std::optional<store::EncryptionOptions>> Encryption() const;
  Status OpenStore();
  Status OpenLog();
  Status CheckLastEntry();
  Status RestoreNewest();
  Status StartRaft();
  Result<raft::DurableState> ReadDurable();
  Status Bootstrap();
  void Join();
  bool EndJoin();
  void Fail(const Status& why);
  void End(int code, const std::string& text);

  void Do(raft::Output& output);
  bool DoWrites(const raft::Output& output);
  void SendAll(raft::Output& output);
  void Settle();
  bool SettleOnce();
  void ApplyNext();
  void EnterRole(raft::Role role);
  bool BeginConsensus();
  bool ContinueRestore();
  bool BeginServing();
  bool TakeSnapshot();
  void Schedule();

  const ClusterNodeOptions options_;
  const env::Env env_;
  stan::Bus& bus_;
  Logger& log_;
  NodeHost& host_;
  std::unique_ptr<store::Store> store_;
  std::unique_ptr<raftlog::RaftLog> log_file_;
  std::unique_ptr<raftlog::SnapshotStore> snapshots_;
  std::unique_ptr<NodeLog> view_;
  std::unique_ptr<stan::ClusteredServer> server_;
  std::unique_ptr<raft::Raft> raft_;
  std::unique_ptr<NodeJoin> join_;  // while it asks to be let in
  raft::SnapshotMetaPtr restored_;  // at the start, or last

  std::deque<raft::EntryPtr> to_apply_;
  std::deque<raft::Role> roles_;
  std::optional<uint64_t> barrier_;  // of this leader, not applied yet
  bool serving_ = false;
  bool is_member_ = true;
  raft::SnapshotMetaPtr restore_;  // from the leader, being restored
  bool restore_begun_ = false;
  bool wants_snapshot_ = false;
  bool settling_ = false;
  std::optional<int64_t> wake_ns_;  // the next wake that is asked for
  bool flush_scheduled_ = false;

  bool ended_ = false;
  int exit_code_ = 0;
  std::string exit_text_;
};

}  // namespace atrest::node
