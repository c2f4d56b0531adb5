// Measures the harm of crash states, so that it can be held against the bound of a known defect.
// Threads: values.
#pragma once

#include <cstdint>
#include <map>

#include "harness/conformance/crash/state_judge.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/circumstances.h"

namespace atrest::crash {

class HarmExtent {
 public:
  explicit HarmExtent(const scenario::Scenario& workload);

  // Makes `scope` cover the violation too. The first violation names the stream.
  void Widen(const Violation& violation, bool is_first, verdict::Scope& scope) const;

 private:
  std::map<uint64_t, uint64_t> sizes_;  // Of the payloads, by their digests.
  uint64_t block_bytes_ = 0;            // Of the stream with the largest blocks.
};

}  // namespace atrest::crash
