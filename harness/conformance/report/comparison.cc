#include "harness/conformance/report/comparison.h"

#include <algorithm>
#include <array>
#include <iomanip>
#include <map>
#include <set>
#include <string>

#include "harness/base/print_json.h"
#include "harness/base/printable.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/json_reporter.h"

namespace atrest::report {
namespace {

using verdict::ExitCode;
using verdict::RunSummary;
using Json = nlohmann::ordered_json;

constexpr int kCellWidth = 22;  // of "rejected-as-expected", and two spaces
// The gravest first.
constexpr std::array kByGravity = {
    ExitCode::kTerminated,    ExitCode::kInterrupted,          ExitCode::kHungUp,
    ExitCode::kHarnessFailed, ExitCode::kConformanceFailed,    ExitCode::kUndecided,
    ExitCode::kNothingRun,    ExitCode::kCompatibilityDiffers, ExitCode::kHardeningFindings};

constexpr char kNotRun[] = "not-run";

// The scenarios in the order of the first run, each with the verdict of every run: null where a run
// was ended before it.
struct Row {
  std::string scenario;
  std::vector<const verdict::Verdict*> verdicts;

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
      different.insert(is_right ? "pass" : verdict::ShownKind(*verdict));
    }
    return different.size() > 1;
  }
};

std::vector<Row> RowsOf(const std::vector<RunSummary>& runs) {
  std::vector<Row> rows;
  std::map<std::string, size_t> places;
  for (size_t run = 0; run < runs.size(); ++run) {
    for (const verdict::Verdict& verdict : runs[run].verdicts) {
      const auto [place, is_new] = places.emplace(verdict.scenario, rows.size());
      if (is_new)
        rows.push_back({verdict.scenario, std::vector<const verdict::Verdict*>(runs.size())});
      rows[place->second].verdicts[run] = &verdict;
    }
  }
  return rows;
}

}  // namespace

void PrintComparison(const std::vector<RunSummary>& runs, std::ostream& out) {
  out << '\n' << std::left;
  for (size_t i = 0; i < runs.size(); ++i)
    out << '[' << i + 1 << "] " << Printable(runs[i].target) << ' '
        << Printable(runs[i].target_version) << '\n';
  std::vector<Row> rows = RowsOf(runs);
  // Only a scenario that applies to two of the targets can be compared.
  std::erase_if(rows, [](const Row& row) {
    return std::ranges::count_if(row.verdicts, [](const verdict::Verdict* verdict) {
             return verdict == nullptr || !verdict->is_for_other_server;
           }) < 2;
  });
  const auto different = static_cast<size_t>(
      std::ranges::count_if(rows, [](const Row& row) { return row.Differs(); }));
  if (different > 0) {
    for (size_t i = 0; i < runs.size(); ++i)
      out << std::setw(kCellWidth) << "[" + std::to_string(i + 1) + "]";
    out << "scenario\n";
  }
  for (const Row& row : rows) {
    if (!row.Differs()) continue;
    for (const verdict::Verdict* verdict : row.verdicts)
      out << std::setw(kCellWidth) << (verdict == nullptr ? kNotRun : VerdictLabel(*verdict));
    out << row.scenario << "  <>\n";
  }
  out << different << " of " << rows.size() << " scenarios differ between the targets (<>)\n";
}

void WriteComparison(const std::vector<RunSummary>& runs, const suite::ScorecardRules& rules,
                     std::ostream& out) {
  Json document = {{"format", "atrest-comparison-1"},
                   {"exit", static_cast<int>(ExitCodeOf(runs))},
                   {"targets", Json::array()},
                   {"scenarios", Json::array()}};
  for (const RunSummary& run : runs) document["targets"].push_back(ToDocument(run, rules));
  for (const Row& row : RowsOf(runs)) {
    document["scenarios"].push_back(
        {{"id", row.scenario}, {"verdicts", row.Shown()}, {"differs", row.Differs()}});
  }
  out << JsonText(document, 2) << '\n';
}

ExitCode ExitCodeOf(const std::vector<RunSummary>& runs) {
  for (const ExitCode code : kByGravity) {
    if (std::ranges::any_of(
            runs, [&](const RunSummary& run) { return verdict::ExitCodeOf(run) == code; }))
      return code;
  }
  return ExitCode::kAsExpected;
}

}  // namespace atrest::report
