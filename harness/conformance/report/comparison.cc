#include "harness/conformance/report/comparison.h"

#include <algorithm>
#include <iomanip>
#include <map>
#include <set>
#include <string>

#include "harness/base/print_json.h"
#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/json_reporter.h"
#include "harness/conformance/report/outcome.h"

namespace atrest::report {
namespace {

using verdict::RunSummary;
using Json = nlohmann::ordered_json;

constexpr size_t kFewRows = 10;

constexpr char kNotRun[] = "not-run";

std::string NewFindingsText(const verdict::Verdict& verdict) {
  std::set<std::string> names;
  for (const verdict::Finding& finding : verdict.findings) {
    if (finding.known.empty() && !finding.recurrence.is_outvoted)
      names.insert(finding.defect.empty() ? finding.requirement : finding.defect);
  }
  return names.empty() ? "" : " + " + Join(names);
}

// The scenarios in the order of the first run, each with the verdict of every run: null where a run
// was ended before it.
struct Row {
  std::string scenario;
  std::vector<const verdict::Verdict*> verdicts;
  bool is_of_builds = false;

  std::vector<std::string> Shown() const {
    std::vector<std::string> shown;
    for (const verdict::Verdict* verdict : verdicts)
      shown.emplace_back(verdict == nullptr ? kNotRun : verdict::ShownKind(*verdict));
    return shown;
  }
  // "pass" and "rejected-as-expected" are both right; what was not run differs from nothing.
  bool Differs() const {
    std::set<std::string> different;
    for (const verdict::Verdict* verdict : verdicts) {
      if (verdict == nullptr) continue;
      const bool is_right = verdict->kind == verdict::Kind::kRejectedAsExpected;
      std::string result = is_right ? "pass" : verdict::ShownKind(*verdict);
      if (is_of_builds) result += verdict->primary.defect + NewFindingsText(*verdict);
      different.insert(result);
    }
    return different.size() > 1;
  }
  ComparedScenario Compared() const {
    ComparedScenario compared{scenario, {}};
    for (const verdict::Verdict* verdict : verdicts) {
      compared.results.push_back(
          verdict == nullptr
              ? kNotRun
              : OutcomeOf(policy::Failure(*verdict), {.is_strict = true}).word +
                    (verdict->primary.defect.empty() ? "" : " ") + verdict->primary.defect +
                    (is_of_builds ? NewFindingsText(*verdict) : ""));
    }
    return compared;
  }
};

std::vector<Row> RowsOf(const std::vector<RunSummary>& runs) {
  std::vector<Row> rows;
  std::map<std::string, size_t> places;
  const bool are_builds = std::ranges::all_of(
      runs, [&](const RunSummary& run) { return run.own_name == runs.front().own_name; });
  for (size_t run = 0; run < runs.size(); ++run) {
    for (const verdict::Verdict& verdict : runs[run].verdicts) {
      const auto [place, is_new] = places.emplace(verdict.scenario, rows.size());
      if (is_new)
        rows.push_back(
            {verdict.scenario, std::vector<const verdict::Verdict*>(runs.size()), are_builds});
      rows[place->second].verdicts[run] = &verdict;
    }
  }
  return rows;
}

// Only a scenario that applies to two of the targets can be compared.
std::vector<Row> ComparableRowsOf(const std::vector<RunSummary>& runs) {
  std::vector<Row> rows = RowsOf(runs);
  std::erase_if(rows, [](const Row& row) {
    return std::ranges::count_if(row.verdicts, [](const verdict::Verdict* verdict) {
             return verdict == nullptr || !verdict->is_for_other_server;
           }) < 2;
  });
  return rows;
}

}  // namespace

std::vector<ComparedScenario> DifferencesOf(const std::vector<RunSummary>& runs) {
  std::vector<ComparedScenario> differences;
  for (const Row& row : ComparableRowsOf(runs)) {
    if (row.Differs()) differences.push_back(row.Compared());
  }
  return differences;
}

void PrintComparison(const std::vector<RunSummary>& runs, std::ostream& out) {
  const std::vector<Row> rows = ComparableRowsOf(runs);
  if (rows.empty()) return;
  out << '\n' << std::left;
  std::vector<ComparedScenario> table = {{"scenario", {}}};
  for (size_t i = 0; i < runs.size(); ++i) {
    table.front().results.push_back("[" + std::to_string(i + 1) + "]");
    out << table.front().results.back() << ' ' << Printable(runs[i].target) << ' '
        << Printable(runs[i].target_version) << '\n';
  }
  const std::vector<ComparedScenario> differences = DifferencesOf(runs);
  for (const ComparedScenario& row : differences)
    table.push_back({row.scenario + "  <>", row.results});
  for (const Row& row : rows) {
    if (rows.size() <= kFewRows && !row.Differs()) table.push_back(row.Compared());
  }
  if (table.size() == 1) table.clear();
  std::vector<size_t> widths(runs.size());
  for (const ComparedScenario& row : table) {
    for (size_t i = 0; i < widths.size(); ++i)
      widths[i] = std::max(widths[i], row.results[i].size() + 2);
  }
  for (const ComparedScenario& row : table) {
    for (size_t i = 0; i < widths.size(); ++i)
      out << std::setw(static_cast<int>(widths[i])) << Printable(row.results[i]);
    out << Printable(row.scenario) << '\n';
  }
  out << differences.size() << " of " << rows.size()
      << " scenarios differ between the targets (<>)\n";
}

void WriteComparison(const std::vector<RunSummary>& runs, const suite::ScorecardRules& rules,
                     std::ostream& out) {
  Json document = {{"format", "atrest-comparison-1"},
                   {"exit", static_cast<int>(Conclude(policy::ConclusionOf(runs, rules)).code)},
                   {"targets", Json::array()},
                   {"scenarios", Json::array()}};
  for (const RunSummary& run : runs) document["targets"].push_back(ToDocument(run, rules));
  for (const Row& row : RowsOf(runs)) {
    document["scenarios"].push_back(
        {{"id", row.scenario}, {"verdicts", row.Shown()}, {"differs", row.Differs()}});
  }
  out << JsonText(document, 2) << '\n';
}

}  // namespace atrest::report
