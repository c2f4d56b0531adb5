// Actions that take a stream to the thresholds of thresholds.h, and to the edges of its blocks.
#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/jetstream/actions.h"
#include "harness/conformance/cases/random/jetstream/known_defects.h"
#include "harness/conformance/cases/random/jetstream/thresholds.h"

namespace atrest::generate::history {
namespace {

// Beyond this, a history publishes only short messages.
constexpr uint64_t kExtremeBytesMax = 2'500'000;

uint64_t Around(Draft& draft, uint64_t threshold) { return threshold - 1 + draft.random.Below(3); }

// The sizes of the records of one block. A size of 0 stands for a short record.
std::vector<uint64_t> AnyBlockLayout(Draft& draft) {
  constexpr uint64_t kShort = 100;
  const uint64_t room = draft.OneOf<uint64_t>({0, kEmptyRecordBytes});
  const uint64_t full = Around(draft, kSmallBlockBytes - room);
  switch (draft.random.Below(6)) {
    case 0:
      return {full};
    case 1:
      return {kSmallBlockBytes + 1};
    case 2:
      return {Around(draft, kCoalescedBytes), 0};
    case 3:  // A block is compacted once more than half of it is deleted.
      return {full - full / 2, full / 2};
    case 4:
      return {full - 3 * kShort, kShort, kShort, kShort};
    default:
      return {full / 4 + full % 4, full / 4, full / 4, full / 4};
  }
}

void AddRecordOfSize(Draft& draft, const StreamState& stream, uint64_t record_bytes,
                     scenario::Publish& publish) {
  const uint64_t overhead = kEmptyRecordBytes + publish.channel.size();
  const bool is_short = record_bytes == 0 || draft.extreme_bytes > kExtremeBytesMax;
  draft.extreme_bytes += record_bytes;
  publish.payloads.push_back(
      draft.Payloads(stream.prefix, 1, is_short ? 0 : record_bytes - overhead).front());
}

bool AllowsDeletes(const StreamState& stream) {
  const scenario::MakeStream& config = stream.config;
  return !stream.messages.empty() && !config.deny_delete && !config.bucket && !config.sealed;
}

// The sequences from the start of a block to that of the next, as far as they still exist.
std::vector<uint64_t> AnyBlockOf(Draft& draft, const StreamState& stream) {
  const uint64_t inside =
      draft.OneOf({stream.messages.begin()->first, stream.messages.rbegin()->first,
                   draft.AnyIn(stream.messages).first, draft.AnyIn(stream.messages).first});
  const auto next = stream.block_starts.upper_bound(inside);
  const uint64_t first = next == stream.block_starts.begin() ? 0 : *std::prev(next);
  const uint64_t end = next == stream.block_starts.end() ? UINT64_MAX : *next;
  std::vector<uint64_t> sequences;
  for (auto at = stream.messages.lower_bound(first); at != stream.messages.lower_bound(end); ++at)
    sequences.push_back(at->first);
  return sequences;
}

}  // namespace

void ChooseScale(Draft& draft) {
  // The nodes of the tree of subjects grow beyond 4 and 10 children.
  draft.subjects = draft.OneOf<uint64_t>({2, 2, 4, 5, 20});
  for (uint64_t left = draft.Between(1, 3); left > 0; --left)
    draft.block_layouts.push_back(AnyBlockLayout(draft));
}

uint64_t AnyBlockCount(Draft& draft) {
  return draft.OneOf<uint64_t>(
      {0, 2, 4, 8, Around(draft, kLinearSearchBlocks), kLinearSearchBlocks + 10});
}

uint64_t AnyFirstSequence(Draft& draft) {
  const uint64_t boundary =
      draft.OneOf<uint64_t>({128, kSequencesPerNode, uint64_t{1} << 16, uint64_t{1} << 32});
  return boundary - draft.Between(0, 20);
}

uint64_t AnyEdge(Draft& draft, const StreamState& stream) {
  if (stream.messages.empty() || draft.Chance(25))
    return draft.OneOf<uint64_t>({1, std::max<uint64_t>(stream.last, 1), stream.last + 1});
  const std::vector<uint64_t> block = AnyBlockOf(draft, stream);
  const uint64_t edge = draft.OneOf({block.front(), block.back()});
  return std::max<uint64_t>(Around(draft, edge), 1);
}

// The size of the blocks stays until the next start.
void LiftByteLimit(Draft& draft, StreamState& stream) {
  if (!stream.is_writable() || !stream.is_tracked || stream.config.max_bytes == 0) return;
  stream.config.max_bytes = 0;
  draft.AddFor(stream, scenario::UpdateStream{stream.config});
}

void AddBlocks(Draft& draft, StreamState& stream, uint64_t count) {
  if (!stream.is_writable()) return;
  scenario::Publish publish = ToAnySubject(draft, stream);
  for (const auto& layout = draft.AnyIn(draft.block_layouts); count > 0; --count) {
    stream.block_starts.insert(stream.last + publish.payloads.size() + 1);
    for (const uint64_t bytes : layout) AddRecordOfSize(draft, stream, bytes, publish);
  }
  Send(draft, stream, std::move(publish));
}

void PublishAtThreshold(Draft& draft, StreamState& stream) {
  const scenario::MakeStream& config = stream.config;
  if (!stream.is_writable()) return;
  scenario::Publish publish = ToAnySubject(draft, stream);
  if (config.max_bytes == 0 && config.max_message_size == 0 && draft.Chance(15)) {
    AddRecordOfSize(draft, stream, Around(draft, kSmallCacheBytes), publish);
  } else {
    const bool floods = draft.payloads < kDefaultMaxAckPending && draft.Chance(10);
    const uint64_t count = Around(draft, floods ? kDefaultMaxAckPending : kFloorDriftMessages);
    publish.payloads = draft.Payloads(stream.prefix, count, 0);
  }
  Send(draft, stream, std::move(publish));
}

void DeleteAtEdge(Draft& draft, StreamState& stream) {
  constexpr size_t kEdgeDeletesMax = 60;
  if (!AllowsDeletes(stream)) return;
  std::vector<uint64_t> block = AnyBlockOf(draft, stream);
  if (draft.Chance(50)) std::ranges::reverse(block);
  const auto count = draft.OneOf<size_t>({1, 1, block.size() / 2, block.size() - 1, block.size()});
  block.resize(std::clamp<size_t>(count, 1, kEdgeDeletesMax));
  for (const uint64_t sequence : block) {
    if (sequence == stream.messages.rbegin()->first) stream.has_deleted_last = true;
    stream.Remove(sequence);
  }
  const bool erases = draft.Uses(Feature::kErasure, 50) && MayErase(draft, stream);
  draft.AddFor(stream, scenario::RemoveMessages{stream.config.stream, std::move(block), erases});
}

void PurgeAtEdge(Draft& draft, StreamState& stream) {
  if (!stream.is_tracked || !stream.was_written || stream.config.deny_purge || stream.config.sealed)
    return;
  scenario::Purge purge{stream.config.stream};
  if (draft.Chance(50)) purge.subject = stream.Filter(draft.Between(1, draft.subjects));
  const uint64_t choice = draft.random.Below(100);
  if (choice < 25) {
    purge.keep = draft.OneOf<uint64_t>({1, Around(draft, stream.messages.size() + 1)});
  } else if (choice < 85) {
    purge.before = std::max<uint64_t>(AnyEdge(draft, stream), 2);
  }
  stream.Purge(purge);
  draft.AddFor(stream, std::move(purge));
}

void LimitAtEdge(Draft& draft, StreamState& stream) {
  scenario::MakeStream& config = stream.config;
  if (stream.messages.size() < 2 || !stream.is_writable() || config.bucket ||
      stream.is_approximate || config.discard != scenario::MakeStream::Discard::kOld)
    return;
  const auto lower = [&](uint64_t& limit, uint64_t size) {
    limit = std::min(Around(draft, size), limit == 0 ? UINT64_MAX : limit);
  };
  if (stream.bytes > 2 * kSmallBlockBytes && draft.Chance(50)) {
    lower(config.max_bytes, stream.bytes);
  } else {
    lower(config.max_messages, stream.messages.size());
  }
  stream.ApplyLimits();
  draft.AddFor(stream, scenario::UpdateStream{config});
}

void OutwaitTimer(Draft& draft) {
  const bool expires_cache = !draft.has_outwaited_cache && draft.Chance(5);
  if (expires_cache) draft.has_outwaited_cache = true;
  draft.Add(scenario::Wait{(expires_cache ? kCacheExpiryMs : 0) + 3 * kConsumerFlushMs});
}

}  // namespace atrest::generate::history
