#include "harness/tools/copies/jetstream/earlier_streams.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/copies/jetstream/bucket_keys.h"
#include "harness/tools/copies/jetstream/doubtful_messages.h"
#include "harness/tools/copies/jetstream/merged_cursor.h"
#include "harness/tools/copies/jetstream/older_copies.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::Sequences;

Sequences Shifted(const Sequences& sequences, uint64_t offset) {
  Sequences shifted;
  sequences.ForEach([&](uint64_t sequence) { shifted.Add(sequence + offset); });
  return shifted;
}

// Only what the output and the account of the records need is carried over.
void Renumber(uint64_t offset, StreamCopy& copy) {
  const StreamContents& old = copy.contents;
  StreamContents moved;
  for (const auto part : {&StreamContents::held, &StreamContents::recorded,
                          &StreamContents::repeated, &StreamContents::oversized})
    moved.*part = Shifted(old.*part, offset);
  for (const auto& [proof, messages] : old.proofs)
    moved.proofs.Add(proof, Shifted(messages, offset));
  for (const auto& [doubt, messages] : old.set_aside)
    moved.set_aside[doubt] = Shifted(messages, offset);
  moved.repeats = old.repeats;
  moved.tail = old.tail;
  moved.has_index = old.has_index;
  moved.unexplained = {{1, offset}};
  moved.last = {old.last.sequence + offset, old.last.timestamp_ns};
  copy.contents = std::move(moved);
  copy.offset = offset;
  copy.files.consumers.clear();
  copy.findings.clear();
  copy.backup = nullptr;
}

void SetAsidePresentKeys(const std::vector<StreamCopy*>& copies, const MergedStream& merged) {
  const stores::Workers alone;
  std::set<std::string> keys;
  for (MergedCursor cursor({merged.copies.begin(), merged.copies.end()}, alone); cursor.Next();)
    keys.insert(cursor.message().subject);
  for (StreamCopy* copy : copies) {
    Sequences replaced;
    for (CopyCursor cursor(*copy, alone); cursor.Next();) {
      if (keys.contains(cursor.message().subject)) replaced.Add(cursor.message().sequence);
    }
    AddDoubt(stores::jetstream::Doubt::kOtherStream, copy->contents.Release(replaced),
             copy->contents.set_aside);
  }
}

}  // namespace

void SplitOffEarlierStream(const Sequences& messages, StreamCopy& copy, MergedStream& merged) {
  copy.leftover = std::make_shared<StreamCopy>(copy);
  StreamContents& contents = copy.contents;
  StreamContents& own = copy.leftover->contents = {.held = messages};
  own.recorded = messages;
  own.last = {messages.last(), contents.last.timestamp_ns};
  own.tail = contents.tail;
  merged.earlier.push_back(copy.leftover.get());
  contents.held = contents.held.Without(messages);
  contents.recorded = contents.recorded.Without(messages);
  contents.doubts = DoubtsAbout(contents.held, contents.doubts);
  // The copy has never had the present messages with these sequences.
  contents.unexplained.insert(contents.unexplained.begin(), {1, messages.last()});
}

std::vector<std::vector<StreamCopy*>> EarlierStreamsOf(const MergedStream& merged) {
  std::vector<StreamCopy*> copies = merged.earlier;
  copies.insert(copies.end(), merged.deleted.begin(), merged.deleted.end());
  std::ranges::stable_sort(copies, std::greater(), [](const auto* it) { return CreatedNs(*it); });
  std::vector<std::vector<StreamCopy*>> streams;
  for (StreamCopy* copy : copies) {
    const auto own = std::ranges::find_if(streams, [&](const auto& stream) {
      return !copy->on_other_servers.contains(stream.front()) &&
             !AreOtherStreams(*copy, *stream.front());
    });
    (own != streams.end() ? *own : streams.emplace_back()).push_back(copy);
  }
  return streams;
}

Sequences AppendEarlierStream(const std::vector<StreamCopy*>& copies, MergedStream& merged) {
  const StreamCopy& present = *merged.copies.front();
  const auto rules = stores::jetstream::RulesOf(present.files.meta.json);
  if (rules.is_mirror) return {};
  if (HasKeys(present)) SetAsidePresentKeys(copies, merged);
  uint64_t offset = 0;
  for (const StreamCopy* copy : merged.copies)
    offset = std::max(offset, copy->contents.last.sequence);
  Sequences appended;
  std::set<std::string> consumers;
  for (StreamCopy* copy : copies) {
    if (copy->contents.held.empty()) continue;
    for (const auto& consumer : copy->files.consumers) consumers.insert(consumer.name);
    Renumber(offset, *copy);
    appended = appended.With(copy->contents.held);
    merged.copies.push_back(copy);
    std::erase(merged.earlier, copy);
    std::erase(merged.deleted, copy);
  }
  if (appended.empty()) return {};
  merged.remarks.to_check.push_back("added " + std::to_string(offset) +
                                    " to the sequences that other messages have taken, which "
                                    "gives " +
                                    LostRangesText(appended.Ranges()) +
                                    ". They follow the present messages, and consumers get them as "
                                    "new ones, even if they had finished them");
  for (const StreamCopy* copy : merged.copies) {
    for (const auto& consumer : copy->files.consumers) consumers.erase(consumer.name);
  }
  if (!consumers.empty()) {
    merged.remarks.to_check.push_back("left out " + Counted(consumers.size(), "consumer") +
                                      " that only the older copy has (" + Join(consumers) +
                                      "), because the sequences have changed. Create them again");
  }
  return appended;
}

}  // namespace atrest::rescue
