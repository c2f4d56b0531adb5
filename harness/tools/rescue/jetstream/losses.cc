#include "harness/tools/rescue/jetstream/losses.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/analysis/jetstream/removal_evidence.h"
#include "harness/tools/copies/jetstream/merge_logs.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::SequenceRange;
using stores::jetstream::Sequences;
using StreamCopies = std::vector<const StreamCopy*>;

// The rest of a longer range counts as lost without a look at each sequence.
constexpr uint64_t kSequencesCheckedMax = 1 << 24;
constexpr size_t kDamageShownMax = 50;

// The ranges in which COPY may lack messages. Where its own files do not show how far back the
// damage goes, it begins with the oldest of COPIES.
std::vector<SequenceRange> SuspectRanges(const StreamCopy& copy, const StreamCopies& copies) {
  std::vector<SequenceRange> ranges = copy.contents.missing.Ranges();
  uint64_t oldest = copy.contents.indexed.first();
  for (const StreamCopy* other : copies) {
    const StreamContents& contents = other->contents;
    if (other == &copy || !copy.contents.indexed.empty()) continue;
    const uint64_t first =
        contents.held.empty() ? contents.last.sequence + 1 : contents.held.first();
    if (oldest == 0 || first < oldest) oldest = first;
  }
  for (const SequenceRange& range : copy.contents.unreadable) {
    const uint64_t first = range.first != 0 ? range.first : oldest;
    if (first != 0) ranges.push_back({first, std::min(range.last, LastOf(copies).sequence)});
  }
  return ranges;
}

// Returns the sequence up to which the limits of COPY, one of COPIES, leave no room for a message.
uint64_t EvictedUpTo(const StreamCopy& copy, const StreamCopies& copies) {
  const StreamContents& contents = copy.contents;
  const auto rules = stores::jetstream::RulesOf(copy.files.meta.json);
  const int64_t now_ns = std::max(contents.now_ns, contents.last.timestamp_ns);
  uint64_t expired = 0;
  const auto note_age = [&](uint64_t sequence, int64_t time_ns) {
    if (rules.max_age_ns > 0 && time_ns > 0 && time_ns <= now_ns - rules.max_age_ns)
      expired = std::max(expired, sequence);
  };
  uint64_t bytes = 0;
  uint64_t largest = 0;
  const stores::Workers alone;
  for (const StreamCopy* it : copies) {
    if (rules.max_age_ns == 0 && (rules.max_bytes == 0 || it != &copy)) continue;
    note_age(it->contents.last.sequence, it->contents.last.timestamp_ns);
    for (CopyCursor cursor(*it, alone); cursor.NextRecord();) {
      const stores::FoundMessage& message = cursor.message();
      note_age(message.sequence, message.timestamp_ns);
      if (it != &copy || !contents.held.Contains(message.sequence)) continue;
      bytes += analysis::jetstream::RecordBytesOf(message);
      largest = std::max(largest, analysis::jetstream::RecordBytesOf(message));
    }
  }
  const Sequences present = contents.held.With(contents.missing);
  const bool is_full = (rules.max_messages > 0 && present.size() >= rules.max_messages) ||
                       (rules.max_bytes > 0 && bytes + largest > rules.max_bytes);
  const uint64_t before = present.empty() ? contents.last.sequence : present.first() - 1;
  return is_full && !rules.discards_new ? before : std::min(before, expired);
}

// Whether the consumers of the queue COPY have made a delivery for each message that they have
// passed and that is gone. Otherwise they may have skipped a lost block.
bool HasDeliveredAll(const StreamCopy& copy, const stores::jetstream::StreamRules& rules) {
  const bool share_work = rules.retention == stores::jetstream::Retention::kWorkQueue;
  uint64_t deliveries = 0;
  SequenceRange passed{std::max<uint64_t>(rules.first_sequence, 1), 0};
  for (const stores::jetstream::ConsumerFiles& consumer : copy.files.consumers) {
    if (!consumer.state) continue;
    const auto& own = consumer.state->delivered;
    deliveries = share_work ? deliveries + own.consumer : std::max(deliveries, own.consumer);
    passed.last = std::max(passed.last, own.stream);
  }
  return deliveries + copy.contents.held.Within(passed).size() >= passed.size();
}

// Returns those of MESSAGES, which no copy holds, whose absence from OTHER has a cause besides
// damage. Without their subjects and sizes, the rules of the stream tell no more than this.
Sequences ExplainedBy(const StreamCopy& other, const Sequences& messages,
                      const StreamCopies& copies) {
  const StreamContents& contents = other.contents;
  const auto evidence = analysis::jetstream::EvidenceIn(messages, contents);
  const auto rules = stores::jetstream::RulesOf(other.files.meta.json);
  const stores::jetstream::Acknowledgements acknowledgements(other.files.consumers);
  const uint64_t evicted = evidence.Absent().empty() ? 0 : EvictedUpTo(other, copies);
  const bool is_queue = rules.retention != stores::jetstream::Retention::kLimits;
  const bool has_delivered_all = HasDeliveredAll(other, rules);
  Sequences explained;
  evidence.Absent().ForEach([&](uint64_t sequence) {
    const bool is_in_block = evidence.skipped.Contains(sequence);
    if (sequence <= evicted || (contents.tail && contents.tail->removals.Find(sequence, "")) ||
        (is_queue && (is_in_block || has_delivered_all) &&
         acknowledgements.MayBeAcknowledged(sequence)) ||
        (rules.max_messages_per_subject > 0 && is_in_block))
      explained.Add(sequence);
  });
  return explained.With(evidence.recorded.All()).With(contents.recorded);
}

// The description of a damaged backup still tells how many messages it had.
bool IsTwinOfBackup(const StreamCopy& other, const StreamCopy& copy) {
  return copy.backup != nullptr && copy.backup->state && other.contents.damage.empty() &&
         other.contents.last.sequence == copy.backup->state->last_sequence &&
         other.contents.held.size() == copy.backup->state->messages;
}

std::vector<SequenceRange> LostRanges(const StreamCopies& copies, const Sequences& written) {
  std::vector<SequenceRange> parts;
  for (const StreamCopy* copy : copies) {
    Sequences lacking;
    std::vector<SequenceRange> suspect = SuspectRanges(*copy, copies);
    std::ranges::sort(suspect, {}, &SequenceRange::first);
    uint64_t checked = 0;
    for (SequenceRange range : suspect) {
      range.first = std::max(range.first, checked + 1);
      checked = std::max(checked, range.last);
      const uint64_t end = range.first + std::min(range.size(), kSequencesCheckedMax);
      for (uint64_t at = range.first; at < end; ++at) {
        if (!written.Contains(at) && !copy->contents.CountsAsRemoved(at)) lacking.Add(at);
      }
      if (end <= range.last) parts.push_back({end, range.last});
    }
    for (const StreamCopy* other : copies) {
      if (other != copy && IsTwinOfBackup(*other, *copy)) lacking = {};
      if (other != copy && !lacking.empty())
        lacking = lacking.Without(ExplainedBy(*other, lacking, copies));
    }
    for (const SequenceRange& range : lacking.Ranges()) parts.push_back(range);
  }
  std::ranges::sort(parts, {}, &SequenceRange::first);
  std::vector<SequenceRange> lost;
  for (const SequenceRange& part : parts) {
    if (lost.empty() || part.first > lost.back().last + 1) lost.push_back(part);
    lost.back().last = std::max(lost.back().last, part.last);
  }
  return lost;
}

// Whether OTHER has whatever the unreadable end of COPY can have held.
bool CoversEnd(const StreamCopy& other, const StreamCopy& copy) {
  const analysis::jetstream::UnreadEnd& end = *copy.contents.unread_end;
  if (AreOfOneGroup(copy, other) && other.contents.HasWholeLog() && !IsLogBehind(other, copy))
    return true;
  if (&other == &copy ||
      other.contents.last.sequence < std::max(end.first, copy.contents.last.sequence))
    return false;
  // Nothing shows how long a truncated file was. But a store without an index is older than
  // one that has had a clean stop.
  const bool has_stopped = other.backup == nullptr && other.contents.is_settled;
  if (end.is_torn && !copy.contents.has_index && !has_stopped) return false;
  // An index may date from the same stop as the other copy, with any number of messages after it.
  const bool is_level_replica = AreOfOneGroup(copy, other) && !IsLogBehind(other, copy);
  // Overwritten bytes can look like a torn record, but leave the length of the file as it was.
  const bool has_same_length =
      other.folder.blocks.contains(end.last_block) &&
      other.folder.BlockEntry(end.last_block).size == copy.folder.BlockEntry(end.last_block).size;
  if (end.is_torn && !is_level_replica && !has_same_length &&
      other.contents.last.sequence <= copy.contents.last.sequence)
    return false;
  if (other.backup == nullptr && !other.contents.unread_end && !other.folder.blocks.empty()) {
    const auto reach = [](const StreamCopy& it, uint64_t block) {
      return std::pair(block, it.folder.BlockEntry(block).size);
    };
    if (reach(other, *other.folder.blocks.rbegin()) >= reach(copy, end.last_block)) return true;
  }
  uint64_t bytes = 0;
  const stores::Workers alone;
  for (CopyCursor cursor(other, alone);
       end.first != 0 && bytes < end.bytes && cursor.NextRecord();) {
    if (cursor.message().sequence >= end.first)
      bytes += analysis::jetstream::RecordBytesOf(cursor.message());
  }
  return bytes >= end.bytes;
}

bool HasLostEnd(const StreamCopies& copies) {
  return copies.size() > 1 && std::ranges::any_of(copies, [&](const StreamCopy* copy) {
           return copy->contents.unread_end && copy->LacksMessages() &&
                  std::ranges::none_of(
                      copies, [&](const StreamCopy* other) { return CoversEnd(*other, *copy); });
         });
}

std::vector<std::string> DamagedPlaces(const StreamCopies& copies) {
  std::vector<std::string> places;
  size_t count = 0;
  for (const StreamCopy* copy : copies) {
    for (const stores::Unread& unread : copy->contents.damage) {
      if (++count > kDamageShownMax) continue;
      places.push_back((copies.size() > 1 ? copy->store_name + ": " : "") + unread.file +
                       " at byte " + std::to_string(unread.offset) + ": " + unread.why);
    }
  }
  if (count > kDamageShownMax)
    places.push_back("damage in " + Counted(count - kDamageShownMax, "more place"));
  return places;
}

}  // namespace

stores::jetstream::Place LastOf(const StreamCopies& copies) {
  const auto sequence_of = [](const StreamCopy* copy) { return copy->contents.last.sequence; };
  return std::ranges::max(copies, {}, sequence_of)->contents.last;
}

void ReportLosses(const StreamCopies& copies, const Sequences& written, Rescued& outcome) {
  const std::vector<SequenceRange> ranges = LostRanges(copies, written);
  if (!ranges.empty()) outcome.lost.push_back(LostRangesText(ranges));
  const bool has_lost_end = HasLostEnd(copies);
  if (has_lost_end) {
    outcome.lost.push_back(
        "any messages after " + std::to_string(LastOf(copies).sequence) +
        ": the end of one copy cannot be read, and no other copy is known to go as far");
  }
  const bool has_index =
      std::ranges::any_of(copies, [](const StreamCopy* copy) { return copy->contents.has_index; });
  const bool do_all_lack = std::ranges::all_of(copies, &StreamCopy::LacksMessages);
  // Damaged copies complete each other, but only an index shows that nothing is left out.
  const bool is_lost =
      !ranges.empty() || has_lost_end || (do_all_lack && (copies.size() == 1 || !has_index));
  std::vector<std::string> places = DamagedPlaces(copies);
  if (is_lost && ranges.empty() && places.empty())
    places.emplace_back("messages that the files no longer show");
  std::vector<std::string>& lines = is_lost ? outcome.lost : outcome.mended;
  lines.insert(lines.end(), places.begin(), places.end());

  const bool has_lost_index = std::ranges::any_of(copies, [](const StreamCopy* copy) {
    return copy->files.has_index_file || !copy->folder.indexed_blocks.empty();
  });
  // Such a backup needs no index, because it has no removed messages.
  const bool has_only_message_archives = std::ranges::all_of(copies, [](const StreamCopy* copy) {
    return copy->backup != nullptr && copy->backup->has_message_archive;
  });
  if (has_index || written.empty() || has_only_message_archives) return;
  if (has_lost_index || is_lost) {
    outcome.to_check.emplace_back(
        "the stream had no usable index. Only the index records some removals, such as those of a "
        "purge, so removed messages may have reappeared");
  } else {
    outcome.notes.emplace_back(
        "the stream had no index, as is usual after an early kill or during a conversion. Like a "
        "server, rescue went by the blocks, so purged messages may have reappeared");
  }
}

}  // namespace atrest::rescue
