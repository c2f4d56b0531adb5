#include "harness/conformance/report/crash_summary.h"

#include <utility>

namespace atrest::report {

using verdict::CrashExample;

std::map<std::string, const CrashExample*> KnownCrashExamples(const verdict::RunSummary& summary) {
  std::map<std::string, const CrashExample*> examples;
  const auto add = [&](const std::string& known, const CrashExample* example) {
    if (known.empty() || example == nullptr || example->is_comparison) return;
    const CrashExample*& best = examples.try_emplace(known, example).first->second;
    if (std::pair(example->model, example->workload.size()) <
        std::pair(best->model, best->workload.size()))
      best = example;
  };
  for (const verdict::Verdict& verdict : summary.verdicts) {
    add(verdict.primary.known, verdict.primary.crash.get());
    for (const verdict::Finding& finding : verdict.findings)
      add(finding.known, finding.crash.get());
  }
  return examples;
}

}  // namespace atrest::report
