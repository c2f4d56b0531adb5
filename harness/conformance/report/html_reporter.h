// Runs as one page that needs no network, for people: the scorecard; failures and known defects;
// requirements by suite; every scenario, to search and filter. Any number of targets stand side by
// side. Without JavaScript, as where Jenkins shows it, only the list of scenarios is missing.
#pragma once

#include <vector>

#include "harness/conformance/report/reporter.h"

namespace atrest::report {

class HtmlReporter : public Reporter {
 public:
  explicit HtmlReporter(std::ostream& out) : out_(out) {}
  void RunEnded(const verdict::RunSummary& summary) override;

 private:
  std::ostream& out_;
};

void WriteHtml(const std::vector<verdict::RunSummary>& runs, const suite::ScorecardRules& rules,
               std::ostream& out);

}  // namespace atrest::report
