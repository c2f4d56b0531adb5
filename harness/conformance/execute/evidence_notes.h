// Notes what a verdict's kind does not say, but the scorecard must know: whether there was a log,
// and whether the store has refused to encrypt its plaintext files.
// Errors: none. Threads: none shared.
#pragma once

#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

class EvidenceNotes {
 public:
  void Observe(const scenario::Step& step, const std::vector<verdict::Observation>& seen);
  void Conclude(verdict::Verdict& verdict) const;

 private:
  bool has_log_ = false;
  bool is_plaintext_ = false;  // The last start that was accepted had no key.
  bool was_encrypted_ = false;
  bool has_refused_conversion_ = false;
};

}  // namespace atrest::runner
