#include "harness/cli/conformance/target_runs.h"

#include <algorithm>
#include <iostream>
#include <map>

#include "harness/cli/output_file.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/report/comparison.h"
#include "harness/conformance/report/console_scorecard.h"
#include "harness/conformance/report/html_reporter.h"
#include "harness/conformance/report/markdown_reporter.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/drivers/process/interruption.h"

namespace atrest::cli {
namespace {

// Two target files may give one name, and all builds of a server have the same.
void NameApart(const std::vector<Target>& given, std::vector<verdict::RunSummary>& runs) {
  const bool are_builds = std::ranges::any_of(
      given, [&](const Target& target) { return target.server != given.front().server; });
  std::map<std::string, int> uses;
  for (const verdict::RunSummary& run : runs) ++uses[run.target];
  for (size_t i = 0; i < runs.size(); ++i) {
    if (uses[runs[i].target] > 1)
      runs[i].target = are_builds && !given[i].server.empty() ? given[i].server : given[i].name;
  }
}

}  // namespace

runner::RunOptions RunOptionsFor(const Target& target, const std::string& root,
                                 runner::RunOptions options) {
  options.target = target.name;
  options.server = target.server;
  options.details = DetailsOf(target);
  if (!root.empty()) options.details += " --root " + runner::Quoted(root);
  options.answer_ms = target.answer_ms;
  options.make_driver = target.make;
  options.launcher = target.launcher;
  options.jobs = target.default_jobs;
  options.may_run_only_once = !target.adapter.empty();
  options.apart = true;
  options.may_race = !target.is_in_process;
  return options;
}

std::vector<verdict::RunSummary> RunSideBySide(const std::vector<Target>& targets,
                                               const ReportArguments& reports,
                                               const suite::ScorecardRules& rules,
                                               const RunTarget& run) {
  if (targets.size() == 1) {
    RunReporters reporters(reports, rules);
    std::vector<verdict::RunSummary> runs = {run(targets.front(), reporters.Events())};
    reporters.Finish(runs.back());
    return runs;
  }
  OutputFile json(reports.json);
  OutputFile html(reports.html);
  OutputFile markdown(reports.markdown);
  const ReportArguments progress = {.junit = "",
                                    .json = "",
                                    .html = "",
                                    .markdown = "",
                                    .quiet = reports.quiet,
                                    .each = reports.each,
                                    .has_scorecard = false};
  std::vector<verdict::RunSummary> runs;
  for (const Target& target : targets) {
    RunReporters reporters(progress);
    runs.push_back(run(target, reporters.Events()));
    reporters.Finish(runs.back());
    if (runs.back().interrupted != 0) break;
  }
  NameApart(targets, runs);
  if (json.is_wanted()) report::WriteComparison(runs, rules, json.out());
  if (html.is_wanted()) report::WriteHtml(runs, rules, html.out());
  if (markdown.is_wanted()) report::WriteMarkdown(runs, rules, markdown.out());
  json.Finish();
  html.Finish();
  markdown.Finish();
  return runs;
}

void PrintSideBySide(const std::vector<verdict::RunSummary>& runs, const ReportArguments& reports,
                     const suite::ScorecardRules& rules) {
  if (reports.quiet) return;
  report::PrintComparison(runs, std::cout);
  report::PrintScorecards(report::ScorecardsOf(runs, rules), rules, ConsoleStyleFor(reports),
                          std::cout);
  std::cout << '\n';
  report::PrintLastLine(policy::ConclusionOf(runs, rules), ConsoleStyleFor(reports), std::cout);
}

ExitCode ExitCodeOrSignal(const std::vector<verdict::RunSummary>& runs) {
  if (runs.back().interrupted != 0) {
    std::cout.flush();
    runner::Interruption::EndBy(runs.back().interrupted);
  }
  return Conclude(policy::ConclusionOf(runs, {})).code;
}

}  // namespace atrest::cli
