#include "harness/tools/analysis/sql/judge_copy.h"

#include <algorithm>
#include <utility>

#include "harness/tools/analysis/finding_kinds.h"

namespace atrest::analysis::sql {

Judgement JudgeCopy(Analysis input, Analysis output) {
  Judgement judgement;
  for (const Finding& finding : input.findings) {
    const bool is_shown =
        std::ranges::find(output.findings, finding.id, &Finding::id) != output.findings.end();
    if (Has(finding, kInherited) && !is_shown) judgement.carried_over.push_back(finding);
  }
  judgement.SetInput(std::move(input));
  judgement.output = std::move(output);
  return judgement;
}

}  // namespace atrest::analysis::sql
