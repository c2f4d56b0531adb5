// Follows a scenario with a second model, which knows the release of the server. What only that
// model finds belongs to Check::kExactRules, so earlier suites and lists keep their results.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/finding.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::oracle {
class JetstreamModel;
}  // namespace atrest::oracle

namespace atrest::judge {

class ExactRules {
 public:
  ExactRules(const scenario::Scenario& scenario, const driver::TargetInfo& target);
  ~ExactRules();

  // `found` has the findings of the first model about this step, and gets the further ones.
  void Observe(size_t index, const scenario::Action& action, const verdict::Observation& seen,
               const std::string& node, std::vector<verdict::Finding>& found);

 private:
  std::unique_ptr<oracle::JetstreamModel> model_;  // Null if the release is unknown.
};

}  // namespace atrest::judge
