// The oracle "reference" (c): a reference of its own does the same steps, and what the target shows
// is compared with what it shows: whether it starts, with which refusal, what is acked, what is
// delivered and which errors clients get. Bytes that may be random are left out
// (random_bytes.h). Log lines are not compared, nor is anything behind an interrupt: what
// it cuts off depends on how a target groups its writes.
// It also says whether the reference itself breaks what the model asks for: then documentation and
// 0.25.6 disagree, and the target is not to blame.
// Threads: none shared.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/model/finding.h"
#include "harness/conformance/oracles/model/model.h"
#include "harness/conformance/oracles/random_bytes.h"

namespace atrest::judge {

// Does a step on a fresh reference that has done all those before it.
using OnReference = std::function<Result<verdict::Observation>(const scenario::Action&)>;

class ReferenceFollower {
 public:
  ReferenceFollower(const std::map<std::string, std::string>& keys, OnReference on_reference)
      : on_reference_(std::move(on_reference)), model_(keys) {}

  void Adopt(const std::vector<scenario::KnownMessage>& messages) { model_.Adopt(messages); }

  // How what the target showed differs; empty where it does not, or nothing can be said any more.
  Result<std::vector<oracle::Finding>> Observe(const scenario::Action& action,
                                               const verdict::Observation& seen);

  // Whether the model has this FINDING of the reference as well, in the step observed last.
  bool BreaksToo(const oracle::Finding& finding) const;

 private:
  OnReference on_reference_;
  oracle::Model model_;
  std::vector<oracle::Finding> broken_;
  RandomBytes random_;
  bool is_lost_ = false;
};

}  // namespace atrest::judge
