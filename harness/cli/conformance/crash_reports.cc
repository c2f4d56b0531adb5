#include "harness/cli/conformance/crash_reports.h"

#include <algorithm>

#include "harness/cli/command.h"
#include "harness/scenario/verdict/crash.h"

namespace atrest::cli {
namespace {

void NameDefectInReport(const verdict::CrashExample* example, const std::string& id,
                        const suite::ScorecardRules& rules, env::FileSystem& files) {
  constexpr uint64_t kReportMax = uint64_t{16} << 20;
  const auto defect = std::ranges::find(rules.defects, id, &suite::Defect::id);
  if (defect == rules.defects.end() || example == nullptr || example->report.empty()) return;
  const Bytes saved = ValueOr(env::ReadWhole(files, example->report, kReportMax),
                              verdict::ExitCode::kHarnessFailed);
  std::string page(AsText(saved));
  page.insert(std::min(page.find("\n## "), page.size()),
              "- **Known defect:** " + id + " in atrest's list. " + defect->summary + "\n");
  Must(env::WriteWhole(files, example->report, AsBytes(page)), verdict::ExitCode::kHarnessFailed);
}

}  // namespace

void NameDefectsInReports(const verdict::RunSummary& summary, const suite::ScorecardRules& rules,
                          env::FileSystem& files) {
  for (const verdict::Verdict& verdict : summary.verdicts) {
    NameDefectInReport(verdict.primary.crash.get(), verdict.primary.defect, rules, files);
    for (const verdict::Finding& finding : verdict.findings)
      NameDefectInReport(finding.crash.get(), finding.defect, rules, files);
  }
}

}  // namespace atrest::cli
