// A rehearsal: the planned server is started three times on a copy, and what clients get each time
// is compared with what the files held before. Where something is missing or wrong, the settings
// that differ from the store's are taken back, each on a new copy, until one of them proves to be
// the cause.
// Errors: those of copies and plan. Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/tools/rehearse/plan.h"
#include "harness/tools/rehearse/store_copies.h"
#include "harness/tools/rehearse/stream_difference.h"

namespace atrest::rehearse {

inline constexpr size_t kStarts = 3;

struct Outcome {
  std::string refusal;                  // why the server did not start
  size_t refused_at = 0;                // which start, from 1
  std::vector<Difference> differences;  // of each stream, the worst of all starts
  std::vector<size_t> since;            // beside it: the first start with a difference; 0: none
  std::vector<std::string> log;

  bool IsBad() const;
  // Worse ones have more.
  uint64_t Weight() const;
};

struct Cause {
  std::string setting;   // "the cipher"; "" where no setting is
  std::string instead;   // with which nothing is lost, or less
  bool is_whole = true;  // nothing at all
  Evidence evidence;
};

struct Rehearsal {
  std::string server;
  Contents stored;
  Outcome outcome;
  std::optional<Cause> cause;  // of a bad outcome
  Use use;
  std::vector<std::string> notes;

  uint64_t messages() const;
  // What nobody could read before, so that nobody can say whether it is lost.
  uint64_t unread() const;
  // All that was stored comes, as it was, and nothing more is in clear than before.
  bool IsSafe() const;
};

Result<Rehearsal> Rehearse(StoreCopies& copies, Plan& plan);

}  // namespace atrest::rehearse
