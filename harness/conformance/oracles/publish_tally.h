// Tells whether a test has stored anything. If the target refuses every message, the checks of what
// it keeps and encrypts have nothing to object to, and their silence must not count as a pass.
// Threads: values.
#pragma once

#include <string>

#include "harness/scenario/verdict/observation.h"

namespace atrest::judge {

class PublishTally {
 public:
  // Takes the outcome of any step.
  void Add(const verdict::Outcome& outcome);

  bool has_stored() const { return has_stored_; }
  // Whether messages were published, and all of them were refused.
  bool is_all_refused() const { return !has_stored_ && !refusal_.empty(); }
  // Says why the test proves nothing, with the target's first refusal. REQUIRES: !has_stored().
  std::string WhyNothingWasTested() const;

 private:
  bool has_stored_ = false;
  std::string refusal_;        // Of the first message.
  std::string start_refusal_;  // Of the first start that failed.
};

}  // namespace atrest::judge
