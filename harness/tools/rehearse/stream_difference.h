// What clients miss, or get wrongly, of a stream when a server has opened the store.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/tools/rehearse/store_contents.h"

namespace atrest::rehearse {

// Sequences: how many, and the first ranges.
struct Sequences {
  struct Range {
    uint64_t from = 0;
    uint64_t to = 0;
  };
  static constexpr size_t kRangesMax = 8;

  uint64_t count = 0;
  std::vector<Range> ranges;
  bool is_cut = false;  // there are more than the ranges say

  // REQUIRES: higher than the last.
  void Add(uint64_t sequence);
  std::string Text() const;  // "3, 5-9 and more"
};

struct Difference {
  std::string stream;
  uint64_t stored = 0;         // messages
  bool is_absent = false;      // the server does not show the stream
  bool is_unanswered = false;  // The server did not answer in time about it, or about a consumer.
  std::string trouble;         // the server's words
  uint64_t stalls_at = 0;      // who reads from the beginning gets nothing from this sequence on
  Sequences lost;
  Sequences returned;  // deleted before, and given again
  Sequences changed;
  Sequences sealed;    // given as they are on the disk, which no client can read
  uint64_t more = 0;   // that were never published, with sequences far away
  Sequences passed;    // gone by the stream's own rules
  Sequences added;     // stored by the server itself, after the last sequence of the files
  Sequences repeated;  // Added too, but copied from an origin for the second time.
  std::vector<std::string> lost_consumers;
  std::vector<std::string> wrong_consumers;  // with what is wrong
  uint64_t unchecked = 0;  // given, and not to be compared, since the files could not be read

  bool HasLoss() const { return is_absent || lost.count > 0 || !lost_consumers.empty(); }
  bool HasWrong() const {
    return returned.count > 0 || repeated.count > 0 || changed.count > 0 || sealed.count > 0 ||
           more > 0 || !wrong_consumers.empty();
  }
  bool IsBad() const { return HasLoss() || HasWrong(); }
  // Worse ones have more.
  uint64_t Weight() const;
};

// When a server's contents were read.
struct ReadTime {
  int64_t now_ns = 0;
  int64_t uptime_ns = 0;  // The longest time for which a server has run on this copy.
};

// Returns a Difference for each stream in STORED, in their order. Fails only if a Spool does.
Result<std::vector<Difference>> Compare(const Contents& stored, const Contents& seen,
                                        const ReadTime& time);

}  // namespace atrest::rehearse
