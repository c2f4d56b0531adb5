#include "harness/tools/analysis/stan/node_findings.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/base/shell_word.h"
#include "harness/stores/raftlog/node_log.h"
#include "harness/stores/stan/consumers.h"
#include "harness/tools/analysis/finding_ids.h"
#include "reference/base/assign.h"

namespace atrest::analysis {
namespace {

using stores::LoggedChannel;
using stores::NodeState;

// With -cluster_peers, a node that has lost its state can become the leader and empty the other
// nodes (cluster.md 7a).
constexpr char kRejoin[] =
    "If the other nodes are running and have a leader, move this node's store and Raft directory "
    "aside, and start it without -cluster_peers and -cluster_bootstrap. It then joins the cluster "
    "and copies their data.";
constexpr char kRebuild[] =
    " Otherwise, stop all nodes and write new directories for them with the command below. Add the "
    "stores and Raft directories of the other nodes, whatever their state. If no Raft log is left, "
    "list all node IDs with --nodes. With --single-server, you get a store for one server instead:";

// Adds what keeps the log in DIRECTORY from being replayed completely.
void CheckRaftLog(const NodeState& state, const std::string& directory, const std::string& command,
                  Findings& findings) {
  const std::string advice = std::string(kRejoin) + (command.empty() ? "" : kRebuild);
  const auto add = [&](const char* id, Effect effect, std::string cause) {
    findings.push_back({.id = id,
                        .effect = effect,
                        .file = directory,
                        .cause = std::move(cause),
                        .advice = advice,
                        .command = command});
  };
  if (!state.damage.empty()) {
    add("raft-log-damaged", Effect::kNoStart,
        "The Raft directory is damaged (" + state.damage.front() +
            "). The node exits or panics when it starts.");
  } else if (state.is_empty) {
    add("raft-log-empty", Effect::kNoStart,
        "The Raft directory is missing or empty. A node that has a store exits with \"streaming "
        "state was recovered but cluster log path is empty\". If the directory is somewhere else, "
        "name it with --raft-log.");
  } else if (state.has_only_snapshot) {
    add("raft-log-lost", Effect::kMissing,
        "The Raft directory has a snapshot, but its raft.log is missing or empty. The node starts "
        "with the subscriptions of the snapshot, and lacks everything that happened after it.");
  } else if (state.invalid > 0) {
    add("raft-entry-invalid", Effect::kMissing,
        "Entries of the Raft log hold no valid operation. The node skips them silently, so "
        "messages or positions may be lost.");
  }
  for (const std::string& name : state.damaged_snapshots) {
    if (!state.damage.empty()) break;
    findings.push_back({.id = "raft-snapshot-skipped",
                        .effect = Effect::kHarmless,
                        .file = directory + "/snapshots/" + name,
                        .cause = "A snapshot is damaged. The node does not need it, because the "
                                 "log goes back far enough."});
  }
}

// Releases before 0.22.0 do not know the field, and skip it (cluster.md 1.3).
void CheckTimeFormat(const NodeState& state, const std::string& directory,
                     const std::optional<Releases>& releases, Findings& findings) {
  constexpr Releases kRefusing = {{0, 22, 0}, {0, 25, 3}};
  if (!state.has_binary_time) return;
  Finding finding{.id = "raft-time-format",
                  .effect = Effect::kHarmless,
                  .file = directory,
                  .cause =
                      "Entries of the Raft log store their time in 15 bytes, which only 0.25.4 "
                      "and later can decode. Releases 0.22.0 to 0.25.3 fail on these entries."};
  if (releases && releases->Overlaps(kRefusing)) {
    finding.effect = state.starts_on_binary_time ? Effect::kNoStart : Effect::kUnpredictable;
    finding.depends_on_release = !kRefusing.Contains(*releases);
    finding.advice =
        "Start the node with 0.25.4 or later. For an earlier release, copy its "
        "directories with atrest reseal, which writes the usual form of the time.";
  }
  findings.push_back(std::move(finding));
}

Finding LockedLogFinding(const std::string& directory) {
  return {.id = "raft-log-locked",
          .effect = Effect::kNotUnderstood,
          .file = directory,
          .cause =
              "Entries of the Raft log could not be decrypted, so its messages and positions are "
              "unknown.",
          .advice = "Add the node's key with --key-file. Each node can have its own key."};
}

void CompareWithNode(const NodeState& own, const std::string& own_directory, const NodeState& other,
                     const std::string& other_directory, Findings& findings) {
  if (std::pair(other.last_term, other.last_index) <= std::pair(own.last_term, own.last_index))
    return;
  const std::string advice = "Use the node of " + other_directory +
                             " instead, or start the whole cluster and let this node catch up.";
  const size_t before = findings.size();
  for (const auto& [name, channel] : other.channels) {
    if (own.locked + other.locked > 0) break;
    const auto found = own.channels.find(name);
    const uint64_t last =
        found == own.channels.end() || found->second.id < channel.id ? 0 : found->second.last;
    if (channel.last <= last) continue;
    findings.push_back({.id = ids::kNodeBehind,
                        .effect = Effect::kMissing,
                        .stream = name,
                        .cause = "The node of " + own_directory + " is behind the node of " +
                                 other_directory + ", and lacks messages.",
                        .advice = advice,
                        .messages = channel.last - last});
  }
  if (findings.size() > before) return;
  const bool is_known = own.locked + other.locked == 0 && other.is_complete();
  const auto positions_of = [](const NodeState& state) {
    std::map<std::pair<std::string, std::string>, std::pair<uint64_t, size_t>> positions;
    std::vector<stores::Consumer> durables;
    for (const auto& [name, subscriptions] : state.durables)
      stores::AppendDurables(name, subscriptions, durables);
    for (const stores::Consumer& it : durables)
      positions[{it.stream, it.id}] = {it.last_sent, it.unacknowledged.size()};
    return positions;
  };
  if (is_known && positions_of(own) == positions_of(other)) return;
  findings.push_back({.id = ids::kNodeBehind,
                      .effect = is_known ? Effect::kMissing : Effect::kNotUnderstood,
                      .cause = "The node of " + own_directory + " is behind the node of " +
                               other_directory +
                               (is_known ? ", and has outdated subscription positions."
                                         : ". What it lacks could not be read."),
                      .advice = advice});
}

class StanNodeCheck {
 public:
  StanNodeCheck(env::FileSystem& files, const NodeRequest& request,
                const diagnosis::StoreSummary& summary, const Commands& commands, Analysis& result)
      : files_(files),
        request_(request),
        summary_(summary),
        commands_(commands),
        result_(result),
        findings_(result.findings) {}

  Status Run() {
    const auto& server = summary_.found.server;
    const bool is_node = server && !server->node_id.empty();
    if (request_.is_clustered && server && !is_node) {
      findings_.push_back(
          {.id = "not-a-cluster-store",
           .effect = Effect::kNoStart,
           .cause = "A single server wrote this store. A cluster node exits with \"cannot restart "
                    "server in clustered mode if it was not previously clustered\".",
           .advice = "Start the server without cluster options, or write the directories of a "
                     "cluster from this store, with the IDs of its nodes:",
           .command = commands_.Rescue("--nodes a,b,c")});
    } else if (!request_.raft_logs.empty()) {
      if (server || !summary_.channels.empty()) ATREST_TRY(CheckLogs());
    } else if (is_node && request_.needs_log && request_.predicts_server) {
      findings_.push_back({.id = "raft-log-not-checked",
                           .effect = Effect::kUnpredictable,
                           .cause =
                               "This is the store of a cluster node. Its Raft directory was not "
                               "checked, but decides "
                               "whether the node starts. It also holds the durable subscriptions, "
                               "which a single server on this store would not have.",
                           .advice = "Name the node's Raft directory (its -cluster_log_path), even "
                                     "if it is empty or gone:",
                           .command = commands_.Of("inspect", "--raft-log DIRECTORY")});
    }
    if (!PreventsFirstStart(findings_)) return {};
    for (StreamOutcome& stream : result_.streams)
      stream.served_at_first_start = stream.served_at_second_start = 0;
    return {};
  }

 private:
  std::string DirectoryOf(const std::string& given) const {
    if (!summary_.found.server) return given;
    const std::string inner = given + "/" + summary_.found.server->cluster_id;
    return files_.Exists(inner) && !files_.Exists(given + "/" + stores::kRaftLogName) ? inner
                                                                                      : given;
  }

  std::string Rebuild() const {
    return commands_.Rescue("--raft-log " + report::ShellWord(request_.raft_logs.front()));
  }

  Status CheckLogs() {
    const std::string directory = DirectoryOf(request_.raft_logs.front());
    const std::vector<stores::Secret> keys = request_.predicts_server && request_.server_key
                                                 ? std::vector{*request_.server_key}
                                                 : request_.all_keys;
    ATREST_ASSIGN(const NodeState own, stores::ReadNodeState(files_, directory, keys));
    CheckRaftLog(own, directory, Rebuild(), findings_);
    CheckTimeFormat(own, directory, request_.releases, findings_);
    if (own.has_binary_time && request_.releases)
      result_.assumptions.release +=
          " It reads Raft entries like " + ToText(*request_.releases) + ".";
    CheckKey(own, directory);
    if (own.is_complete()) CompareWithStore(own);
    // The caller has read the log itself, but a running server may have changed it since.
    if (!own.is_complete() && !request_.predicts_server && own.locked == 0) {
      findings_.push_back(
          {.id = "not-analyzed",
           .effect = Effect::kNotUnderstood,
           .file = directory,
           .cause =
               "The Raft log is empty or damaged, so messages that only it held are unknown."});
    }
    for (size_t i = 1; i < request_.raft_logs.size(); ++i) {
      const std::string other_directory = DirectoryOf(request_.raft_logs[i]);
      ATREST_ASSIGN(const NodeState other,
                    stores::ReadNodeState(files_, other_directory, request_.all_keys));
      if (other.is_empty || other.has_only_snapshot || !other.damage.empty()) {
        findings_.push_back({.id = "other-node-unread",
                             .effect = Effect::kNotUnderstood,
                             .file = other_directory,
                             .cause = "The Raft directory of another node is missing, empty or "
                                      "damaged, so that node may have had more messages."});
      } else if (!own.is_empty && own.damage.empty()) {
        CompareWithNode(own, directory, other, other_directory, findings_);
      }
    }
    if (own.members > request_.raft_logs.size()) {
      findings_.push_back({.id = "other-nodes-not-checked",
                           .effect = Effect::kHarmless,
                           .cause = "The cluster has " + std::to_string(own.members) +
                                    " nodes, and a node that was down lacks the newest "
                                    "messages. To compare this node with the others, add their "
                                    "Raft directories, each with --raft-log."});
    }
    return {};
  }

  void CheckKey(const NodeState& own, const std::string& directory) {
    if (own.encrypted == 0) return;
    if (request_.predicts_server && request_.server_key && own.locked > 0) {
      findings_.push_back(
          {.id = "raft-log-wrong-key",
           .effect = Effect::kNoStart,
           .file = directory,
           .cause = "The key does not decrypt " + std::to_string(own.locked) + " of the " +
                    std::to_string(own.encrypted) +
                    " encrypted entries that the node reads when it starts. They have another key "
                    "or are damaged. "
                    "The node exits with \"message authentication failed\".",
           .advice = std::string("Try the node's other keys. ") + kRejoin + kRebuild,
           .command = Rebuild()});
    } else if (own.locked > 0) {
      findings_.push_back(LockedLogFinding(directory));
    } else if (request_.predicts_server && !request_.server_key) {
      findings_.push_back({.id = "raft-log-not-decrypted",
                           .effect = Effect::kServedWrongly,
                           .file = directory,
                           .cause = "A node without encryption enabled skips the encrypted entries "
                                    "of its Raft log, and loses the durable subscriptions.",
                           .advice = "Start the node with -encrypt and its key."});
    }
  }

  // The snapshot holds no messages, and a starting node asks the leader for those that it lacks.
  void CheckSnapshot(const std::string& name, const LoggedChannel& logged, bool is_stored,
                     uint64_t stored_last) {
    const uint64_t first = std::max(stored_last + 1, logged.snapshot_first);
    if (first > logged.snapshot_last) return;
    const bool stops = is_stored && !request_.proceeds_on_restore_failure;
    findings_.push_back(
        {.id = "store-behind-snapshot",
         .effect = stops ? Effect::kNoStart : Effect::kNotServed,
         .stream = name,
         .cause = stops ? "The store is older than the node's Raft snapshot. Unless another node "
                          "is already the leader, "
                          "this node exits with \"unable to restore messages\"."
                        : "The store is older than the node's Raft snapshot, and the node does not "
                          "replay the messages that the snapshot covers.",
         .advice = std::string(kRejoin) + kRebuild,
         .command = Rebuild(),
         .messages = logged.snapshot_last - first + 1});
    const uint64_t end = logged.first_in_log == 0
                             ? logged.snapshot_last
                             : std::min(logged.snapshot_last, logged.first_in_log - 1);
    if (first > end) return;
    findings_.push_back(
        {.id = "messages-not-on-node",
         .effect = Effect::kMissing,
         .stream = name,
         .cause = "The Raft snapshot counts messages that are neither in the store nor in the log. "
                  "Only another node or a newer copy can have them.",
         .messages = end - first + 1});
  }

  void CompareWithStore(const NodeState& own) {
    std::map<std::string, uint64_t> stored;  // The last sequence of each channel that stays.
    for (const diagnosis::ChannelSummary& channel : summary_.channels) {
      if (own.IsDeletedInStore(channel.name)) {
        findings_.push_back({.id = "channel-deleted-in-log",
                             .effect = Effect::kHarmless,
                             .stream = channel.name,
                             .cause = "The cluster has deleted a channel that the store still "
                                      "holds. The node removes it when it starts."});
        continue;
      }
      stored[channel.name] = channel.last;
      const auto logged = own.channels.find(channel.name);
      if (channel.last <= (logged == own.channels.end() ? 0 : logged->second.last)) continue;
      findings_.push_back({.id = "raft-log-behind-store",
                           .effect = Effect::kMissing,
                           .stream = channel.name,
                           .cause =
                               "The store has messages that the Raft log does not know, so the log "
                               "is an older copy or belongs to another cluster. "
                               "Durable subscriptions may be missing or have outdated positions.",
                           .advice = std::string(kRejoin) + kRebuild,
                           .command = Rebuild()});
    }
    std::map<std::string, StreamOutcome> streams;
    for (StreamOutcome& stream : result_.streams) {
      if (stored.contains(stream.name)) streams[stream.name] = std::move(stream);
    }
    for (const auto& [name, logged] : own.channels) {
      const bool is_stored = stored.contains(name);
      CheckSnapshot(name, logged, is_stored, stored[name]);
      StreamOutcome& stream = streams[name];
      stream.name = name;
      AddReplayed(own, logged, stored[name], stream);
    }
    result_.streams.clear();
    for (auto& [name, stream] : streams) result_.streams.push_back(std::move(stream));
  }

  void AddReplayed(const NodeState& own, const LoggedChannel& logged, uint64_t stored_last,
                   StreamOutcome& stream) {
    std::vector<stores::Consumer> durables;
    if (own.durables.contains(stream.name))
      stores::AppendDurables(stream.name, own.durables.at(stream.name), durables);
    for (const stores::Consumer& it : durables)
      stream.consumers.push_back(
          {stream.name, it.id, it.ack_floor, it.last_sent, it.unacknowledged.size(), ""});
    const uint64_t before = std::max(stored_last, logged.snapshot_last);
    stream.last_sequence = std::max(stream.last_sequence, logged.last);
    if (logged.last <= before) return;
    if (stream.held == 0) stream.first_sequence = before + 1;
    stream.held += logged.last - before;
    // The limits may remove older messages during the replay, which the dry run does not cover.
    stream.served_at_first_start = stream.served_at_second_start = std::nullopt;
    findings_.push_back(
        {.id = "store-behind-log",
         .effect = Effect::kHarmless,
         .stream = stream.name,
         .cause = "Some messages are only in the Raft log. The node replays them when the cluster "
                  "starts, so keep the Raft directory with the store.",
         .messages = logged.last - before});
  }

  env::FileSystem& files_;
  const NodeRequest& request_;
  const diagnosis::StoreSummary& summary_;
  const Commands& commands_;
  Analysis& result_;
  Findings& findings_;
};

}  // namespace

Status AddStanNodeFindings(env::FileSystem& files, const NodeRequest& request,
                           const diagnosis::StoreSummary& summary, const Commands& commands,
                           Analysis& result) {
  return StanNodeCheck(files, request, summary, commands, result).Run();
}

bool PreventsFirstStart(const Findings& findings) {
  return std::ranges::any_of(
      findings, [](const Finding& it) { return it.effect == Effect::kNoStart && it.start == 1; });
}

Result<Findings> RaftDirectoryFindings(env::FileSystem& files,
                                       const std::vector<std::string>& directories,
                                       const std::vector<stores::Secret>& keys,
                                       const std::optional<Releases>& releases) {
  Findings findings;
  std::vector<NodeState> states;
  size_t newest = 0;
  for (const std::string& directory : directories) {
    ATREST_ASSIGN(NodeState state, stores::ReadNodeState(files, directory, keys));
    CheckRaftLog(state, directory, "", findings);
    CheckTimeFormat(state, directory, releases, findings);
    if (state.locked > 0 && !keys.empty()) findings.push_back(LockedLogFinding(directory));
    states.push_back(std::move(state));
    if (std::pair(states.back().last_term, states.back().last_index) >
        std::pair(states[newest].last_term, states[newest].last_index))
      newest = states.size() - 1;
  }
  for (size_t i = 0; i < states.size(); ++i) {
    if (!states[i].is_empty && states[i].damage.empty())
      CompareWithNode(states[i], directories[i], states[newest], directories[newest], findings);
  }
  return findings;
}

}  // namespace atrest::analysis
