#include "harness/conformance/report/explanation.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "harness/base/text.h"
#include "harness/scenario/verdict/causes.h"

namespace atrest::report {
namespace {

using verdict::Counts;
using verdict::ExitCode;
using verdict::RunSummary;
using Mood = Headline::Mood;

constexpr size_t kLogLinesMax = 8;

bool IsOrdinary(const std::string& line) {
  return line.starts_with("[INF] ") || line.starts_with("[DBG] ") || line.starts_with("[TRC] ");
}

std::vector<std::string> Latest(std::vector<std::string> lines) {
  if (lines.size() > kLogLinesMax)
    lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(kLogLinesMax));
  return lines;
}

std::string Verb(size_t count, const char* one, const char* several) {
  return count == 1 ? one : several;
}

Headline Failed(const RunSummary& summary, const Counts& counts) {
  if (counts.failed > 0) {
    return {Mood::kBad, "FAILED",
            Counted(counts.failed, "scenario") + Verb(counts.failed, " breaks", " break") +
                " what the documentation promises"};
  }
  return {Mood::kBad, "FAILED",
          Counted(summary.departures.size(), "verdict") +
              Verb(summary.departures.size(), " is", " are") + " not as the list of known " +
              "failures says"};
}

Headline Passed(const Counts& counts) {
  std::string text = Counted(counts.passed, "scenario") + " as expected";
  if (counts.known > 0) text += ", " + Counted(counts.known, "failure") + " known before";
  if (counts.differs + counts.findings > 0)
    text += "; what differs or was found beside that fails a run only with --strict";
  return {Mood::kGood, "passed", text};
}

}  // namespace

std::vector<std::string> LogWorthReading(const verdict::Verdict& verdict) {
  std::vector<std::string> lines;
  for (const std::string& line : verdict.log) {
    if (!IsOrdinary(line)) lines.push_back(line);
  }
  if (lines.empty() && verdict.kind == verdict::Kind::kCrashed) return Latest(verdict.log);
  return Latest(std::move(lines));
}

bool FailsTheRun(const verdict::Verdict& verdict, const RunSummary& summary) {
  if (summary.strict || !summary.known_failures.empty()) return true;
  if (verdict.kind == verdict::Kind::kFail) return verdict.suite == verdict::Suite::kConformance;
  if (verdict.kind == verdict::Kind::kCrashed) return verdict.suite != verdict::Suite::kHardening;
  return true;
}

Headline HeadlineOf(const RunSummary& summary) {
  const Counts counts = verdict::CountsOf(summary);
  switch (verdict::ExitCodeOf(summary)) {
    case ExitCode::kHungUp:
    case ExitCode::kInterrupted:
    case ExitCode::kTerminated:
      return {Mood::kBad, "INTERRUPTED",
              std::to_string(summary.verdicts.size()) + " of " +
                  Counted(summary.planned, "scenario") + " were done, " +
                  std::to_string(counts.failed) + " failed"};
    case ExitCode::kHarnessFailed:
      return {Mood::kBad, "ERROR",
              Counted(counts.errors, "scenario") +
                  " could not be run by atrest, which says nothing of the target"};
    case ExitCode::kConformanceFailed:
      return Failed(summary, counts);
    case ExitCode::kUndecided:
      return {
          Mood::kUnsure, "UNDECIDED",
          "nothing failed, but " + Counted(counts.undecided, "scenario") + " could not be decided"};
    case ExitCode::kNothingRun:
      return {Mood::kUnsure, "NOTHING RUN",
              summary.verdicts.empty() ? "there was no scenario"
                                       : "each scenario needs something that the target lacks"};
    case ExitCode::kCompatibilityDiffers:
      return {Mood::kBad, "FAILED",
              Counted(counts.differs, "scenario") + Verb(counts.differs, " ends", " end") +
                  " otherwise than with NATS Streaming Server 0.25.6 (--strict)"};
    case ExitCode::kHardeningFindings:
      return {Mood::kBad, "FAILED",
              Counted(counts.findings, "finding") + " of hardening (--strict)"};
    default:
      return Passed(counts);
  }
}

std::string CountsLine(const RunSummary& summary) {
  const Counts counts = verdict::CountsOf(summary);
  std::string line = Counted(summary.verdicts.size(), "scenario") + ": " +
                     std::to_string(counts.passed) + " passed, " + std::to_string(counts.failed) +
                     " failed";
  const auto add = [&](size_t count, const std::string& text) {
    if (count > 0) line += ", " + text;
  };
  add(counts.errors, Counted(counts.errors, "harness error"));
  add(counts.undecided, std::to_string(counts.undecided) + " undecided");
  add(counts.differs, std::to_string(counts.differs) + Verb(counts.differs, " differs", " differ") +
                          " (compatibility)");
  add(counts.findings, Counted(counts.findings, "finding") + " (hardening)");
  add(counts.known, Counted(counts.known, "known failure"));
  add(counts.disputed, std::to_string(counts.disputed) + " disputed");
  add(counts.skipped, std::to_string(counts.skipped) + " skipped");
  return line;
}

std::vector<std::string> OtherDepartures(const RunSummary& summary) {
  std::set<std::string> explained;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    if (!verdict::CauseKeyOf(verdict).empty()) explained.insert(verdict.scenario);
  }
  std::vector<std::string> others;
  for (const std::string& line : summary.departures) {
    if (!explained.contains(line.substr(0, line.find(": ")))) others.push_back(line);
  }
  return others;
}

std::vector<std::string> SkipReasons(const RunSummary& summary) {
  std::map<std::string, size_t> counted;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    if (verdict.kind == verdict::Kind::kSkipped) ++counted[verdict.message];
  }
  std::vector<std::pair<std::string, size_t>> ordered(counted.begin(), counted.end());
  std::ranges::stable_sort(
      ordered, [](const auto& left, const auto& right) { return left.second > right.second; });
  std::vector<std::string> reasons;
  for (const auto& [reason, count] : ordered)
    reasons.push_back(reason + " (" + std::to_string(count) + ")");
  return reasons;
}

}  // namespace atrest::report
