#include "harness/cli/conformance/run_scorecard.h"

#include <cstdlib>
#include <filesystem>
#include <map>
#include <string_view>

#include "harness/cli/command.h"
#include "harness/conformance/cases/suite/category_selection.h"
#include "harness/conformance/report/html_detail.h"
#include "reference/base/percent_coding.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

constexpr std::string_view kCheckoutDocs = "docs";
constexpr std::string_view kInstalledDocs = "../doc/atrest/docs";

void LocateDefectPage(const std::filesystem::path& root, suite::ScorecardRules& rules) {
  const char* const name = suite::ScorecardRules::kPage;
  if (const char* const url = std::getenv("ATREST_DOCS_URL"); url != nullptr && *url != '\0') {
    const std::string folder = url;
    rules.page = rules.page_url = folder + (folder.ends_with('/') ? "" : "/") + name;
    return;
  }
  // The reports of a GitHub job or of an installed program are read on other machines, where a
  // local path leads nowhere. The console still names the installed page.
  rules.page_url.clear();
  if (const char* const job = std::getenv("GITHUB_ACTIONS"); job != nullptr && *job != '\0') return;
  for (const std::string_view folder : {kCheckoutDocs, kInstalledDocs}) {
    std::error_code error;
    const auto page = std::filesystem::canonical(root / folder / name, error);
    if (error) continue;
    const std::string relative = std::filesystem::relative(page, error).string();
    rules.page = error || relative.starts_with("..") ? page.string() : relative;
    if (folder == kCheckoutDocs)
      rules.page_url = "file://" + PercentEncoded(page.string(), report::kKeptInLinks);
    return;
  }
}

// A command reads the files of each root only once.
const suite::ScorecardRules& LoadedRulesOf(const suite::Suite& suite) {
  static std::map<std::string, suite::ScorecardRules> by_root;
  if (!by_root.contains(suite.root())) {
    env::PosixFileSystem files;
    by_root.emplace(suite.root(), ValueOr(suite::ScorecardRules::Load(files, suite.root()),
                                          ExitCode::kHarnessFailed));
  }
  return by_root.at(suite.root());
}

}  // namespace

suite::ScorecardRules RowRulesOf(const suite::Suite& suite) {
  suite::ScorecardRules rules = LoadedRulesOf(suite);
  LocateDefectPage(suite.root(), rules);
  return rules;
}

suite::ScorecardRules ScorecardRulesOf(const suite::Suite& suite) {
  suite::ScorecardRules rules = RowRulesOf(suite);
  rules.scenario_rows =
      ValueOr(suite::CategoriesOfScenarios(suite, rules), ExitCode::kHarnessFailed);
  return rules;
}

suite::ScorecardRules DefectRulesOf(const suite::Suite& suite) {
  suite::ScorecardRules rules = RowRulesOf(suite);
  rules.rows.clear();
  return rules;
}

std::vector<std::string> SelectableNames(const suite::ScorecardRules& rules) {
  std::vector<std::string> names = suite::CategoryNames(rules);
  for (const auto& [id, category] : rules.scenario_rows) names.push_back(id);
  return names;
}

}  // namespace atrest::cli
