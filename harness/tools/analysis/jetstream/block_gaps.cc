#include "harness/tools/analysis/jetstream/block_gaps.h"

#include <algorithm>
#include <map>

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

// A purge of everything leaves a single block, which only marks the last sequence. The loss of a
// stream's only block can leave the same, but usually also a block without records. A purge
// of most of a block compacts it, and a cut never takes only the beginning of block 1.
bool BeginsPurged(const js::StreamScan& scan, uint64_t last) {
  if (scan.blocks.empty()) return false;
  const js::BlockScan& first = scan.blocks.front();
  if (scan.blocks.size() > 1 && first.messages.empty()) return false;
  const bool is_compacted = scan.blocks.size() > 1 && !first.is_compressed &&
                            2 * first.file_bytes < scan.blocks[1].file_bytes &&
                            first.last.sequence + 1 == scan.blocks[1].messages.first();
  return is_compacted || first.number == 1 || first.file_bytes == 0 ||
         first.tombstones.Contains(last);
}

BlockGap::Shape ShapeOfGap(const js::StreamScan& scan, const js::Sequences& removed,
                           const js::SequenceRange& gap) {
  // These streams remove messages anywhere, so a removal beside a gap says nothing about it.
  const bool is_sparse = scan.rules.max_messages_per_subject > 0 ||
                         scan.rules.retention != js::Retention::kLimits || scan.rules.allows_ttl;
  // A single removal beside a lost block is too likely a coincidence.
  const auto has_two_from = [&](uint64_t it) {
    return removed.Contains(it) && removed.Contains(it + 1);
  };
  const bool is_leading = gap.first == 1;
  // Removals on one side show nothing, since clients often delete the oldest messages.
  if (!is_sparse && !is_leading && has_two_from(gap.last + 1) && has_two_from(gap.first - 2))
    return BlockGap::Shape::kPurged;
  // The last message to be deleted from a block gets no tombstone.
  const bool is_emptied = gap.size() > 2 && removed.Within(gap).size() + 1 >= gap.size();
  return is_emptied || (is_leading && BeginsPurged(scan, gap.last)) ? BlockGap::Shape::kLooksPurged
                                                                    : BlockGap::Shape::kCut;
}

// Returns the sequences that each block spans, or spanned when its index was written.
std::map<uint64_t, js::SequenceRange> SpansOfBlocks(const js::StreamScan& scan) {
  std::map<uint64_t, js::SequenceRange> spans;
  const auto widen = [&](uint64_t block, const js::Sequences& part) {
    if (part.empty()) return;
    auto& span = spans.try_emplace(block, js::SequenceRange{UINT64_MAX, 0}).first->second;
    span = {std::min(span.first, part.first()), std::max(span.last, part.last())};
  };
  for (const js::BlockScan& block : scan.blocks) {
    widen(block.number, block.messages);
    widen(block.number, block.erased);
  }
  for (const js::MissingMessages& missing : scan.missing) widen(missing.block, missing.sequences);
  return spans;
}

// Returns the first sequence that BLOCK, which has no intact message, can have held, or 0.
uint64_t StartByIndex(const js::StreamFiles& files, uint64_t block) {
  if (block == 1) return 1;
  if (!files.is_index_intact) return 0;
  const js::BlockIndex* own = files.index->Find(block);
  return own != nullptr ? own->first.sequence : 0;
}

}  // namespace

std::vector<BlockGap> BlockGapsOf(const js::StreamScan& scan, const js::Sequences& removed) {
  std::vector<BlockGap> gaps;
  uint64_t before = 0;
  const auto add_up_to = [&](uint64_t last) {
    if (last > before)
      gaps.push_back({{before + 1, last}, ShapeOfGap(scan, removed, {before + 1, last})});
  };
  for (const auto& [number, span] : SpansOfBlocks(scan)) {
    if (span.first > 0) add_up_to(span.first - 1);
    before = std::max(before, span.last);
  }
  add_up_to(scan.last.sequence);
  return gaps;
}

std::optional<UnreadEnd> UnreadEndOf(const js::StreamFolder& folder, const js::StreamFiles& files,
                                     const js::StreamScan& scan) {
  if (scan.damage.empty() || scan.blocks.empty()) return std::nullopt;
  const js::BlockScan& newest = scan.blocks.back();
  if (files.is_index_intact && !newest.is_locked && files.index->last_block == newest.number &&
      files.index->last_hash == newest.last_hash)
    return std::nullopt;
  UnreadEnd end;
  uint64_t oldest = 0;
  for (auto block = scan.blocks.rbegin(); block != scan.blocks.rend(); ++block) {
    const bool is_all_behind =
        !block->damage || block->damage->sequence_before == block->last.sequence;
    for (const stores::Unread& unread : scan.damage) {
      if (unread.file != folder.BlockEntry(block->number).path) continue;
      if (!is_all_behind && unread.offset + unread.bytes < block->file_bytes) continue;
      end.bytes += unread.bytes;
      end.is_torn = end.is_torn || unread.is_tail;
      end.last_block = std::max(end.last_block, block->number);
      oldest = block->number;
    }
    if (block->last.sequence == 0) continue;
    if (block->number + 1 >= oldest) end.first = block->last.sequence + 1;
    break;
  }
  if (end.first == 0) end.first = StartByIndex(files, oldest);
  return end.bytes > 0 ? std::optional(end) : std::nullopt;
}

}  // namespace atrest::analysis::jetstream
