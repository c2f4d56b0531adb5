#include "harness/tools/copies/jetstream/cut_messages.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "harness/nats/headers.h"
#include "reference/base/utf8.h"

namespace atrest::rescue {
namespace {

namespace js = stores::jetstream;

// The rules of a stream, applied to the messages that one of its copies holds.
class RemovalRules {
 public:
  // CANDIDATES are the messages of HOLDER that Explains will be asked about.
  RemovalRules(const StreamCopy& copy, const StreamCopy& holder, const js::Sequences& candidates)
      : copy_(copy),
        rules_(js::RulesOf(copy.files.meta.json)),
        acknowledgements_(copy.files.consumers) {
    const bool replaces = rules_.max_messages_per_subject > 0 || rules_.allows_rollup;
    if (!replaces && rules_.max_bytes == 0) return;
    const stores::Workers alone;
    for (CopyCursor cursor(holder, alone); cursor.Next();) {
      if (!candidates.Contains(cursor.message().sequence)) continue;
      largest_ = std::max(largest_, StoredSizeOf(cursor.message()));
      if (replaces) subjects_.try_emplace(cursor.message().subject);
    }
    for (CopyCursor cursor(copy, alone); cursor.Next();) Count(cursor.message());
  }

  bool Explains(const stores::FoundMessage& message) const {
    const auto& tail = copy_.contents.tail;
    if (tail != nullptr && tail->removals.Find(message.sequence, message.subject)) return true;
    return IsReplaced(message) || IsConsumed(message) || IsOverTotalLimit(message);
  }

 private:
  struct Subject {
    uint64_t messages = 0;
    uint64_t first = 0;
    uint64_t last_rollup = 0;
  };

  static uint64_t StoredSizeOf(const stores::FoundMessage& message) {
    return js::kRecordBytesMin + message.subject.size() + message.payload.size() +
           (message.header.empty() ? 0 : sizeof(uint32_t) + message.header.size());
  }

  void Count(const stores::FoundMessage& message) {
    bytes_ += StoredSizeOf(message);
    largest_ = std::max(largest_, StoredSizeOf(message));
    const std::string rollup = ToLower(nats::HeaderValue(message.header, "Nats-Rollup"));
    if (rollup == "all") last_rollup_ = message.sequence;
    const auto found = subjects_.find(message.subject);
    if (found == subjects_.end()) return;
    if (found->second.messages++ == 0) found->second.first = message.sequence;
    if (rollup == "sub") found->second.last_rollup = message.sequence;
  }

  bool IsReplaced(const stores::FoundMessage& message) const {
    const auto found = subjects_.find(message.subject);
    if (found == subjects_.end()) return false;
    const Subject& subject = found->second;
    if (rules_.allows_rollup && message.sequence < std::max(last_rollup_, subject.last_rollup))
      return true;
    const uint64_t limit = rules_.max_messages_per_subject;
    return limit > 0 && subject.messages >= limit && message.sequence < subject.first;
  }

  bool IsConsumed(const stores::FoundMessage& message) const {
    return rules_.retention != js::Retention::kLimits &&
           acknowledgements_.Of(message.sequence, message.subject) != js::Acknowledged::kNo;
  }

  // These limits remove the oldest messages first.
  bool IsOverTotalLimit(const stores::FoundMessage& message) const {
    const StreamContents& contents = copy_.contents;
    if (!contents.held.empty() && contents.held.first() < message.sequence) return false;
    const int64_t age_ns = contents.last.timestamp_ns - message.timestamp_ns;
    if (rules_.max_age_ns > 0 && age_ns >= rules_.max_age_ns) return true;
    if (rules_.discards_new) return false;
    const uint64_t newer = contents.last.sequence - message.sequence;
    return (rules_.max_messages > 0 && newer >= rules_.max_messages) ||
           (rules_.max_bytes > 0 && bytes_ + largest_ > rules_.max_bytes);
  }

  const StreamCopy& copy_;
  const js::StreamRules rules_;
  const js::Acknowledgements acknowledgements_;
  std::map<std::string, Subject> subjects_;
  uint64_t last_rollup_ = 0;
  uint64_t bytes_ = 0;
  uint64_t largest_ = 0;
};

// A purge of everything leaves a single block, which only marks the last sequence. The loss of a
// stream's only block can leave the same, but usually also a block without records. A purge
// of most of a block compacts it.
bool LooksPurged(const js::StreamScan& scan, uint64_t last) {
  if (scan.blocks.empty()) return false;
  const js::BlockScan& first = scan.blocks.front();
  if (scan.blocks.size() > 1 && first.messages.empty()) return false;
  const bool is_compacted = scan.blocks.size() > 1 && !first.is_compressed &&
                            2 * first.file_bytes < scan.blocks[1].file_bytes;
  return is_compacted || first.file_bytes == 0 || first.tombstones.Contains(last);
}

}  // namespace

std::vector<StreamContents::OpenGap> OpenGapsOf(const js::StreamScan& scan,
                                                const js::Sequences& removed) {
  // These streams remove messages anywhere, so a removal beside a gap says nothing about it.
  const bool is_sparse = scan.rules.max_messages_per_subject > 0 ||
                         scan.rules.retention != js::Retention::kLimits || scan.rules.allows_ttl;
  std::vector<StreamContents::OpenGap> gaps;
  uint64_t before = 0;
  for (const js::BlockScan& block : scan.blocks) {
    if (block.last.sequence <= before) continue;
    const uint64_t first = block.messages.With(block.erased).first();
    const bool is_within_removals =
        !is_sparse && removed.Contains(first) && (before == 0 || removed.Contains(before));
    // A cut never takes the beginning of a block and leaves the rest.
    const bool is_compacted = block.number == 1;
    if (first > before + 1 && !is_within_removals && !is_compacted)
      gaps.push_back({{before + 1, first - 1}, before == 0 && LooksPurged(scan, first - 1)});
    before = block.last.sequence;
  }
  const uint64_t last = scan.last.sequence;
  if (before < last) gaps.push_back({{before + 1, last}, before == 0 && LooksPurged(scan, last)});
  // Releases that number their blocks from 1 again do so only at a purge.
  if (!gaps.empty() && gaps.front().looks_purged && scan.blocks.front().number == 1)
    gaps.erase(gaps.begin());
  return gaps;
}

js::Doubts UnexplainedAbsences(const StreamCopy& holder, const StreamCopy& other) {
  const StreamContents& contents = other.contents;
  js::Doubts doubts;
  for (const StreamContents::OpenGap& gap : contents.open_gaps) {
    const js::Doubt doubt =
        gap.looks_purged ? js::Doubt::kAbsentFromOtherCopy : js::Doubt::kPossiblyCut;
    // After a cut, a server writes a tombstone only to remember the last sequence.
    const uint64_t marker = contents.removed.Contains(gap.range.last - 1) ? 0 : gap.range.last;
    holder.contents.held.Within(gap.range).ForEach([&](uint64_t sequence) {
      if (sequence == marker || !contents.removed.Contains(sequence)) doubts[doubt].Add(sequence);
    });
  }
  const js::Sequences candidates = AllIn(doubts);
  if (candidates.empty()) return {};
  const RemovalRules rules(other, holder, candidates);
  js::Sequences explained;
  const stores::Workers alone;
  for (CopyCursor cursor(holder, alone); cursor.Next();) {
    const stores::FoundMessage& message = cursor.message();
    if (message.sequence > candidates.last()) break;
    if (candidates.Contains(message.sequence) && rules.Explains(message))
      explained.Add(message.sequence);
  }
  return DoubtsAbout(candidates.Without(explained), doubts);
}

}  // namespace atrest::rescue
