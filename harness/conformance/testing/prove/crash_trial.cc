#include "harness/conformance/testing/prove/crash_trial.h"

#include <unistd.h>

#include <algorithm>
#include <optional>

#include "harness/conformance/cases/crash/workloads.h"
#include "harness/conformance/tasks/crash/examine.h"
#include "reference/base/assign.h"

namespace atrest::prove {
namespace {

using Groups = std::vector<crash::SymptomGroup>;

// Whether KNOWN has the symptom of GROUP under the same model or a weaker one.
bool HasSymptomOf(const Groups& known, const crash::SymptomGroup& group) {
  return std::ranges::any_of(known, [&](const crash::SymptomGroup& other) {
    return crash::Generalised(other.violation.text) == crash::Generalised(group.violation.text) &&
           other.simplest.example.model <= group.simplest.example.model;
  });
}

}  // namespace

Result<bool> CrashTrial::Run(const std::string& fault, const std::string& trace, const Stage& stage,
                             Evidence& evidence) const {
  if (stage.what != Stage::What::kAll && stage.what != Stage::What::kQuick) return false;
  const auto explore = [&](const scenario::Scenario& workload, bool has_fault) -> Result<Groups> {
    crash::ExplorationOptions options;
    options.judge.make_driver = [&](driver::DriverOptions made) {
      if (has_fault) made.fault = fault;
      if (has_fault) made.fault_trace = trace;
      return make_driver_(made);
    };
    crash::Exploration explored =
        crash::Explore(crash::Prepared(workload), options, suite_, files_);
    if (explored.verdict.kind == verdict::Kind::kPass) return std::move(explored.groups);
    return Status(Code::kIo, workload.id + ": " + explored.verdict.primary.message);
  };
  std::optional<verdict::CrashModel> weakest;
  for (const scenario::Scenario& workload : workloads_) {
    ATREST_ASSIGN(const Groups found, explore(workload, true));
    ATREST_ASSIGN(const Groups known, found.empty() ? Groups() : explore(workload, false));
    ++evidence.scenarios;
    for (const crash::SymptomGroup& group : found) {
      if (HasSymptomOf(known, group)) continue;
      const verdict::CrashModel model = group.simplest.example.model;
      weakest = std::min(weakest.value_or(model), model);
      Kill kill;
      kill.check = workload.id;
      kill.kind = verdict::NameOf(verdict::Kind::kFail);
      kill.oracle = verdict::NameOf(verdict::Oracle::kCrash);
      kill.requirement = group.violation.requirement;
      kill.message = group.message;
      evidence.Add(std::move(kill));
    }
  }
  if (!weakest || fault.starts_with(std::string("crash/") + NameOf(*weakest) + "-"))
    return weakest.has_value();
  return Status(Code::kInvalid,
                std::string("it is first found under the model ") + NameOf(*weakest));
}

std::vector<std::string> CrashTrial::Checks() const {
  std::vector<std::string> checks;
  checks.reserve(workloads_.size());
  for (const scenario::Scenario& workload : workloads_) checks.push_back(workload.id);
  return checks;
}

void CrashTrial::BeginPiece(unsigned seconds) const { ::alarm(seconds); }

}  // namespace atrest::prove
