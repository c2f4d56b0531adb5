#include "harness/scenario/verdict/verdict.h"

#include "harness/scenario/verdict/enum_names.h"
#include "harness/scenario/verdict/failed_case.h"

namespace atrest::verdict {
namespace {

constexpr Named<Suite> kSuites[] = {
    {Suite::kConformance, "conformance"},
    {Suite::kCompatibility, "compatibility"},
    {Suite::kHardening, "hardening"},
};
constexpr Named<Level> kLevels[] = {
    {Level::kMust, "MUST"},
    {Level::kShould, "SHOULD"},
    {Level::kMay, "MAY"},
    {Level::kInfo, "INFO"},
};
constexpr Named<Kind> kKinds[] = {
    {Kind::kPass, "pass"},
    {Kind::kRejectedAsExpected, "rejected-as-expected"},
    {Kind::kFail, "fail"},
    {Kind::kSkipped, "skipped"},
    {Kind::kTimeout, "timeout"},
    {Kind::kCrashed, "crashed"},
    {Kind::kDisputed, "disputed"},
    {Kind::kUndecided, "undecided"},
    {Kind::kHarnessError, "harness-error"},
};
// A kFail.
constexpr Named<Suite> kFailures[] = {
    {Suite::kConformance, "fail"},
    {Suite::kCompatibility, "differs"},
    {Suite::kHardening, "finding"},
};

}  // namespace

bool IsFailure(const Verdict& verdict) {
  return verdict.kind == Kind::kFail || verdict.kind == Kind::kCrashed ||
         verdict.kind == Kind::kTimeout || verdict.kind == Kind::kUndecided;
}

void PrependRemark(const std::string& remark, Verdict& verdict) {
  if (verdict.trace_steps.size() == verdict.trace.size())
    verdict.trace_steps.insert(verdict.trace_steps.begin(), 0);
  verdict.trace.insert(verdict.trace.begin(), remark);
}

void NoteUnobserved(const std::string& why, Verdict& verdict) {
  if (IsFailure(verdict)) {
    verdict.unobserved = {why};
  } else {
    verdict.kind = Kind::kUndecided;
    verdict.primary = {.message = why};
  }
}

Steps StepsOf(const Verdict& verdict, const Finding& finding) {
  if (finding.failed_case) return finding.failed_case->steps;
  return {verdict.trace, verdict.trace_steps, verdict.changes, verdict.log};
}

const char* NameOf(Suite suite) { return NameIn(kSuites, suite); }
const char* NameOf(Level level) { return NameIn(kLevels, level); }
const char* NameOf(Kind kind) { return NameIn(kKinds, kind); }

const char* ShownKind(Kind kind, Suite suite) {
  return kind == Kind::kFail ? NameIn(kFailures, suite) : NameOf(kind);
}
const char* ShownKind(const Verdict& verdict) { return ShownKind(verdict.kind, verdict.suite); }

bool Parse(const std::string& text, Suite& suite) { return FindIn(kSuites, text, suite); }
bool Parse(const std::string& text, Level& level) { return FindIn(kLevels, text, level); }

}  // namespace atrest::verdict
