// What a cluster does with one stream of a node, and what the stream's Raft logs show.
#include <algorithm>
#include <string>
#include <utility>

#include "harness/base/text.h"
#include "harness/nats/settings.h"
#include "harness/stores/jetstream/source_notes.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/jetstream/cluster_findings.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

class ReplicaCheck {
 public:
  explicit ReplicaCheck(StreamCase& stream)
      : stream_(stream),
        facts_(stream.facts),
        tail_(facts_.scan.log.tail),
        node_(facts_.node),
        name_(js::QualifiedName(facts_.folder.account, facts_.folder.stream)),
        is_replicated_(facts_.settings.replicas > 1) {}

  void Run() {
    const ServerConfig* config = stream_.server.config;
    // A backup is restored through a server, which makes the metadata and the Raft groups anew.
    if (!js::NotesOf(facts_.tree).backups.empty()) return;
    const bool is_of_node = node_ != nullptr || is_replicated_ || facts_.surroundings.is_in_cluster;
    const bool is_single = config != nullptr && config->ClusteredBy().empty();
    if (is_single) {
      CheckOnSingleServer();
    } else if (js::NodeDirectoryOf(facts_.folder) && (is_of_node || config != nullptr)) {
      CheckMetadata(is_of_node);
    }
    if (tail_.group != nullptr) {
      WarnOfGap();
      CheckLog();
      if (!is_single) CheckEndOfLog();
      CheckPositions();
    } else if (is_replicated_ && !(is_single && MayBeOfSingleServer())) {
      ReportAbsentLog();
    }
    for (const auto& [consumer, log] : facts_.consumer_logs) CheckConsumerLog(consumer, log);
  }

 private:
  Finding& Add(const char* id, Effect effect, std::string cause) {
    Finding& finding = stream_.Add(id, effect, "", std::move(cause), Step::kNone);
    if (!IsSafe(effect)) RecommendSingleServer(stream_.commands, finding);
    return finding;
  }

  bool MayBeOfSingleServer() const {
    return node_ == nullptr && !facts_.surroundings.is_in_cluster &&
           js::NodeDirectoryOf(facts_.folder);
  }

  // Adds to the last finding that there may never have been a cluster.
  void MentionSingleServer() {
    if (!MayBeOfSingleServer()) return;
    Finding& finding = stream_.findings.back();
    finding.cause +=
        " The store has no files of a cluster. A single server leaves it so if it has accepted an "
        "update to several replicas (js-95).";
    finding.advice =
        "If this is the store of a single server, write a copy with one replica, and start the "
        "server on that copy. If it is that of a cluster node, add the stores of the other nodes "
        "to the command.";
  }

  void CheckOnSingleServer() {
    if (!is_replicated_) return;
    Add("replica-on-single-server", Effect::kNotServed,
        "The stream is replicated, and the configuration has no cluster. A server logs \"replicas "
        "> 1 not supported in non-clustered mode\" and starts without the stream.");
    MentionSingleServer();
    stream_.Lose(UINT64_MAX, 1);
  }

  void CheckMetadata(bool is_of_node) {
    if (!is_of_node) {
      Add("cluster-lacks-stream", Effect::kDeleted,
          "This is the store of a single server, and the configuration makes the server a node of "
          "a cluster. The cluster does not know the stream, and DELETES it about 30 seconds after "
          "the start (\"Detected orphaned stream\").");
      stream_.findings.back().command.clear();
      stream_.findings.back().advice =
          "Start the cluster with empty stores, and bring the stream over with `atrest restore "
          "STORE --to URL --target-config CONFIG_FILE --replicas 3`.";
      return stream_.Lose(UINT64_MAX, 1);
    }
    if (node_ == nullptr || node_->metadata.empty()) {
      Add("cluster-metadata-missing", Effect::kUnpredictable,
          "The stream seems to belong to a cluster node, but the cluster metadata (_js_/_meta_) is "
          "missing. Unless the other nodes have it, the cluster DELETES the stream about 30 "
          "seconds after the start (\"Detected orphaned stream\").");
      MentionSingleServer();
      stream_.served_first = stream_.served_second = std::nullopt;
      return;
    }
    const js::MetaGroup& metadata = node_->metadata.front().group;
    // Without its key, nothing is known about the metadata, which has a finding of its own.
    if (metadata.log.is_locked) return;
    const js::StreamAssignment* assigned = node_->FindAssignment(name_);
    if (assigned == nullptr) {
      ReportOrphan(metadata, "");
      return stream_.Lose(UINT64_MAX, 1);
    }
    CheckLoggedUpdates(metadata);
    CheckFormerLimits(metadata, assigned->stream);
    for (const js::ConsumerFiles& consumer : facts_.files.consumers) {
      const bool is_durable = nats::ConsumerSettings(consumer.meta.json).is_durable();
      if (is_durable && !assigned->consumers.contains(consumer.name))
        ReportOrphan(metadata, consumer.name);
    }
  }

  // The scan has sizes, subjects and ages only for the present limits, so this errs towards yes.
  bool MayExceed(const js::StreamRules& former, const js::StreamRules& latest) const {
    const auto exceeds = [&](auto amount, auto limit) {
      const auto present = latest.*limit;
      return former.*limit > 0 && (present == 0 || present > former.*limit) &&
             amount > former.*limit;
    };
    const uint64_t count = stream_.recovery.served.size();
    uint64_t bytes = 0;
    for (const js::BlockScan& block : facts_.scan.blocks) bytes += block.file_bytes;
    if (tail_.messages > 0 ||
        std::ranges::any_of(facts_.scan.blocks, &js::BlockScan::is_compressed))
      bytes = UINT64_MAX;
    return count > 0 && (exceeds(count, &js::StreamRules::max_messages) ||
                         exceeds(count, &js::StreamRules::max_messages_per_subject) ||
                         exceeds(bytes, &js::StreamRules::max_bytes) ||
                         exceeds(INT64_MAX, &js::StreamRules::max_age_ns));
  }

  void CheckFormerLimits(const js::MetaGroup& metadata, const js::Assignment& latest) {
    const auto former = metadata.first_configurations.find(name_);
    if (former == metadata.first_configurations.end() ||
        stream_.release >= release::kKeepsRaisedLimits ||
        !MayExceed(js::RulesOf(former->second), js::RulesOf(latest.configuration)))
      return;
    Add("replay-lowers-limit", Effect::kUnpredictable,
        "A limit of the stream was raised after the last snapshot of the cluster metadata. At "
        "their start, releases before 2.15 apply the old limit again, and DELETE any messages that "
        "exceed it (js-146).")
        .advice = "Write a store for a single server from the directories of all nodes.";
    stream_.served_first = stream_.served_second = std::nullopt;
  }

  void CheckLoggedUpdates(const js::MetaGroup& metadata) {
    if (metadata.updated.contains(name_) &&
        ForgetsUpdatedStream(stream_.release, metadata.created.contains(name_))) {
      Add("replay-forgets-stream", Effect::kDeleted,
          "The stream was updated after the last snapshot of the cluster metadata. Releases "
          "2.10.23 to 2.12.2 can forget such a stream at their start, and DELETE it about 30 "
          "seconds later (\"Detected orphaned stream\").")
          .advice =
          "Start the nodes with 2.12.3 or later, or write a store for a single server "
          "from the directories of all nodes.";
      stream_.Lose(UINT64_MAX, 1);
    }
    if (metadata.spread.contains(name_) && stream_.release < release::kHasStreamIndex) {
      Add("replay-empties-replica", Effect::kUnpredictable,
          "The stream got a further replica after the last snapshot of the cluster metadata. At "
          "its start, release 2.9 DELETES that replica, and restores only the messages in its Raft "
          "log. What clients get then depends on which node leads.")
          .advice = "Write a store for a single server from the directories of all nodes.";
      stream_.served_first = stream_.served_second = std::nullopt;
    }
    if (metadata.locked.contains(name_) &&
        release::kCrashOnLockedStream.Contains(stream_.release)) {
      Add("replay-crashes-server", Effect::kNoStart,
          "The stream was sealed, or has begun to deny deletes or purges, after the last snapshot "
          "of the cluster metadata. Releases 2.9.9 to 2.9.14 fail to undo that at their start, and "
          "panic with \"nil pointer dereference\".")
          .advice =
          "Start the nodes with a later release, or write a store for a single server "
          "from the directories of all nodes.";
    }
  }

  // CONSUMER is empty for the stream itself.
  void ReportOrphan(const js::MetaGroup& metadata, const std::string& consumer) {
    const std::string kind = consumer.empty() ? "stream" : "consumer";
    if (metadata.is_complete() &&
        metadata.deleted.contains(consumer.empty() ? name_ : name_ + "/" + consumer)) {
      Add("unfinished-deletion", Effect::kHarmless,
          "A client has deleted this " + kind + ". The node removes its files at the next start.");
    } else {
      Add(consumer.empty() ? "cluster-lacks-stream" : "cluster-lacks-consumer",
          metadata.is_complete() ? Effect::kDeleted : Effect::kUnpredictable,
          "The cluster metadata on this node does not list the " + kind +
              ". A cluster DELETES what its metadata does not list about 30 seconds after the "
              "start (\"Detected orphaned\").");
    }
    stream_.findings.back().consumer = consumer;
  }

  // A cluster restores a replica that is gone as a whole, but not a part of one.
  void WarnOfGap() {
    const bool loses_part = std::ranges::any_of(stream_.findings, [](const Finding& it) {
      return (it.effect == Effect::kMissing || it.effect == Effect::kDeleted) &&
             it.consumer.empty() && !it.file.empty();
    });
    if (!stream_.is_loaded || !loses_part) return;
    Add("gap-can-spread", Effect::kHarmless,
        "A cluster does not fill a gap in the older messages of one replica. " +
            std::string(kGapSpreads) + " Only a merge with the other nodes fills it.");
  }

  void ReportAbsentLog() {
    if (js::NodeDirectoryOf(facts_.folder)) {
      Add("raft-log-missing",
          stream_.release < release::kWritesBlocksLate ? Effect::kUnpredictable
                                                       : Effect::kNotUnderstood,
          "The stream is replicated, but this node has no Raft log for it. The newest "
          "acknowledged messages may have been only in that log.");
      MentionSingleServer();
    } else if (stream_.release >= release::kWritesBlocksLate) {
      Finding& finding =
          Add("raft-log-not-given", Effect::kNotUnderstood,
              "The stream is replicated, and its Raft log is not among the given files. After a "
              "kill, the newest acknowledged messages are only in that log.");
      finding.advice = "Run this command again on the whole store_dir of the node.";
      finding.command.clear();
    }
  }

  // Returns whether LOG was read to its end.
  bool CheckReadable(const js::RaftLogState& log, Effect effect_of_loss) {
    if (log.is_locked) {
      stream_.Add("raft-log-locked", Effect::kNotUnderstood, "",
                  "No given key decrypts the Raft log, which may hold the newest changes.",
                  Step::kFindKey);
    } else if (!log.unknown.empty()) {
      stream_.Add("raft-format-unknown", Effect::kNotUnderstood, "",
                  "The Raft log may hold the newest changes, and " + log.unknown +
                      " has an unknown format.",
                  Step::kNone);
      stream_.findings.back().advice = "Use a release of atrest that knows this server.";
    } else if (!log.loss.empty()) {
      Add("raft-log-damaged", effect_of_loss,
          "The Raft log is incomplete: " + log.loss +
              ". Changes that were only in the log are lost unless another node has them.");
    } else {
      return true;
    }
    return false;
  }

  void CheckLog() {
    if (!CheckReadable(tail_.log, Effect::kMissing))
      stream_.served_first = stream_.served_second = std::nullopt;
    // Blocks that no key decrypts have their own findings, and may hold these messages.
    const bool is_locked = std::ranges::any_of(facts_.scan.damage, &stores::Unread::is_locked);
    if (tail_.missing && !is_locked) {
      const auto [first, last] = *tail_.missing;
      Add(ids::kNodeBehind, Effect::kMissing,
          "The node lacks messages from sequence " + std::to_string(first) + " to " +
              std::to_string(last) +
              ", which its Raft snapshot lists. Only another node can supply them.")
          .messages = last - first + 1;
    }
    if (tail_.messages > 0 && !is_locked) {
      Finding& finding =
          Add("only-in-raft-log", Effect::kHarmless,
              "The newest messages are only in the Raft log of the stream, as is usual after a "
              "kill. A cluster stores them at its start, so keep the directory _js_.");
      finding.messages = tail_.messages;
    }
    if (tail_.forgotten_rejections > 0) {
      Add("replay-repeats-messages", Effect::kUnpredictable,
          "The node has rejected " + Counted(tail_.forgotten_rejections, "message", "messages") +
              " since its last Raft snapshot. A server miscounts them at its start, and may store "
              "as many of the newest messages a second time.");
      stream_.served_first = stream_.served_second = std::nullopt;
    }
    if (tail_.has_wrong_last_id && stream_.release >= release::kStrictRecovery) {
      Add("replay-stops-stream", Effect::kUnpredictable,
          "The Raft log has a message whose Nats-Expected-Last-Msg-Id may be wrong. From 2.14 on, "
          "a node then logs \"last msgid mismatch\" and stops the stream, at every start.");
      stream_.served_first = stream_.served_second = std::nullopt;
    }
    if (tail_.has_partial_purge && stream_.release < release::kHasStreamIndex) {
      Add("replay-purges-stream", Effect::kUnpredictable,
          "The Raft log has a purge of a part of the stream. At their start, releases up to "
          "2.9.17 DELETE every message that is older than that purge.");
      stream_.served_first = stream_.served_second = std::nullopt;
    }
  }

  // A server does not cut a stream whose log is empty, or ends with its snapshot.
  void CheckEndOfLog() {
    const js::RaftLogState& log = tail_.log;
    const std::optional<bool> syncs_always = stream_.server.syncs_always;
    if (stream_.release < release::kRebuildsFromLog || !syncs_always.value_or(true)) return;
    if (!is_replicated_ || log.is_locked || !log.unknown.empty()) return;
    if (log.last_index == js::SnapshotIndexOf(log.snapshot).value_or(0)) return;
    const uint64_t count =
        stream_.recovery.served.Within({tail_.logged_last + 1, UINT64_MAX}).size();
    if (count == 0) return;
    Finding& finding = Add(
        ids::kStreamAheadOfLog, syncs_always ? Effect::kDeleted : Effect::kUnpredictable,
        "The Raft log ends before the stream, as in a copy of a running node. With "
        "`sync_interval: always`, a node of 2.15 or later cuts the stream back to its log, which "
        "DELETES the later messages unless another node's log has them (js-94).");
    finding.messages = count;
    finding.advice =
        "Do not start the node with `sync_interval: always`. Write a store for a single server "
        "from the "
        "directories of all nodes, or pass them to `atrest restore` for a new cluster.";
    stream_.Lose(count, 1);
    if (syncs_always) return;
    finding.cause += " Add --config to have the setting checked.";
    stream_.served_first = stream_.served_second = std::nullopt;
  }

  void CheckPositions() {
    const uint64_t last = std::max(tail_.last.sequence, stream_.recovery.last_sequence);
    if (!tail_.log.loss.empty() || !tail_.log.unknown.empty()) return;
    for (const js::ConsumerFiles& consumer : facts_.files.consumers) {
      const auto& state = consumer.state;
      if (!state || state->delivered.consumer == 0 || state->delivered.stream <= last) continue;
      if (js::IsImpossiblePosition(state->delivered.stream, last)) continue;
      Add(ids::kConsumerAheadOfNode, Effect::kUnpredictable,
          "The consumer is at sequence " + std::to_string(state->delivered.stream) +
              ", but this node has the stream only up to " + std::to_string(last) +
              ". Unless another node has the rest, those messages are lost.")
          .consumer = consumer.name;
    }
  }

  void CheckConsumerLog(const std::string& consumer, const js::RaftLogState& log) {
    if (CheckReadable(log, Effect::kUnpredictable)) return;
    stream_.findings.back().consumer = consumer;
  }

  StreamCase& stream_;
  const StreamFacts& facts_;
  const js::LogTail& tail_;
  const js::ClusterNode* const node_;
  const std::string name_;
  const bool is_replicated_;
};

}  // namespace

void AddReplicaFindings(StreamCase& stream) { ReplicaCheck(stream).Run(); }

}  // namespace atrest::analysis::jetstream
