// Follows the losses of an execution: whether they last in a disturbed cluster, where messages may
// only be late, and whether a later step needs what they have taken.
// Ownership: the scenario and the target are borrowed.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/finding.h"

namespace atrest::runner {

class LossWatch {
 public:
  LossWatch(const scenario::Scenario& scenario, driver::Driver& target)
      : scenario_(scenario), target_(target) {}

  // Must follow each step at once, because it may ask the target again.
  void Observe(const scenario::Step& step, const std::vector<verdict::Finding>& losses);

  // Whether the step with this index relies on something that is gone, or on room that returned
  // messages have taken.
  bool Prevents(size_t index) const;
  // A server may never answer a pull that meets an unreadable message.
  bool MayHang(const scenario::Action& action) const;
  // The indices of the steps whose losses are certain.
  const std::set<size_t>& lasting() const { return lasting_; }

 private:
  bool Lasts(const verdict::Impact& loss);

  const scenario::Scenario& scenario_;
  driver::Driver& target_;
  std::string account_;
  std::set<std::pair<std::string, std::string>> gone_;  // A stream, and one of its consumers or "".
  std::set<std::string> thinned_;                       // Streams that have lost messages.
  std::set<std::string> crowded_;  // Streams with returned messages that no read has shown yet.
  std::set<size_t> lasting_;
};

}  // namespace atrest::runner
