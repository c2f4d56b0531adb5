#include "harness/tools/analysis/conclusion.h"

#include <algorithm>
#include <string>
#include <vector>

#include "harness/base/text.h"

namespace atrest::analysis {
namespace {

// "2 problems (no-key-fits, stream-hidden)", or no clause if no finding gives this answer.
std::vector<std::string> ClauseFor(Answer answer, const char* noun, const Findings& findings) {
  constexpr size_t kIdsMax = 3;
  size_t count = 0;
  std::vector<std::string> ids;
  for (const Finding& finding : findings) {
    if (AnswerOf({finding}) != answer) continue;
    ++count;
    if (ids.size() <= kIdsMax && !std::ranges::contains(ids, finding.id))
      ids.push_back(ids.size() < kIdsMax ? finding.id : "...");
  }
  if (count == 0) return {};
  return {Counted(count, noun) + " (" + Join(ids) + ")"};
}

}  // namespace

Conclusion ConclusionOf(const Findings& findings) {
  return {.words = kSafetyWords,
          .failures = ClauseFor(Answer::kNotSafe, "problem", findings),
          .doubts = ClauseFor(Answer::kUnknown, "open question", findings)};
}

Conclusion ConclusionOf(const Analysis& analysis) {
  Conclusion conclusion = ConclusionOf(analysis.findings);
  const Assumptions& it = analysis.assumptions;
  if (!(it.key + it.release + it.nodes + it.settings).empty())
    conclusion.unchecked.emplace_back("the assumptions above apply");
  return conclusion;
}

}  // namespace atrest::analysis
