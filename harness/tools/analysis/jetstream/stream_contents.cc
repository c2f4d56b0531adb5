#include "harness/tools/analysis/jetstream/stream_contents.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/stores/jetstream/block.h"

namespace atrest::analysis::jetstream {
namespace {

using stores::Proof;
using stores::jetstream::BlockScan;
using stores::jetstream::Doubt;
using stores::jetstream::IndexUse;
using stores::jetstream::LogUse;
using stores::jetstream::Recovery;
using stores::jetstream::SequenceRange;
using stores::jetstream::Sequences;
using stores::jetstream::StreamFiles;
using stores::jetstream::StreamScan;

// Returns the proofs for the records that were gone before RECOVERY. A record that is neither held
// nor proven here makes the account of a copy fail.
Proofs ProofsOfRecords(const StreamScan& scan, const Recovery& recovery, LogUse log) {
  Sequences logged = scan.log.block.messages;
  for (const auto& [stage, messages] : scan.log.stages) {
    if (log != LogUse::kNone) logged = logged.With(messages);
  }
  Proofs proofs;
  for (const auto& [removal, messages] : recovery.removed) {
    if (removal == stores::jetstream::Removal::kOverLimit) proofs.Add(Proof::kLimit, messages);
    if (removal != stores::jetstream::Removal::kDeleted) continue;
    proofs.Add(Proof::kIndex, messages.Without(logged).Without(scan.tombstones));
    if (log != LogUse::kNone) proofs.Add(Proof::kRaftEntry, messages.SharedWith(logged));
  }
  return proofs;
}

// Adds the proofs that need no record of the message itself.
void AddTracesOfRemovals(const StreamScan& scan, StreamContents& contents) {
  const Sequences& recorded = contents.recorded;
  Proofs& proofs = contents.proofs;
  constexpr uint64_t kSpanMax = 1 << 24;
  std::vector<uint64_t> erased;
  std::vector<uint64_t> markers;
  for (const BlockScan& block : scan.blocks) {
    for (const auto& record : block.erased_records) {
      if (record.size > stores::jetstream::kRecordBytesMin) erased.push_back(record.sequence);
    }
    // After a cut, a server writes a tombstone only to remember the last sequence.
    const uint64_t last =
        block.messages.empty() ? block.tombstones.last() : block.messages.first() - 1;
    if (!recorded.Contains(last) && !scan.tombstones.Contains(last - 1)) markers.push_back(last);
  }
  contents.erased = Sequences::Of(erased);
  proofs.Add(Proof::kTombstone,
             scan.tombstones.Without(Sequences::Of(markers)).With(contents.erased));
  // An index that lists lost messages is older than their loss.
  for (const auto& missing : scan.missing) {
    const SequenceRange span{missing.sequences.first(), missing.sequences.last()};
    Sequences unlisted;
    for (uint64_t i = 1; i < std::min(span.size(), kSpanMax); ++i) {
      if (!scan.indexed.Contains(span.first + i)) unlisted.Add(span.first + i);
    }
    proofs.Add(Proof::kIndex, unlisted.Without(missing.sequences));
  }
}

// Sets what CONTENTS holds and the doubts about it. That is what a release that reads all indexes
// would find if it did not stop at damage, and whatever else it would serve because it does stop.
// Returns the former.
Recovery FindHeld(const StreamFiles& files, const StreamScan& scan, LogUse log,
                  StreamContents& contents) {
  const bool is_of_2_9 = !files.block_indexes.empty() && !files.has_index_file;
  const release::Release release =
      is_of_2_9 ? release::Series(9).last : release::kKnownReleases.last;
  Recovery recovery = Recover(files, scan, {release, false, log});
  const Sequences served = recovery.served;
  if (!scan.damage.empty()) {
    StreamScan undamaged = scan;
    for (BlockScan& block : undamaged.blocks) block.damage.reset();
    recovery = Recover(files, undamaged, {release, false, log});
  }
  const Sequences held = recovery.Held().With(AllIn(recovery.doubts));
  stores::jetstream::Doubts doubts = recovery.doubts;
  AddDoubt(Doubt::kRemoved, served.Without(held), doubts);
  // Only a later release writes tombstones, and that release obeys them.
  contents.held = held.With(served).Without(is_of_2_9 ? scan.tombstones : Sequences());
  contents.doubts = DoubtsAbout(contents.held, doubts);
  contents.proofs = ProofsOfRecords(scan, recovery, log);
  AddTracesOfRemovals(scan, contents);
  contents.proofs = contents.proofs.Without(contents.held);
  contents.expiring = {};
  for (const auto& [removal, messages] : recovery.removed) {
    if (!WasGoneBefore(removal) && !IsLoss(removal))
      contents.expiring = contents.expiring.With(messages);
  }
  return recovery;
}

// The latest release removes the acknowledged messages that return to an interest stream, but the
// earliest one that may start on the output can go on serving them.
void AddDoubtsOfEarliest(const StreamFiles& files, const StreamScan& scan,
                         const std::optional<Releases>& releases, StreamContents& contents) {
  if (scan.rules.retention != stores::jetstream::Retention::kInterest) return;
  release::Release earliest = release::kHasStreamIndex;
  if (files.is_index_intact)
    earliest = release::kIndexWriters.at(static_cast<size_t>(files.index->version) - 1).first;
  if (releases) earliest = releases->first;
  Recovery recovery = Recover(files, scan, {earliest, false, LogUse::kNone});
  for (const Doubt doubt : {Doubt::kAcknowledged, Doubt::kPossiblyAcknowledged})
    AddDoubt(doubt, recovery.doubts[doubt], contents.doubts);
  contents.doubts = DoubtsAbout(contents.held, contents.doubts);
}

// Each range lies between the intact messages on both sides of the damage.
std::vector<SequenceRange> UnreadableRanges(const StreamScan& scan) {
  std::vector<SequenceRange> ranges;
  uint64_t before = 0;
  bool is_open = false;
  for (const BlockScan& block : scan.blocks) {
    if (is_open && !block.messages.empty()) {
      ranges.back().last = block.messages.first() - 1;
      is_open = false;
    }
    if ((block.damage || block.is_locked) && !is_open) {
      before = std::max(before, block.damage ? block.damage->sequence_before : 0);
      const uint64_t start =
          block.number == 1 ? std::max<uint64_t>(scan.rules.first_sequence, 1) : 0;
      ranges.push_back({before == 0 ? start : before + 1, UINT64_MAX});
      is_open = true;
    }
    before = std::max(before, block.last.sequence);
  }
  std::ranges::sort(ranges, {}, &SequenceRange::first);
  return ranges;
}

// RANGES are ordered.
bool IsInRanges(const std::vector<SequenceRange>& ranges, uint64_t sequence) {
  const auto behind = std::ranges::upper_bound(ranges, sequence, {}, &SequenceRange::first);
  return behind != ranges.begin() && sequence <= std::prev(behind)->last;
}

// A server that finds no message behind a compressed block may append to it, which destroys it.
bool EndsCompressed(const StreamScan& scan) {
  const auto last = std::find_if(scan.blocks.rbegin(), scan.blocks.rend(),
                                 [](const BlockScan& block) { return block.file_bytes > 0; });
  return last != scan.blocks.rend() && last->is_compressed;
}

bool MatchBlockIndexes(const StreamFiles& files, const StreamScan& scan) {
  return std::ranges::all_of(scan.blocks, [&](const BlockScan& block) {
    const auto own = files.block_indexes.find(block.number);
    return own != files.block_indexes.end() && own->second.is_consistent &&
           own->second.last_hash == block.last_hash;
  });
}

bool AreBlocksIntact(const StreamScan& scan) {
  const bool is_regular = std::ranges::all_of(scan.blocks, [](const BlockScan& block) {
    return block.duplicates == 0 && block.out_of_order == 0 &&
           block.form == stores::jetstream::BlockForm::kRegular;
  });
  return is_regular && scan.damage.empty() && scan.missing.empty() &&
         scan.rewritten_blocks.empty() && !scan.has_grown && !EndsCompressed(scan);
}

}  // namespace

void Proofs::Add(Proof proof, const Sequences& messages) {
  if (!messages.empty()) messages_[proof] = messages_[proof].With(messages);
}

std::optional<Proof> Proofs::Of(uint64_t sequence) const {
  for (const auto& [proof, own] : messages_) {
    if (own.Contains(sequence)) return proof;
  }
  return std::nullopt;
}

Sequences Proofs::By(Proof proof) const {
  return messages_.contains(proof) ? messages_.at(proof) : Sequences();
}

Sequences Proofs::All() const {
  Sequences all;
  for (const auto& [proof, own] : messages_) all = all.With(own);
  return all;
}

Proofs Proofs::About(const Sequences& messages) const { return Without(All().Without(messages)); }

Proofs Proofs::Without(const Sequences& messages) const {
  Proofs rest;
  for (const auto& [proof, own] : messages_) rest.Add(proof, own.Without(messages));
  return rest;
}

bool StreamContents::CountsAsRemoved(uint64_t sequence) const {
  if (sequence > last.sequence || held.Contains(sequence)) return false;
  if (removed.Contains(sequence)) return true;
  if (missing.Contains(sequence)) return false;
  if (sequence <= indexed_up_to && !indexed.Contains(sequence)) return true;
  return !IsInRanges(unreadable, sequence) && !IsInRanges(unexplained, sequence);
}

bool StreamContents::HasWholeLog() const {
  return tail != nullptr && tail->log.loss.empty() && tail->log.unknown.empty() && !tail->missing;
}

bool HasImpossibleConsumer(const StreamFiles& files, uint64_t last) {
  return std::ranges::any_of(files.consumers, [&](const auto& it) {
    return it.state && stores::jetstream::IsImpossiblePosition(it.state->position(), last);
  });
}

Sequences StreamContents::Release(const Sequences& messages) {
  Sequences released = held.SharedWith(messages);
  held = held.Without(messages);
  doubts = DoubtsAbout(held, doubts);
  removed = removed.With(messages);
  is_settled = is_settled && released.empty();
  return released;
}

void StreamContents::HoldAgain(const Sequences& messages) {
  if (messages.empty()) return;
  held = held.With(messages);
  removed = removed.Without(messages);
  proofs = proofs.Without(messages);
  set_aside = DoubtsAbout(AllIn(set_aside).Without(messages), set_aside);
  is_settled = false;
}

void StreamContents::Discard(Proof proof, const Sequences& messages) {
  proofs.Add(proof, Release(messages));
}

StreamContents ExamineContents(const stores::jetstream::StreamFolder& folder,
                               const StreamFiles& files, const StreamScan& scan,
                               const std::optional<Releases>& releases) {
  StreamContents contents;
  contents.has_block_indexes = !files.block_indexes.empty();
  contents.has_index = contents.has_block_indexes || files.is_index_intact;
  const bool is_of_2_9 = contents.has_block_indexes && !files.has_index_file;
  std::vector<const Sequences*> recorded;
  std::vector<const Sequences*> removed = {&scan.tombstones, &contents.recorded};
  for (const BlockScan& block : scan.blocks) {
    recorded.push_back(&block.messages);
    removed.push_back(&block.erased);
    if (!block.oversized.empty()) contents.oversized = contents.oversized.With(block.oversized);
    contents.repeats += block.duplicates + block.out_of_order;
    contents.has_compressed_blocks = contents.has_compressed_blocks || block.is_compressed;
  }
  contents.recorded = Sequences::UnionOf(recorded);
  contents.repeated = scan.Repeated();
  const Recovery recovery = FindHeld(files, scan, LogUse::kNone, contents);
  if (!is_of_2_9) AddDoubtsOfEarliest(files, scan, releases, contents);
  contents.removed = Sequences::UnionOf(removed).Without(contents.held);
  contents.damage = scan.damage;
  std::vector<const Sequences*> missing;
  for (const auto& messages : scan.missing) {
    missing.push_back(&messages.sequences);
    if (messages.cause != stores::jetstream::MissingMessages::Cause::kDamage)
      contents.damage.push_back(AsUnread(folder, messages));
  }
  contents.missing = Sequences::UnionOf(missing);
  contents.unreadable = UnreadableRanges(scan);
  contents.indexed = scan.indexed;
  if (files.is_index_intact) contents.indexed_up_to = files.index->last.sequence;
  if (is_of_2_9 && files.block_indexes.size() >= scan.blocks.size())
    contents.indexed_up_to = files.block_indexes.rbegin()->second.last.sequence;
  contents.last = scan.last;
  contents.unexplained = scan.unexplained_gaps;
  contents.gaps = BlockGapsOf(scan, contents.proofs.All());
  contents.unread_end = UnreadEndOf(folder, files, scan);
  contents.now_ns = scan.now_ns;
  contents.ends_with_empty_block = !scan.blocks.empty() && scan.blocks.back().file_bytes == 0;

  bool is_indexed =
      is_of_2_9 ? MatchBlockIndexes(files, scan) : recovery.index == IndexUse::kAccepted;
  if (is_indexed && releases && !is_of_2_9) {
    is_indexed = Recover(files, scan, {releases->first}).index == IndexUse::kAccepted;
  }
  contents.is_settled = is_indexed && AreBlocksIntact(scan) && !folder.has_interrupted_purge &&
                        scan.Misindexed().empty();
  return contents;
}

StreamContents WithLogApplied(StreamContents stored, const StreamFiles& files,
                              const StreamScan& scan) {
  const stores::jetstream::LogTail& tail = scan.log.tail;
  const Sequences stored_held = stored.held;
  StreamContents contents = std::move(stored);
  contents.recorded = contents.recorded.With(scan.log.block.messages);
  contents.oversized = contents.oversized.With(scan.log.block.oversized);
  const Recovery recovery = FindHeld(files, scan, LogUse::kAll, contents);
  // A single server would deliver these jobs to a new consumer.
  const auto done = recovery.removed.find(stores::jetstream::Removal::kAcknowledged);
  if (done != recovery.removed.end() && !HasImpossibleConsumer(files, tail.last.sequence))
    contents.acknowledged = done->second;
  contents.held = contents.held.Without(contents.acknowledged);
  contents.proofs.Add(Proof::kAcknowledgement, contents.acknowledged);
  contents.removed = contents.removed.With(contents.recorded).Without(contents.held);
  contents.is_settled = contents.is_settled && contents.held == stored_held &&
                        tail.last.sequence <= contents.last.sequence;
  contents.tail = std::make_shared<const stores::jetstream::LogTail>(tail);
  if (tail.last.sequence <= contents.last.sequence) return contents;
  // The log shows what became of the later sequences only if it has all its entries.
  if (!tail.log.loss.empty() || !tail.log.unknown.empty()) {
    contents.unreadable.push_back({contents.last.sequence + 1, tail.last.sequence});
  } else if (tail.missing) {
    contents.unreadable.push_back({tail.missing->first, tail.missing->second});
  }
  contents.last = tail.last;
  return contents;
}

}  // namespace atrest::analysis::jetstream
