#include "harness/stores/jetstream/overwrites.h"

#include <algorithm>

namespace atrest::stores::jetstream {
namespace {

uint64_t KeptPerSubject(const StreamScan& scan) {
  const bool has_rollup = std::ranges::any_of(scan.blocks, &BlockScan::has_rollup);
  return has_rollup ? 1 : scan.rules.max_messages_per_subject;
}

// Whether a limit of the whole stream may have removed its oldest messages since INDEX was written.
bool MayHaveDroppedOldest(const StreamIndex& index, const StreamScan& scan) {
  const StreamRules& rules = scan.rules;
  if ((rules.max_messages > 0 || rules.max_bytes > 0) && !rules.discards_new) return true;
  return rules.max_age_ns > 0 && (scan.now_ns == kTimeUnknown ||
                                  index.first.timestamp_ns <= scan.now_ns - rules.max_age_ns);
}

}  // namespace

Overwrites::Overwrites(const StreamIndex* index, const StreamScan& scan)
    : scan_(scan), kept_(KeptPerSubject(scan)) {
  // A stream can have millions of subjects, so only those that are asked about are counted.
  Counts counts;
  for (const BlockScan& block : scan.blocks) {
    const std::vector<uint64_t>& hashes = block.subject_hashes;
    for (size_t i = 0; i < std::min(kEdgeMax, hashes.size()); ++i)
      counts[hashes[i]] = counts[hashes[hashes.size() - 1 - i]] = 0;
  }
  if (index != nullptr) {
    for (const SubjectIndex& it : index->subjects) counts[HashOfSubject(it.subject)] = 0;
  }
  for (auto block = scan.blocks.rbegin(); block != scan.blocks.rend(); ++block)
    edges_[block->number] = EdgesOf(*block, counts);
  if (index != nullptr) FindShrunkenSubjects(*index, counts);
}

Overwrites::Edges Overwrites::EdgesOf(const BlockScan& block, Counts& newer) const {
  std::vector<bool> is_removed;
  block.messages.ForEach(
      [&](uint64_t sequence) { is_removed.push_back(scan_.tombstones.Contains(sequence)); });
  for (size_t i = block.subject_hashes.size(); i-- > 0;) {
    const auto count = newer.find(block.subject_hashes[i]);
    if (count != newer.end() && count->second++ >= kept_) is_removed[i] = true;
  }
  const auto run = [](const auto& begin, const auto& end) {
    return static_cast<size_t>(std::find(begin, end, false) - begin);
  };
  return {run(is_removed.begin(), is_removed.end()), run(is_removed.rbegin(), is_removed.rend())};
}

void Overwrites::FindShrunkenSubjects(const StreamIndex& index, const Counts& held) {
  const bool drops_oldest = MayHaveDroppedOldest(index, scan_);
  for (const SubjectIndex& it : index.subjects) {
    if (drops_oldest && it.first_block <= scan_.blocks.front().number) continue;
    if (held.at(HashOfSubject(it.subject)) < std::min(it.messages, kept_))
      shrunken_.push_back({it.first_block, std::max(it.first_block, it.last_block)});
  }
}

uint64_t Overwrites::ShrunkenSubjects(const SequenceRange& blocks) const {
  return static_cast<uint64_t>(std::ranges::count_if(shrunken_, [&](const SequenceRange& it) {
    return it.first <= blocks.last && blocks.first <= it.last;
  }));
}

bool Overwrites::BeginsRemoved(const BlockScan& block, size_t count) const {
  return edges_.at(block.number).front >= count;
}

bool Overwrites::EndsRemoved(const BlockScan& block, size_t count) const {
  return edges_.at(block.number).back >= count;
}

}  // namespace atrest::stores::jetstream
