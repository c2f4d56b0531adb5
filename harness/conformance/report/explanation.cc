#include "harness/conformance/report/explanation.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/causes.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/report/crash_report.h"
#include "harness/conformance/report/crash_summary.h"
#include "harness/conformance/report/outcome.h"
#include "harness/conformance/report/short_histories.h"
#include "harness/scenario/verdict/failed_case.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::report {
namespace {

using policy::Counts;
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

std::string WithKnownDefects(size_t count) {
  return std::to_string(count) + Verb(count, " with a known defect", " with known defects");
}

// How many distinct further findings are new.
size_t NewFindings(const RunSummary& summary) {
  return static_cast<size_t>(
      std::ranges::count_if(policy::CausesOf(summary), &policy::Cause::has_findings));
}

std::vector<std::pair<std::string, size_t>> MostFrequentFirst(
    const std::map<std::string, size_t>& counted) {
  std::vector<std::pair<std::string, size_t>> ordered(counted.begin(), counted.end());
  std::ranges::stable_sort(
      ordered, [](const auto& left, const auto& right) { return left.second > right.second; });
  return ordered;
}

// How many scenarios have each outcome. Every count that people see comes from here.
std::map<std::string, size_t> OutcomeCounts(const RunSummary& summary) {
  std::map<std::string, size_t> counts;
  for (const verdict::Verdict* verdict : Applicable(summary))
    ++counts[OutcomeOf(*verdict, policy::ModeOf(summary)).word];
  return counts;
}

std::string NoticeOfOtherFormat(const RunSummary& summary) {
  const bool is_seen = std::ranges::any_of(policy::CausesOf(summary), [](const auto& cause) {
    return cause.example.finding().requirement == verdict::kKnownFormatRequirement;
  });
  if (!is_seen) return "";
  const char* const setting =
      summary.target.starts_with("stdio:")
          ? "remove format:stan-file-1 from the adapter's capabilities."
          : R"(pass a target file such as {"extends": "nats-streaming-server", "name": )"
            R"("my-server", "format": "own"} to --target.)";
  return std::string(
             "atrest cannot parse the messages that this server stores. That fails the run, "
             "because the format may have changed by accident. If the server is meant to have an "
             "opaque format, ") +
         setting;
}

void AddFlakyNotices(const RunSummary& summary, std::vector<std::string>& notices) {
  for (const verdict::Verdict& verdict : summary.verdicts) {
    for (const policy::Failure& failure : policy::FailuresOf(verdict)) {
      if (!failure.is_flaky()) continue;
      notices.push_back("The rule `flaky` accepts a failure of " + verdict.scenario + ", " +
                        policy::CountsText(failure.finding().recurrence) + ": " +
                        verdict::Summary(failure.finding()));
    }
  }
}

void AddHarmlessNotices(const RunSummary& summary, std::vector<std::string>& notices) {
  std::map<bool, std::set<std::string>> scenarios;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    for (const policy::Failure& failure : policy::FailuresOf(verdict)) {
      if (policy::IsTolerated(failure, policy::ModeOf(summary)))
        scenarios[failure.finding().is_layout].insert(verdict.scenario);
    }
  }
  for (const auto& [is_layout, ids] : scenarios) {
    notices.push_back((is_layout ? "The files differ from those of nats-server in "
                                 : "The server differs from NATS Streaming 0.25.6 in ") +
                      Counted(ids.size(), "scenario") +
                      ". That is accepted, because it is harmless.");
  }
}

std::string TextOfPass(const RunSummary& summary) {
  const Counts counts = policy::CountsOf(summary);
  std::map<std::string, size_t> outcomes = OutcomeCounts(summary);
  const size_t accepted = outcomes["accepted"];
  const size_t known = std::min(counts.known, accepted);
  std::string text = Counted(outcomes["passed"], "scenario") + " as expected";
  if (accepted > known) {
    text += ", " + std::to_string(accepted) + " accepted";
    if (known > 0) text += " (" + WithKnownDefects(known) + ")";
  } else if (known > 0) {
    text += ", " + WithKnownDefects(known);
  }
  if (counts.differs + counts.findings + NewFindings(summary) > 0 &&
      summary.evidence != verdict::Evidence::kJetstream)
    text += "; the differences from NATS Streaming below do not count";
  return text;
}

}  // namespace

std::vector<std::string> LogWorthReading(const verdict::Verdict& verdict,
                                         const verdict::Finding& finding) {
  const std::vector<std::string> log = verdict::StepsOf(verdict, finding).log;
  std::vector<std::string> lines;
  for (const std::string& line : log) {
    if (!IsOrdinary(line)) lines.push_back(line);
  }
  if (lines.empty() && verdict.kind == verdict::Kind::kCrashed) return Latest(log);
  return Latest(std::move(lines));
}

std::string TargetTitle(const RunSummary& summary) {
  // An adapter's command may contain the user's secrets.
  if (summary.target.starts_with("stdio:")) return summary.own_name + " " + summary.target_version;
  constexpr std::string_view kBanner = "nats-server: v";
  std::string version = summary.target_version;
  if (version.starts_with(kBanner)) {
    version = "nats-server " + version.substr(kBanner.size());
    if (summary.target == "jetstream") return version;
  }
  // NATS Streaming also names the NATS server that it embeds, which makes the title too long.
  constexpr std::string_view kStreamingBanner = "nats-streaming-server version ";
  if (version.starts_with(kStreamingBanner)) {
    const std::string release = version.substr(kStreamingBanner.size());
    version = "nats-streaming-server " + release.substr(0, release.find(", nats-server: "));
    if (summary.target == "reference") version = "(" + version + ")";
  }
  return version.starts_with(summary.target + " ") ? version : summary.target + " " + version;
}

std::string CircumstancesOfRun(const RunSummary& summary) {
  constexpr std::pair<const char*, const char*> kWithValue[] = {
      {"store", "with the backend "},
      {"model", "under the crash model "},
      {"seed", "with the seed "},
      {"baseline", "against the baseline "},
      {"shard", "as shard "}};
  std::map<std::string, std::string> settings = summary.configuration;
  if (settings["seed"] == "1") settings["seed"].clear();
  std::vector<std::string> parts;
  if (summary.has_own_format) {
    parts.emplace_back(settings.contains("other_key")
                           ? "whose records do not open with the configured key"
                           : "which has an opaque file format");
  }
  if (settings.contains("ci"))
    parts.emplace_back(settings.contains("gate") ? "as a gate" : "as a CI job");
  if (summary.strict) parts.emplace_back("with --strict");
  if (settings.contains("shards")) parts.push_back("in " + settings["shards"] + " shards");
  if (settings.contains("quick")) parts.emplace_back("with a sample of the scenarios");
  for (const auto& [name, words] : kWithValue) {
    if (!settings[name].empty()) parts.push_back(words + settings[name]);
  }
  if (settings.contains("builds")) parts.push_back("where " + settings["builds"]);
  return Join(parts);
}

Headline HeadlineOf(const RunSummary& summary) {
  Conclusion conclusion = policy::ConclusionOf(summary, {});
  // The reports have more room for these below their headline.
  conclusion.accepted.clear();
  conclusion.unchecked.clear();
  if (summary.interrupted == 0) conclusion.scope.clear();
  const LastLine line = Conclude(conclusion);
  if (line.code == ExitCode::kAsExpected) return {Mood::kGood, line.word, TextOfPass(summary)};
  const bool is_open = line.code == ExitCode::kUndecided || line.code == ExitCode::kNothingRun;
  return {is_open ? Mood::kUnsure : Mood::kBad, line.word, line.reasons};
}

std::string CountsLine(const RunSummary& summary) {
  std::map<std::string, size_t> counts = OutcomeCounts(summary);
  std::string line = Counted(Applicable(summary).size(), "scenario") + ": " +
                     std::to_string(counts["passed"]) + " passed, " +
                     std::to_string(counts["failed"]) + " failed";
  for (const char* word : {"accepted", "inconclusive", "skipped"}) {
    if (counts[word] > 0) line += ", " + std::to_string(counts[word]) + " " + word;
  }
  return line;
}

std::vector<std::string> OtherDepartures(const RunSummary& summary) {
  std::set<std::string> explained;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    if (policy::NeedsExplanation(verdict)) explained.insert(verdict.scenario);
  }
  std::vector<std::string> others;
  for (const verdict::Departure& departure : summary.departures) {
    if (!explained.contains(departure.scenario)) others.push_back(departure.text);
  }
  return others;
}

std::vector<std::string> SkipReasons(const RunSummary& summary) {
  std::map<std::string, size_t> counted;
  for (const verdict::Verdict* verdict : Applicable(summary)) {
    if (verdict->kind == verdict::Kind::kSkipped) ++counted[verdict->primary.message];
  }
  std::vector<std::string> reasons;
  for (const auto& [reason, count] : MostFrequentFirst(counted))
    reasons.push_back(reason + " (" + std::to_string(count) + ")");
  return reasons;
}

std::vector<std::string> NoticesOf(const RunSummary& summary) {
  std::map<std::string, size_t> counted;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    for (const std::string& sentence : verdict.unchecked) ++counted[sentence];
  }
  std::vector<std::string> notices = summary.notices;
  if (std::string notice = NoticeOfOtherFormat(summary); !notice.empty())
    notices.push_back(std::move(notice));
  if (!summary.left_out.empty())
    notices.push_back("The run leaves out " + Counted(summary.left_out.size(), "scenario") +
                      " about other servers, or for capabilities that the store does not declare.");
  AddFlakyNotices(summary, notices);
  for (const std::string& notice : CrashNotices(summary)) notices.push_back(notice);
  for (const std::string& notice : TwinNotices(summary)) notices.push_back(notice);
  AddHarmlessNotices(summary, notices);
  std::vector<std::string> races;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    if (verdict::PassedDespiteRace(verdict) && !verdict::PassedWithDefect(verdict))
      races.push_back(verdict.scenario);
  }
  if (!races.empty())
    notices.push_back("Passed, but counted as a known defect that depends on a race: " +
                      Join(races) + ".");
  for (const auto& [sentence, count] : MostFrequentFirst(counted))
    notices.push_back("Not checked in " + Counted(count, "scenario") + ": " + sentence);
  return notices;
}

std::string RecordNote(const verdict::Finding& finding) {
  return "This failure is on record as " + verdict::DefectLabel(finding) +
         ". No list of expected failures in use has it.";
}

std::string LineOf(const verdict::Finding& finding) {
  const std::string place = finding.place.empty() ? "" : finding.place + ": ";
  if (finding.expected.empty()) return place + verdict::SeenOf(finding);
  return place + "expected: " + finding.expected + "; seen: " + verdict::SeenOf(finding);
}

}  // namespace atrest::report
