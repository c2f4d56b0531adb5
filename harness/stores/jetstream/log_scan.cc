#include "harness/stores/jetstream/log_scan.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/nats/subjects.h"
#include "harness/stores/jetstream/cluster_nodes.h"

namespace atrest::stores::jetstream {
namespace {

// Sorts the removed messages into the stages of a LogScan.
class RemovalCollector {
 public:
  explicit RemovalCollector(StreamScan& scan) : log_(scan.log), tail_(scan.log.tail) {
    // Each stage costs a pass over the stream, and their order matters only to limits.
    constexpr uint64_t kStagesMax = 128;
    const StreamRules& rules = scan.rules;
    const bool has_limits =
        rules.max_messages > 0 || rules.max_bytes > 0 || rules.max_messages_per_subject > 0;
    const uint64_t span = tail_.last.sequence - tail_.stored_last.sequence;
    log_.stage_width = std::max<uint64_t>(1, has_limits ? span / kStagesMax + 1 : span);
  }

  // REQUIRES: the sequences ascend.
  void See(uint64_t sequence, std::string_view subject) {
    auto position = tail_.FindRemoval(sequence, subject);
    if (position == uint64_t{0}) log_.removed_by_snapshot.Add(sequence);
    if (!position) {
      position = tail_.uncommitted_removals.Find(sequence, subject);
      if (!position) return;
      log_.removed_if_committed.Add(sequence);
    }
    const uint64_t begin = tail_.stored_last.sequence;
    const uint64_t offset = std::max({*position, sequence, begin}) - begin;
    const uint64_t rest = offset % log_.stage_width;
    log_.stages[begin + offset + (rest == 0 ? 0 : log_.stage_width - rest)].Add(sequence);
  }

 private:
  LogScan& log_;
  const LogTail& tail_;
};

// The end of the blocks. Where the index goes further, the log may have what the blocks lack.
Place EndOfBlocks(const StreamScan& scan) {
  Place last;
  for (const BlockScan& block : scan.blocks) {
    if (block.is_locked) return scan.last;
    if (block.highest.sequence > last.sequence) last = block.highest;
  }
  const bool is_cut = !scan.missing.empty() && scan.missing.back().sequences.last() > last.sequence;
  return is_cut ? last : scan.last;
}

}  // namespace

void ScanLog(const StoreToRead& store, const StreamFolder& folder, const StreamFiles& files,
             const ClusterNodes& nodes,
             const std::function<void(const FoundMessage&, BlockScan&)>& add, StreamScan& scan) {
  const auto visit_records = [&](bool with_unindexed, const StoredStream::Visitor& visit) {
    for (const BlockScan& block : scan.blocks) {
      if (block.messages.empty()) continue;
      BlockFile file(store.tree, folder, files, block.number);
      BlockWalk walk(file.records(), folder.stream, block.number);
      std::optional<FoundMessage> message;
      std::optional<Unread> unread;
      for (uint64_t last = 0; walk.Next(message, unread) && file.status().ok();) {
        if (!message || !message->is_right || message->kind != FoundKind::kMessage) continue;
        if (message->sequence <= last || !block.messages.Contains(message->sequence)) continue;
        last = message->sequence;
        if (scan.tombstones.Contains(last)) continue;
        if (with_unindexed || !files.IsRemoved(block.number, last)) visit(last, message->subject);
      }
    }
  };
  const auto visit_stored = [&](const StoredStream::Visitor& visit) {
    visit_records(false, visit);
  };
  StoredStream stored{EndOfBlocks(scan), 0, visit_stored};
  for (const BlockScan& block : scan.blocks) stored.bytes += block.file_bytes;
  LogScan& log = scan.log;
  log.tail = nodes.TailOf(folder, files, stored);
  if (log.tail.group == nullptr) return;
  RemovalCollector removals(scan);
  if (log.tail.removals.depends_on_subjects() ||
      log.tail.uncommitted_removals.depends_on_subjects()) {
    // A server that rebuilds the index brings back what only the index had removed.
    visit_records(true, [&](uint64_t sequence, std::string_view subject) {
      removals.See(sequence, subject);
    });
  } else {
    for (const BlockScan& block : scan.blocks)
      block.messages.ForEach([&](uint64_t sequence) { removals.See(sequence, ""); });
  }
  if (!log.tail.initial_purges.empty()) {
    visit_stored([&](uint64_t sequence, std::string_view subject) {
      const auto matches = [&](const std::string& filter) {
        return nats::FilterMatches(filter, subject);
      };
      if (std::ranges::any_of(log.tail.initial_purges, matches)) log.initially_purged.Add(sequence);
    });
  }
  for (LogCursor cursor(log.tail); cursor.Next();) {
    add(cursor.message(), log.block);
    removals.See(cursor.message().sequence, cursor.message().subject);
  }
  if (stored.last.sequence == scan.last.sequence || log.tail.last.sequence < scan.last.sequence)
    return;
  // The log makes up for the end of the blocks, and a server applies it from there.
  scan.last = stored.last;
  std::erase_if(scan.missing, [&](MissingMessages& missing) {
    if (missing.sequences.empty()) return false;
    missing.sequences = missing.sequences.Without(log.block.messages);
    return missing.sequences.empty();
  });
}

Status ReadLogged(const StreamFolder& folder, const StreamScan& scan, MessageVisitor& visitor) {
  const LogTail& tail = scan.log.tail;
  if (tail.group == nullptr) return {};
  FoundMessage message;
  for (LogCursor cursor(tail); cursor.Next();) {
    message = cursor.message();
    message.stream = folder.shown;
    message.why_not_served = DescribeLogDoubt(cursor.doubt());
    message.is_deleted = tail.IsRemoved(message.sequence, message.subject);
    ATREST_TRY(visitor.See(message));
  }
  const auto report = [&](const std::string& why) {
    return visitor.See(
        Unread{folder.shown, tail.group->folder.path + "msgs", 0, 0, why, tail.log.is_locked});
  };
  if (!tail.log.loss.empty())
    ATREST_TRY(report("the Raft log may lack the newest messages: " + tail.log.loss));
  if (!tail.log.unknown.empty()) ATREST_TRY(report(tail.log.unknown + " has an unknown format"));
  if (!tail.missing) return {};
  return report("this node lacks the messages from sequence " +
                std::to_string(tail.missing->first) + " to " +
                std::to_string(tail.missing->second) + ", which its Raft snapshot lists");
}

}  // namespace atrest::stores::jetstream
