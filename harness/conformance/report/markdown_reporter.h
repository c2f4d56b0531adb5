// The scorecard in GitHub's dialect of Markdown, for the summary of a CI job.
#pragma once

#include <vector>

#include "harness/conformance/report/reporter.h"

namespace atrest::report {

class MarkdownReporter : public Reporter {
 public:
  explicit MarkdownReporter(std::ostream& out) : out_(out) {}
  void RunEnded(const verdict::RunSummary& summary) override;

 private:
  std::ostream& out_;
};

void WriteMarkdown(const std::vector<verdict::RunSummary>& runs, const suite::ScorecardRules& rules,
                   std::ostream& out);

}  // namespace atrest::report
