#include "harness/cli/conformance/saved_reports.h"

#include <algorithm>

#include "harness/cli/command.h"
#include "harness/conformance/tasks/run/failure_text.h"
#include "harness/scenario/verdict/crash.h"

namespace atrest::cli {
namespace {

// A report is read on another machine, where a local path leads nowhere.
std::string LinkToDefect(const std::string& id, const suite::ScorecardRules& rules) {
  if (rules.page_url.starts_with("http")) return "<" + rules.page_url + "#" + id + ">";
  return std::string("`docs/") + suite::ScorecardRules::kPage + "#" + id + "` in atrest's manual";
}

}  // namespace

void NameDefectInReport(const std::string& path, const std::string& id,
                        const suite::ScorecardRules& rules, env::FileSystem& files) {
  constexpr uint64_t kReportMax = uint64_t{16} << 20;
  const auto defect = std::ranges::find(rules.defects, id, &suite::Defect::id);
  if (defect == rules.defects.end() || path.empty() || !files.Exists(path)) return;
  const Bytes saved = ValueOr(env::ReadWhole(files, path, kReportMax), ExitCode::kHarnessFailed);
  std::string page(AsText(saved));
  page.insert(std::min(page.find("\n## "), page.size()),
              "- **Known defect:** " + id + " in atrest's list. " + defect->summary +
                  "\n- **Recorded for:** " + defect->affects + "\n- **Details:** " +
                  LinkToDefect(id, rules) + "\n");
  Must(env::WriteWhole(files, path, AsBytes(page)), ExitCode::kHarnessFailed);
}

void NameDefectsInReports(const verdict::RunSummary& summary, const std::string& keep,
                          const suite::ScorecardRules& rules, env::FileSystem& files) {
  for (const verdict::Verdict& verdict : summary.verdicts) {
    const std::vector<policy::Failure> blamed = runner::BlamedFailures(verdict);
    bool is_named = false;
    for (const policy::Failure& failure : blamed) {
      const verdict::Finding& finding = failure.finding();
      if (finding.crash) NameDefectInReport(finding.crash->report, finding.defect, rules, files);
      if (finding.crash || finding.folder.empty()) continue;
      NameDefectInReport(finding.folder + "/" + reproduction::kReportFile, finding.defect, rules,
                         files);
      is_named = true;
    }
    if (keep.empty() || blamed.empty() || blamed.front().finding().crash || is_named) continue;
    NameDefectInReport(keep + "/" + verdict.scenario + "/" + reproduction::kReportFile,
                       blamed.front().finding().defect, rules, files);
  }
}

}  // namespace atrest::cli
