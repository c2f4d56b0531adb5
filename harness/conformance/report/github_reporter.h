// What GitHub shows beside a workflow's run: an annotation for each cause, the gravest first. The
// reporter below it prints to the same log, where GitHub takes lines that begin with "::" for
// commands: it is told not to while the run goes on, since a target's text may hold any.
#pragma once

#include <memory>
#include <string>

#include "harness/conformance/report/reporter.h"

namespace atrest::report {

class GithubReporter : public Reporter {
 public:
  // TOKEN, which no target can guess, ends the time without commands.
  GithubReporter(std::ostream& out, std::string token, std::unique_ptr<Reporter> below)
      : out_(out), token_(std::move(token)), below_(std::move(below)) {}
  void RunStarting(const verdict::RunSummary& summary) override;
  void ScenarioEnded(const verdict::Verdict& verdict) override { below_->ScenarioEnded(verdict); }
  void Progressed(const verdict::Progress& progress) override { below_->Progressed(progress); }
  void RunEnded(const verdict::RunSummary& summary) override;

 private:
  std::ostream& out_;
  const std::string token_;
  const std::unique_ptr<Reporter> below_;
};

}  // namespace atrest::report
