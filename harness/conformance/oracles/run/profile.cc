#include "harness/conformance/oracles/run/profile.h"

#include <algorithm>
#include <utility>

#include "harness/base/table.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/verdict/enumeration.h"

namespace atrest::runner {
namespace {

constexpr std::array<const char*, Profile::kPhases> kPhaseMembers = {
    "setup", "starts", "stops", "clients", "waits", "files", "judging"};

}  // namespace

Profile::Phase Profile::PhaseOf(const scenario::Action& action) {
  using scenario::Is;
  if (Is<scenario::Start>(action)) return Profile::kStarts;
  if (Is<scenario::Stop, scenario::Kill>(action)) return Profile::kEnds;
  if (Is<scenario::Wait, scenario::Await, scenario::Elect>(action)) return Profile::kWaits;
  if (Is<scenario::UseGolden, scenario::Tamper, scenario::Inspect>(action)) return Profile::kFiles;
  return Profile::kClients;
}

void Profile::Add(const Profile& other, size_t shares) {
  for (size_t i = 0; i < kPhases; ++i) ns[i] += other.ns[i] / static_cast<int64_t>(shares);
}

std::map<std::string, double> Profile::Seconds() const {
  std::map<std::string, double> seconds;
  for (size_t i = 0; i < kPhases; ++i) seconds[kPhaseMembers[i]] = static_cast<double>(ns[i]) / 1e9;
  return seconds;
}

std::string Profile::Text() const {
  constexpr std::array<const char*, kPhases> kNames = {
      "setting up and cleaning up", "starts",         "stops and kills", "steps of clients",
      "waits and elections",        "steps on files", "judging"};
  int64_t all = 0;
  for (const auto& phase : ns) all += phase;
  inspect::Table table(
      {{"time of all jobs"}, {"ms", inspect::Align::kRight}, {"%", inspect::Align::kRight}});
  for (size_t i = 0; i < kPhases; ++i) {
    table.Add({kNames[i], std::to_string(ns[i] / 1'000'000),
               std::to_string(ns[i] / std::max<int64_t>(all / 100, 1))});
  }
  return table.Print(0);
}

std::string ProfileOfTrials(const std::vector<verdict::Verdict>& verdicts) {
  std::vector<inspect::Column> columns = {{"trial (ms)"}};
  for (const char* phase : kPhaseMembers) columns.push_back({phase, inspect::Align::kRight});
  inspect::Table table(std::move(columns));
  for (const verdict::Verdict& verdict : verdicts) {
    if (!verdict.enumeration) continue;
    std::map<std::string, double> seconds = verdict.enumeration->seconds;
    std::vector<std::string> row = {verdict.scenario.substr(verdict.scenario.find('/') + 1)};
    for (const char* phase : kPhaseMembers)
      row.push_back(std::to_string(static_cast<int64_t>(seconds[phase] * 1'000)));
    table.Add(std::move(row));
  }
  return table.empty() ? "" : "\n" + table.Print(0);
}

Status Stopwatch::Before(size_t index, driver::Driver&) {
  Book(index == 0 ? Profile::kSetUp : Profile::kJudging);
  return {};
}

Status Stopwatch::After(size_t, const scenario::Step& step,
                        const std::vector<verdict::Observation>&, driver::Driver&) {
  Book(Profile::PhaseOf(step.action));
  return {};
}

void Stopwatch::Book(Profile::Phase phase) {
  const int64_t now = clock_.NowNs();
  profile_.ns[phase] += now - std::exchange(last_ns_, now);
}

}  // namespace atrest::runner
