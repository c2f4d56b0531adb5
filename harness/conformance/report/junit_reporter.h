// The run as JUnit XML, one testsuite for each of our suites: what CI systems read. Each outcome
// has its reason and steps as text, which is what GitLab shows, and its reason in an attribute,
// which Jenkins shows first. A difference or a hardening finding is no failure of the build unless
// the run is strict; JUnit has only "skipped" for that, so its message says that it was run.
#pragma once

#include "harness/conformance/report/reporter.h"

namespace atrest::report {

class JunitReporter : public Reporter {
 public:
  explicit JunitReporter(std::ostream& out) : out_(out) {}
  void RunEnded(const verdict::RunSummary& summary) override;

 private:
  std::ostream& out_;
};

}  // namespace atrest::report
