#include "harness/conformance/tasks/run/summary.h"

#include <chrono>
#include <cstdio>

#include "harness/base/shell_word.h"
#include "harness/base/version.h"
#include "harness/conformance/cases/suite/evidence.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"

namespace atrest::runner {
namespace {

constexpr double kNsPerSecond = 1e9;
constexpr int64_t kNsPerSecondInt = 1'000'000'000;

}  // namespace

std::string Quoted(const std::string& text) { return report::ShellWord(text); }

double SecondsOf(int64_t ns) { return static_cast<double>(ns) / kNsPerSecond; }

std::string TargetArguments(const RunOptions& options) {
  std::string arguments = " --target " + Quoted(options.target) + options.details;
  if (options.seed != 1) arguments += " --seed " + std::to_string(options.seed);
  return arguments;
}

std::string AttemptsArgument(size_t attempts) {
  return attempts > 1 ? " --attempts " + std::to_string(attempts) : "";
}

std::string Rfc3339(int64_t seconds) {
  const std::chrono::sys_seconds time{std::chrono::seconds(seconds)};
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  char text[40];
  std::snprintf(text, sizeof text, "%04d-%02u-%02uT%02d:%02d:%02dZ", static_cast<int>(date.year()),
                static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                static_cast<int>(clock.hours().count()), static_cast<int>(clock.minutes().count()),
                static_cast<int>(clock.seconds().count()));
  return text;
}

void AddClaims(const scenario::Scenario& scenario, const Suite& suite,
               verdict::RunSummary& summary) {
  for (const std::string& id : scenario.requirements) {
    if (const auto* found = suite.requirements().Find(id)) summary.claims[id] = found->text;
  }
}

void AddBrokenClaims(const Suite& suite, verdict::RunSummary& summary) {
  const auto add = [&](const std::string& id) {
    if (const auto* found = suite.requirements().Find(id)) summary.claims[id] = found->text;
  };
  for (const verdict::Verdict& verdict : summary.verdicts) {
    add(verdict.primary.requirement);
    for (const verdict::Finding& finding : verdict.findings) add(finding.requirement);
  }
}

std::string ShownTarget(const std::string& target, const driver::TargetInfo& info) {
  const bool is_command = target.starts_with("stdio:");
  return is_command || info.name.empty() ? target : info.name;
}

verdict::RunSummary BeginSummary(const RunOptions& options, const driver::TargetInfo& info,
                                 env::Clock& clock) {
  verdict::RunSummary summary;
  summary.target = ShownTarget(options.target, info);
  summary.target_version = info.version;
  summary.own_name = info.name;
  summary.harness_version = suite::kVersion;
  summary.configuration = options.configuration;
  summary.configuration["seed"] = std::to_string(options.seed);
  const std::string database = scenario::DatabaseAmong(info.capabilities);
  if (!database.empty()) summary.configuration["store"] = database;
  if (scenario::HasOwnFormat(info.capabilities)) summary.configuration["format"] = "own";
  summary.configuration["strict"] = options.strict ? "yes" : "no";
  summary.started_at = Rfc3339(clock.NowNs() / kNsPerSecondInt);
  summary.strict = options.strict;
  summary.known_failures = options.known_failures;
  summary.evidence = suite::EvidenceFor(info.capabilities);
  summary.left_out = options.left_out;
  summary.has_own_format = summary.configuration.contains("format");
  return summary;
}

void EndSummary(verdict::RunSummary& summary, int64_t began, env::Clock& clock) {
  summary.seconds = SecondsOf(clock.NowNs() - began);
}

}  // namespace atrest::runner
