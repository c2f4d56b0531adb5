// A choice of messages by stream, subject, sequence and time, which a verb either keeps or drops.
// Errors: kInvalid, with a sentence for the user, for text that cannot be parsed.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/stores/jetstream/sequences.h"
#include "harness/stores/store.h"
#include "reference/base/status.h"

namespace atrest::selection {

using stores::jetstream::SequenceRange;

// A message is selected if it meets every condition that is set. The default keeps everything.
struct MessageSelection {
  // The streams that the selection applies to, as [ACCOUNT/]STREAM; all if empty. The messages of
  // other streams are always kept.
  std::vector<std::string> streams = {};
  std::vector<std::string> subjects = {};     // Any of these, which may have wildcards.
  std::vector<SequenceRange> sequences = {};  // Any of these.
  std::optional<int64_t> since_ns = {};       // Inclusive.
  std::optional<int64_t> before_ns = {};      // Exclusive.
  bool drops = false;  // Whether the selected messages are left out, instead of all others.

  // Whether anything but the sequence decides.
  bool needs_contents() const { return !subjects.empty() || since_ns || before_ns; }
  bool has_condition() const { return needs_contents() || !sequences.empty(); }
  bool is_active() const { return drops || has_condition(); }

  // STREAM is ACCOUNT/STREAM or a channel.
  bool AppliesTo(std::string_view stream) const;
  // These assume that the selection applies to the stream.
  bool Keeps(const stores::FoundMessage& message) const;
  // For a message of which only the sequence is known.
  bool MayKeep(uint64_t sequence) const;
};

// Fails if SELECTION names a stream that is not among STREAMS, or if it is not clear whose
// sequences it means. A verb that leaves messages out of a store or a backup must call this.
Status CheckStreams(const MessageSelection& selection, const std::vector<std::string>& streams);

Status CheckSubjectFilter(std::string_view filter);
// "17", "10..20", "10-20", "10..", "..20", or several of these with commas between them.
Result<std::vector<SequenceRange>> ParseSequences(std::string_view text);
// RFC 3339, of which the zone (UTC), the seconds or the whole time of day may be left out, or the
// time before NOW_NS, such as "90m" or "1d12h". Returns nanoseconds since 1970.
Result<int64_t> ParseTime(std::string_view text, int64_t now_ns);

}  // namespace atrest::selection
