// Keeps a scenario about a cipher switch from passing on a store that has not switched. This
// concerns only adapters that name their ciphers (drivers/server/own_format.h).
// Errors: none. Threads: none shared.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

class CipherSwitch {
 public:
  explicit CipherSwitch(std::vector<std::string> ciphers);

  // Must be given every step as it was performed, with its final observations.
  void Observe(const scenario::Step& step, const std::vector<verdict::Observation>& seen);
  void Conclude(verdict::Verdict& verdict) const;

 private:
  const std::vector<std::string> ciphers_;
  std::set<std::string> selected_;
  std::optional<std::string> refusal_;  // The first one.
};

}  // namespace atrest::runner
