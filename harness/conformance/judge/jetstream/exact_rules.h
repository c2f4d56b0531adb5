// Follows a scenario with the stricter models of later suites: one knows the release of the server,
// and one also forgives it nothing. What only such a model finds belongs to its own check, so
// earlier suites and lists keep their results.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/conformance/judge/model/listed_answer.h"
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
               const std::string& node, oracle::ListedAnswer listed,
               std::vector<verdict::Finding>& found);

 private:
  std::map<verdict::Check, std::unique_ptr<oracle::JetstreamModel>> models_;
};

}  // namespace atrest::judge
