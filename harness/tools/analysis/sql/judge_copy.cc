#include "harness/tools/analysis/sql/judge_copy.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

namespace atrest::analysis::sql {
namespace {

// These findings say that a store may lack data. Its copy lacks the same data, but looks complete.
constexpr std::string_view kInheritedFindings[] = {"dump-may-lack-rows", "no-snapshot",
                                                   "subscription-row-lost", "messages-removed",
                                                   "cluster-node"};

bool IsInherited(std::string_view id) {
  return std::ranges::find(kInheritedFindings, id) != std::end(kInheritedFindings);
}

}  // namespace

Judgement JudgeCopy(Analysis input, Analysis output) {
  Judgement judgement;
  for (const Finding& finding : input.findings) {
    const bool is_shown =
        std::ranges::find(output.findings, finding.id, &Finding::id) != output.findings.end();
    if (IsInherited(finding.id) && !is_shown) judgement.carried_over.push_back(finding);
  }
  judgement.SetInput(std::move(input));
  judgement.output = std::move(output);
  return judgement;
}

}  // namespace atrest::analysis::sql
