// A rehearsal: the planned server is started three times on a copy, and what clients get each time
// is compared with what the files held before. Then clients publish to it, and the copy is audited.
// Where something is missing or wrong, the settings that differ from the store's are taken back,
// each on a new copy, until one of them proves to be the cause.
// Some losses appear only after a restart. On a further copy, a JetStream server gets probes at its
// first start and is restarted, and nothing is read. A cluster gets that check only if a key is
// planned and it has messages in plaintext.
// Errors: those of copies and plan. Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/base/conclusion.h"
#include "harness/tools/rehearse/plan.h"
#include "harness/tools/rehearse/stream_difference.h"

namespace atrest::rehearse {

struct Outcome {
  std::string refusal;                  // why the server did not start
  size_t refused_at = 0;                // which start, from 1
  std::vector<Difference> differences;  // of each stream, the worst of all starts
  std::vector<size_t> since;            // beside it: the first start with a difference; 0: none
  std::vector<std::string> log;
  analysis::Findings findings;  // Those of all starts, each once.

  bool IsBad() const;
  bool HasUnanswered() const;
  // Worse ones have more.
  uint64_t Weight() const;
};

struct Cause {
  std::string setting;    // "the cipher"; "" where no setting is
  std::string instead;    // with which nothing is lost, or less
  bool is_whole = false;  // nothing at all
  Evidence evidence;
  std::string reseal_options;  // As in Trial.
};

struct Rehearsal {
  std::string server;
  Contents stored;
  Outcome outcome;
  std::optional<Cause> cause;  // of a bad outcome
  Use use;
  std::vector<std::string> notes;
  analysis::Findings findings;
  bool was_started = true;

  // False also if only the planned server, with the settings that were left out, fails to start.
  bool Starts() const;
  uint64_t messages() const;
  // What nobody could read before, so that nobody can say whether it is lost.
  uint64_t unread() const;
  // Safe means that all that was stored is served as it was, that nothing more is in plaintext than
  // before, and that no finding raises a doubt.
  analysis::Answer answer() const;
  Conclusion conclusion() const;  // The same answer, with its reasons.
  bool IsSafe() const { return answer() == analysis::Answer::kSafe; }
};

Result<Rehearsal> Rehearse(const Copier& copy, Plan& plan);

}  // namespace atrest::rehearse
