#include "harness/tools/analysis/jetstream/stream_outcome.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"
#include "harness/tools/analysis/jetstream/cluster_findings.h"
#include "harness/tools/analysis/jetstream/release_findings.h"
#include "harness/tools/analysis/jetstream/unconverted_blocks.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

// Reads the block that holds SEQUENCE up to that message, unless it is the block's last.
int64_t TimeOf(const StreamFacts& facts, uint64_t sequence) {
  if (facts.scan.log.block.messages.Contains(sequence)) {
    for (js::LogCursor cursor(facts.scan.log.tail); cursor.Next();) {
      if (cursor.message().sequence == sequence) return cursor.message().timestamp_ns;
    }
  }
  const auto block = std::ranges::find_if(
      facts.scan.blocks, [&](const js::BlockScan& it) { return it.messages.Contains(sequence); });
  if (block == facts.scan.blocks.end()) return 0;
  if (block->last.sequence == sequence) return block->last.timestamp_ns;
  js::BlockFile file(facts.tree, facts.folder, facts.files, block->number);
  js::BlockWalk walk(file.records(), facts.folder.stream, block->number);
  std::optional<stores::FoundMessage> message;
  std::optional<stores::Unread> unread;
  while (walk.Next(message, unread) && file.status().ok()) {
    if (message && message->is_right && message->sequence == sequence) return message->timestamp_ns;
  }
  return 0;
}

stores::FoundConsumer PositionOf(const std::string& stream, const js::ConsumerFiles& files) {
  stores::FoundConsumer consumer;
  consumer.stream = stream;
  consumer.name = files.name;
  if (files.state) {
    consumer.acknowledged = files.state->acknowledged.stream;
    consumer.delivered = files.state->delivered.stream;
    consumer.pending = files.state->pending.size();
  } else if (files.meta.key && !files.meta.key->opened) {
    consumer.remark = "no given key decrypts it";
  } else {
    consumer.remark = "nothing was delivered yet, or its state is lost";
  }
  return consumer;
}

StreamOutcome ContentsOf(const StreamFacts& facts, const js::Recovery& recovery) {
  const js::Sequences held = recovery.Held();
  StreamOutcome outcome{facts.folder.shown};
  outcome.held = held.size();
  outcome.expired = recovery.Count(js::Removal::kTooOld) + recovery.Count(js::Removal::kPastTtl);
  outcome.first_sequence = held.first();
  outcome.last_sequence = std::max(recovery.last_sequence, facts.scan.last.sequence);
  outcome.last_held = held.last();
  outcome.first_ns = TimeOf(facts, held.first());
  outcome.last_ns = TimeOf(facts, held.last());
  for (const js::BlockScan& block : facts.scan.blocks) {
    outcome.is_locked |= block.is_locked;
    outcome.stored_bytes += block.file_bytes;
    outcome.removed += block.messages.size() + block.erased.size();
  }
  outcome.removed += facts.scan.log.block.messages.size();
  outcome.removed -= outcome.held;
  for (const js::ConsumerFiles& consumer : facts.files.consumers) {
    auto& found = outcome.consumers.emplace_back(PositionOf(outcome.name, consumer));
    if (js::IsImpossiblePosition(std::max(found.delivered, found.acknowledged),
                                 outcome.last_sequence))
      found.remark = "its position is far beyond the stream";
  }
  return outcome;
}

}  // namespace

AnalysedStream AnalyzeStream(const stores::StoreToRead& store, const js::StreamFolder& folder,
                             const Surroundings& surroundings, const StoreContext& context) {
  js::Keyring keys(store.keys);
  js::StreamFiles files = js::ReadStreamFiles(store.tree, folder, keys);
  auto consumer_logs = context.nodes.ReplayConsumers(folder, files);
  const js::StreamScan scan =
      js::ScanStream(store, folder, files, context.question.now_ns, &context.nodes);
  if (context.observe) context.observe(folder, files, scan);
  StreamFacts facts{store.tree, folder, files, scan, surroundings};
  facts.node = context.nodes.NodeOf(folder);
  facts.consumer_logs = std::move(consumer_logs);
  facts.Complete();
  FindingsByRelease findings(context.ranges);
  js::Recovery recovery;
  std::optional<Release> recovered_by;
  std::optional<uint64_t> served_first;
  std::optional<uint64_t> served_second;
  for (const Releases& range : context.ranges) {
    const Release release = range.first;
    if (!recovered_by || js::ReleasesToTry(*recovered_by, release).size() > 1) {
      recovery = js::Recover(files, scan, {release, IsConverted(files, context.server)});
    }
    StreamCase stream{facts, context.server, context.question.commands, range.first, recovery};
    stream.served_first = stream.served_second = recovery.served.size();
    AddMetafileFindings(stream);
    AddBlockFindings(stream);
    AddRecoveryFindings(stream);
    AddUnconvertedBlockFindings(stream);
    AddConsumerFindings(stream);
    AddReplicaFindings(stream);
    const bool is_first = !recovered_by;
    served_first =
        is_first || served_first == stream.served_first ? stream.served_first : std::nullopt;
    served_second =
        is_first || served_second == stream.served_second ? stream.served_second : std::nullopt;
    recovered_by = release;
    findings.Add(std::move(stream.findings));
  }
  AnalysedStream result{ContentsOf(facts, recovery), std::move(findings).Combined()};
  result.outcome.served_at_first_start = served_first;
  result.outcome.served_at_second_start = served_second;
  return result;
}

}  // namespace atrest::analysis::jetstream
