// Repeats a test on both builds in turn, to tell a regression from a race that both have. The
// rounds end when the baseline has shown each regression, or when chance explains too little.
// docs/reference/runs.md derives the bound on false alarms from these numbers.
// Threads: values.
#pragma once

#include <cstddef>

#include "harness/conformance/decide/policy/failure.h"

namespace atrest::policy {

inline constexpr size_t kRematchSightings = 8;
inline constexpr size_t kRematchRoundsMax = 400;

class Rematch {
 public:
  // The verdict has been compared with at least one attempt on the baseline.
  Rematch(verdict::Verdict decided, Mode mode);

  // Without time, only the rounds remain that any comparison with a baseline gets.
  bool IsOpen(bool has_time) const;
  void TakeRound(const verdict::Verdict& own, const verdict::Verdict& baseline);
  const verdict::Verdict& verdict() const { return verdict_; }

 private:
  verdict::Verdict verdict_;
  const Mode mode_;
  size_t timeouts_ = 0;
};

}  // namespace atrest::policy
