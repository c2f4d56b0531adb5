#include "harness/conformance/tasks/run/failure_text.h"

#include <algorithm>

#include "harness/base/text.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/reproduction/payload_lines.h"
#include "harness/scenario/encryption_change.h"
#include "harness/scenario/kinds.h"

namespace atrest::runner {
namespace {

std::string RestartEvent(const scenario::Settings& before, const scenario::Settings& after) {
  if (std::string change = scenario::ChangeOfEncryption(before, after); !change.empty())
    return change;
  return before.server != after.server ? "a change of release" : "a restart";
}

// "After a kill and a change of cipher", or "Without a restart or a fault".
std::string CircumstancesOf(const reproduction::Transcript& transcript) {
  std::vector<std::string> events;
  const auto add = [&](const std::string& event) {
    if (!std::ranges::contains(events, event)) events.emplace_back(event);
  };
  const scenario::Settings* settings = nullptr;
  bool has_stopped = false;
  for (const reproduction::Exchange& step : transcript) {
    if (scenario::Is<scenario::UseGolden>(step.action)) add("a start on an existing store");
    if (scenario::Is<scenario::Kill>(step.action)) add("a kill");
    if (scenario::Is<scenario::Tamper>(step.action)) add("a change to the store's files");
    if (scenario::Is<scenario::Pause>(step.action)) add("a pause of a node");
    if (scenario::Is<scenario::Reload>(step.action)) add("a reload");
    if (scenario::Is<scenario::Database>(step.action)) add("an action on the database");
    if (const auto* interrupt = scenario::As<scenario::Interrupt>(step.action))
      add(interrupt->how == scenario::Interrupt::How::kFull ? "a full disk" : "a kill");
    has_stopped = has_stopped || scenario::Is<scenario::Stop, scenario::Kill>(step.action);
    if (const auto* start = scenario::As<scenario::Start>(step.action)) {
      if (settings != nullptr && has_stopped) add(RestartEvent(*settings, start->settings));
      settings = &start->settings;
    }
  }
  if (events.size() > 1) std::erase(events, "a restart");
  if (events.empty()) return "Without a restart or a fault";
  const std::string last = events.back();
  events.pop_back();
  return "After " + (events.empty() ? "" : Join(events) + " and ") + last;
}

// A list gives the reason for a known defect, followed by a link. For a new failure, only its
// circumstances are known.
std::string CauseSentence(const verdict::Finding& finding,
                          const reproduction::Transcript& transcript) {
  const std::string& known = finding.known;
  if (!known.empty())
    return known.substr(0, std::min(known.rfind(": docs/"), known.rfind(": http"))) + ".";
  const std::string circumstances = CircumstancesOf(transcript);
  if (finding.expected.empty()) return circumstances + ", the test fails: " + SeenOf(finding) + ".";
  return circumstances + ", the result is \"" + SeenOf(finding) + "\" instead of \"" +
         finding.expected + "\".";
}

}  // namespace

std::vector<policy::Failure> BlamedFailures(const verdict::Verdict& verdict) {
  std::vector<policy::Failure> failures = policy::FailuresOf(verdict);
  std::erase_if(failures, [](const policy::Failure& failure) {
    return !failure.is_violation() && failure.kind() != verdict::Kind::kTimeout;
  });
  std::stable_partition(failures.begin(), failures.end(), [](const policy::Failure& failure) {
    return failure.is_new() && !failure.is_flaky();
  });
  return failures;
}

std::string ReleaseOf(const driver::TargetInfo& target) {
  const bool has_name = target.version.contains(' ');
  return (has_name ? "" : target.name + " ") + target.version + " (" + target.platform + ")";
}

void DescribeFailure(const verdict::Verdict& verdict, const scenario::Requirements& requirements,
                     reproduction::Failure& failure) {
  const std::vector<policy::Failure> blamed = BlamedFailures(verdict);
  const verdict::Finding& finding = blamed.front().finding();
  failure.title = blamed.front().is_primary()
                      ? "Failed test: " + verdict.title
                      : "Failed check " + finding.requirement + " in " + verdict.scenario;
  failure.found_by =
      "scenario " + verdict.scenario + ", " + NameOf(blamed.front().suite()) + " suite";
  failure.cause = CauseSentence(finding, failure.transcript);
  const bool is_difference = policy::IsTolerated(blamed.front(), {});
  const char* const own_file = is_difference ? "scenario.json --strict" : "scenario.json";
  failure.command = "atrest replay " + (finding.defect.empty() ? own_file : finding.defect);

  const scenario::Requirement* required = requirements.Find(finding.requirement);
  failure.expected = {{required == nullptr
                           ? "The server neither crashes nor hangs."
                           : "Requirement " + required->id + ": " + required->text}};
  if (!finding.expected.empty()) failure.expected.back().lines = {finding.expected};

  const std::string where = failure.transcript.back().shows_failure
                                ? "In step " + std::to_string(failure.transcript.size()) + ":"
                            : finding.place.empty() ? "During the steps below:"
                                                    : "In " + finding.place + ":";
  failure.seen = {{where, {SeenOf(finding)}}};
  const std::vector<std::string> payloads =
      reproduction::NamedPayloads(failure.transcript, finding);
  if (!payloads.empty()) failure.seen.push_back({"It concerns these messages:", payloads});
  const std::vector<std::string> log = report::LogWorthReading(verdict);
  if (!log.empty()) failure.seen.push_back({"The server logged:", log});
  if (blamed.size() > 1) failure.seen.push_back({"The same run also showed:"});
  for (size_t i = 1; i < blamed.size(); ++i)
    failure.seen.back().lines.push_back(report::LineOf(blamed[i].finding()));
}

}  // namespace atrest::runner
