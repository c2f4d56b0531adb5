#include "harness/tools/copies/jetstream/passed_messages.h"

#include <algorithm>
#include <set>
#include <vector>

#include "harness/stores/jetstream/consumer_log.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/copies/jetstream/merged_cursor.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::ConsumerFiles;
using stores::jetstream::ConsumerState;
using stores::jetstream::Sequences;

// After MergeConsumers, all readable copies of a consumer are alike.
std::vector<ConsumerFiles> ConsumersOf(const MergedStream& merged) {
  std::vector<ConsumerFiles> consumers;
  std::set<std::string> names;
  for (const StreamCopy* copy : merged.copies) {
    for (const ConsumerFiles& it : copy->files.consumers) {
      if (!it.meta.json.empty() && names.insert(it.name).second) consumers.push_back(it);
    }
  }
  return consumers;
}

}  // namespace

void MoveBack(uint64_t position, uint64_t floor, ConsumerState& state) {
  const auto is_beyond = [&](const auto& entry) { return entry.first > position; };
  std::erase_if(state.pending, is_beyond);
  std::erase_if(state.redelivered, is_beyond);
  state.delivered.stream = std::min(state.delivered.stream, position);
  state.acknowledged.stream = std::min({state.acknowledged.stream, position, floor});
}

Sequences FinishedByAll(const MergedStream& merged, const Sequences& messages,
                        const Sequences& withdrawn) {
  if (messages.empty()) return {};
  std::vector<ConsumerFiles> consumers = ConsumersOf(merged);
  const auto is_withdrawn = [&](const auto& entry) { return withdrawn.Contains(entry.first); };
  for (ConsumerFiles& consumer : consumers) {
    if (!consumer.state) continue;
    std::erase_if(consumer.state->pending, is_withdrawn);
    std::erase_if(consumer.state->redelivered, is_withdrawn);
  }
  const stores::jetstream::Acknowledgements acknowledgements(consumers);
  Sequences finished;
  const stores::Workers alone;
  for (MergedCursor cursor({merged.copies.begin(), merged.copies.end()}, alone); cursor.Next();) {
    const stores::FoundMessage& it = cursor.message();
    if (messages.Contains(it.sequence) &&
        acknowledgements.Of(it.sequence, it.subject) != stores::jetstream::Acknowledged::kNo)
      finished.Add(it.sequence);
  }
  return finished;
}

std::map<std::string, Sequences> PassedMessages(const MergedStream& merged, const Sequences& kept) {
  std::map<std::string, Sequences> passed;
  for (const ConsumerFiles& consumer : ConsumersOf(merged)) {
    if (!merged.undelivered.contains(consumer.name) || !consumer.state) continue;
    const ConsumerState& state = *consumer.state;
    const Sequences behind =
        merged.undelivered.at(consumer.name).SharedWith(kept).Within({0, state.position()});
    behind.ForEach([&](uint64_t sequence) {
      if (!state.pending.contains(sequence)) passed[consumer.name].Add(sequence);
    });
  }
  return passed;
}

void ReturnToUndelivered(MergedStream& merged) {
  for (const auto& [name, passed] : PassedMessages(merged, HeldByAny(merged.copies))) {
    if (merged.rewound.contains(name)) continue;
    const uint64_t first = passed.first();
    for (StreamCopy* copy : merged.copies) {
      for (ConsumerFiles& consumer : copy->files.consumers) {
        if (consumer.name != name || !consumer.state) continue;
        MoveBack(first - 1, first - 1, *consumer.state);
        consumer.state_bytes = EncodeConsumerState(*consumer.state);
      }
    }
    merged.remarks.to_check.push_back(
        "consumer " + name + " had passed messages that were kept. It was set back to sequence " +
        std::to_string(first) +
        ", so it may repeat messages that it has finished. `atrest rescue --rewind` chooses "
        "another sequence");
  }
}

}  // namespace atrest::rescue
