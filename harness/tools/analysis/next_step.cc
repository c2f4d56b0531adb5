#include "harness/tools/analysis/next_step.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/tools/analysis/finding_kinds.h"

namespace atrest::analysis {

std::optional<NextStep> NextStepOf(const Findings& findings) {
  std::vector<const Finding*> advising;
  for (const Finding& finding : findings) {
    if (!finding.advice.empty() || !finding.command.empty()) advising.push_back(&finding);
  }
  if (advising.empty()) return std::nullopt;
  const Finding& first = **std::ranges::min_element(advising, {}, [](const Finding* it) {
    const bool asks = Has(*it, kAsksForInput) && !IsSafe(it->effect);
    return std::pair(!asks, RankOf(it->effect));
  });
  NextStep step{first.advice, first.command};
  const bool leaves_others = std::ranges::any_of(advising, [&](const Finding* it) {
    const bool is_same =
        first.command.empty() ? it->advice == first.advice : it->command == first.command;
    return !IsSafe(it->effect) && !is_same;
  });
  if (leaves_others && !Has(first, kAsksForInput)) {
    step.advice += std::string(step.advice.empty() ? "" : " ") +
                   "Afterwards check the result, because other findings may need other steps.";
  }
  return step;
}

NextStep NextStepOf(const Analysis& analysis) {
  if (analysis.next) return *analysis.next;
  if (auto step = NextStepOf(analysis.findings)) return *std::move(step);
  if (analysis.answer() == Answer::kSafe) return {kNothingToDo};
  if (std::ranges::any_of(analysis.findings, &Finding::depends_on_release))
    return {"Run this command again with --server-version and the release of your server."};
  return {"Keep a copy of the store, and try your server on it with `atrest rehearse`."};
}

NextStep ConfirmKey(const std::string& key, const Commands& commands) {
  return {"Configure the server with " + key +
              ", unless it has that key already. To check its configuration, run:",
          commands.Of("inspect", "--config CONFIG_FILE")};
}

}  // namespace atrest::analysis
