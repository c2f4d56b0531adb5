#include "harness/conformance/execute/simulator/node_process.h"

#include <utility>

#include "harness/conformance/execute/simulator/forgotten_channels.h"
#include "reference/raft/raft_trace.h"

namespace atrest::sim {
namespace {

// In a line of a node that waits for the messages of its snapshot, and in the one of its end.
constexpr char kCannotRestore[] = "unable to restore messages";

uint64_t SeedOf(uint64_t seed, uint64_t purpose) { return Random(seed ^ purpose << 40).Next(); }

// Whether MESSAGE promises something that its receiver builds on.
bool IsPromise(const raft::Message& message) {
  if (const auto* vote = std::get_if<raft::VoteReply>(&message.body)) return vote->granted;
  if (const auto* append = std::get_if<raft::AppendReply>(&message.body)) {
    return append->success && append->match_index > 0;
  }
  const auto* snapshot = std::get_if<raft::SnapshotReply>(&message.body);
  return snapshot != nullptr && snapshot->success;
}

}  // namespace

node::ClusterNodeOptions SimNode::Process::OptionsOf(const SimNode& node, uint64_t seed) {
  const cluster::NodeHistory& mine = node.world_.history.nodes[node.options_.number];
  node::ClusterNodeOptions options;
  options.cluster_id = node.world_.history.cluster_id;
  options.id = node.options_.id;
  options.members = node.options_.members;
  options.names_peers = node.settings_.names_peers;
  options.store_directory = mine.store_directory;
  options.raft_directory = mine.raft_directory;
  options.encrypts = node.settings_.encrypts;
  options.is_key_alone = node.options_.number % 2 == 1;  // both ways are the same
  options.cipher = node.settings_.cipher;
  options.key = node.settings_.key;
  options.sync = node.settings_.sync;
  options.raft = node.options_.raft;
  options.raft_seed = seed ^ 2;
  options.retained_snapshots = node.options_.retained_snapshots;
  options.streaming.io_batch_messages = static_cast<int64_t>(node.options_.io_batch);
  options.streaming.heartbeat_interval_ns = node.options_.heartbeat_ns;
  options.join_replies = "_INBOX.join." + options.id + "." + std::to_string(mine.starts.size());
  return options;
}

SimNode::Process::Process(SimNode& node)
    : node_(node),
      seed_(SeedOf(node.options_.seed, node.history().starts.size())),
      number_(node.history().starts.size()),
      entropy_(SeedOf(seed_, 1)),
      core_(OptionsOf(node, seed_), env::Env{node.disk_, node.world_.queue, entropy_}, *this, *this,
            *this) {}

SimNode::Process::~Process() { node_.world_.nats.Close(connection_); }

void SimNode::Process::Start() {
  connection_ = node_.world_.nats.Connect(node_.options_.number, *this);
  core_.Start();
  UpdateHistory();
}

void SimNode::Process::Receive(const raft::Message& message) {
  core_.Receive(message);
  UpdateHistory();
}

void SimNode::Process::OnNats(const stan::Incoming& incoming) {
  if (ended()) return;
  node_.Note("nats", incoming.handle, incoming.payload.size(), HashOf(incoming.payload) >> 32,
             incoming.subject);
  core_.OnMessage(incoming);
  UpdateHistory();
  // The node is not asked from here: it ends by an event of its own.
  if (ended()) Later(now_ns(), [](Process& /*process*/) {});
}

void SimNode::Process::UpdateHistory() {
  if (ended()) return;
  cluster::NodeHistory& mine = node_.history();
  mine.is_leader = core_.is_serving();
  mine.applied_index = core_.applied_index();
}

template <typename Act>
void SimNode::Process::Later(int64_t at_ns, Act act) {
  node_.world_.queue.At(at_ns, [node = &node_, number = number_, act] {
    if (!node->is_up() || node->process_->number_ != number) return;
    act(*node->process_);
    if (node->is_up() && node->process_->ended()) node->Ended();
  });
}

void SimNode::Process::WakeAt(int64_t at_ns) {
  Later(at_ns, [at_ns](Process& process) {
    process.core_.Wake(at_ns);
    process.UpdateHistory();
  });
}

void SimNode::Process::FlushSoon() {
  Later(now_ns() + node_.options_.flush_delay_ns, [](Process& process) {
    process.core_.Flush();
    process.UpdateHistory();
  });
}

// Bus. A process that was killed in the middle of a call says nothing any more.

Status SimNode::Process::Publish(std::string_view subject, std::string_view reply,
                                 ByteView payload) {
  if (ended() || IsCutOff()) return Status(Code::kIo, "nats: connection closed");
  return node_.world_.nats.Publish(connection_, subject, reply, payload);
}

Status SimNode::Process::Subscribe(uint64_t handle, const std::string& subject) {
  if (ended() || IsCutOff()) return Status(Code::kIo, "nats: connection closed");
  return node_.world_.nats.Subscribe(connection_, handle, subject);
}

void SimNode::Process::Unsubscribe(uint64_t handle) {
  node_.world_.nats.Unsubscribe(connection_, handle);
}

void SimNode::Process::Send(const raft::Message& message) {
  if (IsPromise(message)) NoteCounted();
  node_.world_.post(node_.options_.number, message);
}

// Trace and history

void SimNode::Process::Log(LogLevel level, const std::string& text) {
  if (text.find(kCannotRestore) != std::string::npos) node_.history().cannot_restore_ns = now_ns();
  if (node_.world_.on_log) node_.world_.on_log(node_.options_.number, level, text);
  // The hash of the text is in the trace, so that runs which log different things differ.
  if (level == LogLevel::kDebug || level == LogLevel::kTrace) return;
  node_.Note("log", static_cast<uint64_t>(level), HashOf(AsBytes(text)) >> 32, 0, text);
}

void SimNode::Process::OnWrite(const raft::Write& write) {
  const bool is_read = node_.world_.trace.is_read();
  node_.Note("write", 0, 0, 0, is_read ? raft::WriteText(write) : "");
}

void SimNode::Process::OnRole(raft::Role role, uint64_t term) {
  node_.Note("role", static_cast<uint64_t>(role), term, 0, raft::RoleText(role));
}

void SimNode::Process::OnElected(uint64_t term) {
  ++node_.world_.marks.elections;
  ++node_.world_.history.epoch;
  node_.world_.history.led.push_back({node_.options_.number, term, node_.world_.trace.events()});
  NoteCounted();
  cluster::Moment& led = node_.history().starts.back().led;
  if (led.event == UINT64_MAX) led = {node_.world_.trace.events(), now_ns()};
}

void SimNode::Process::NoteCounted() {
  cluster::Moment& counted = node_.history().starts.back().counted;
  if (counted.event == UINT64_MAX) counted = {node_.world_.trace.events(), now_ns()};
}

void SimNode::Process::OnApply(const raft::LogEntry& entry) {
  const uint64_t digest = HashOf(entry.data);
  node_.Note("apply", entry.index, entry.term, digest >> 32);
  node_.world_.history.applied.push_back({node_.options_.number, number_ - 1, entry.index,
                                          entry.term, static_cast<uint8_t>(entry.type), digest,
                                          entry.data.empty() ? uint8_t{0} : entry.data[0],
                                          node_.world_.trace.events()});
  NoteForgottenApplied(node_.world_.history, node_.options_.number, entry, now_ns());
}

void SimNode::Process::OnSnapshotMade(const raft::SnapshotMeta& meta, size_t size) {
  node_.Note("snapshot", meta.index, meta.term, size);
}

void SimNode::Process::BeforeRestore(ByteView state) {
  if (!node_.is_installing_) return;
  NoteForgotten(node_.world_.history, node_.options_.number, state, *core_.server(),
                *core_.log_file());
}

void SimNode::Process::NoteRestored(cluster::Restored::Step step, const raft::SnapshotMeta& meta) {
  node_.world_.history.restored.push_back({step, node_.options_.number, number_ - 1, meta.index,
                                           meta.term, node_.world_.trace.events()});
}

void SimNode::Process::OnRestored(const raft::SnapshotMeta& meta) {
  node_.Note("restore", meta.index, meta.term);
  NoteRestored(cluster::Restored::Step::kAtStart, meta);
}

void SimNode::Process::OnSnapshotReceived(const raft::SnapshotMeta& meta) {
  node_.is_installing_ = true;
  NoteRestored(cluster::Restored::Step::kInstalling, meta);
}

void SimNode::Process::OnInstall(const raft::SnapshotMeta& meta) {
  node_.Note("install", meta.index, meta.term);
}

void SimNode::Process::OnInstalled(const raft::SnapshotMeta& meta) {
  ++node_.world_.marks.snapshot_installs;
  node_.Note("installed", meta.index, meta.term);
  NoteRestored(cluster::Restored::Step::kInstalled, meta);
  node_.is_installing_ = false;
}

}  // namespace atrest::sim
