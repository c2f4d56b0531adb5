#include "harness/conformance/report/junit_reporter.h"

#include <cstdio>
#include <pugixml.hpp>
#include <string>
#include <vector>

#include "harness/base/printable.h"
#include "harness/conformance/decide/policy/causes.h"
#include "harness/conformance/report/crash_report.h"
#include "harness/conformance/report/explanation.h"
#include "harness/scenario/verdict/failed_case.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/message_pattern.h"

namespace atrest::report {
namespace {

std::string VerdictLabel(const policy::Failure& failure) {
  if (failure.is_primary() && verdict::PassedDespiteRace(failure.verdict()))
    return verdict::PassedWithDefect(failure.verdict()) ? "known defect" : "pass (known race)";
  if (failure.finding().accepted_by == verdict::Rule::kBaseline) return "also in the baseline";
  if (failure.finding().accepted_by == verdict::Rule::kIntended) return "intended regression";
  if (!failure.is_new()) return "known defect";
  const std::string kind = verdict::NameOf(failure.kind());
  if (failure.kind() != verdict::Kind::kFail || failure.suite() == verdict::Suite::kConformance)
    return kind;
  return kind + " (" + verdict::NameOf(failure.suite()) + ")";
}

using verdict::Kind;
using verdict::Suite;

std::string Seconds(double seconds) {
  char text[32];
  std::snprintf(text, sizeof text, "%.3f", seconds);
  return text;
}

enum class Element { kNone, kFailure, kError, kSkipped };

Element ElementFor(const verdict::Verdict& verdict, const verdict::RunSummary& summary) {
  if (!verdict.primary.known.empty()) return Element::kSkipped;
  switch (verdict.kind) {
    case Kind::kPass:
    case Kind::kRejectedAsExpected:
      return Element::kNone;
    case Kind::kSkipped:
    case Kind::kDisputed:
      return Element::kSkipped;
    case Kind::kFail:
    case Kind::kCrashed:
      return policy::FailsRun(policy::Failure(verdict), policy::ModeOf(summary))
                 ? Element::kFailure
                 : Element::kSkipped;
    case Kind::kTimeout:
    case Kind::kUndecided:
    case Kind::kHarnessError:
      return Element::kError;
  }
  return Element::kError;
}

// What is made printable as a whole: XML 1.0 has no way to write most control characters, and a
// target's log may hold any byte.
std::string Lines(const std::string& head, const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += head + line + '\n';
  return text;
}

std::string MessageOf(const policy::Failure& failure) {
  return failure.is_primary() ? verdict::ShownMessage(failure.verdict())
                              : failure.finding().message;
}

// The reason and how it came about, for the text of an outcome: GitLab shows nothing else.
std::string Reason(const policy::Failure& failure) {
  const verdict::Verdict& verdict = failure.verdict();
  const verdict::Finding& finding = failure.finding();
  std::string text = MessageOf(failure) + '\n';
  if (failure.kind() == Kind::kSkipped) return Printable(text, true);
  if (!finding.requirement.empty()) {
    text += "requirement " + finding.requirement + ", says the oracle \"" +
            verdict::NameOf(finding.oracle) + "\"\n";
  }
  text += Lines("step  ", verdict::StepsOf(verdict, finding).trace) +
          Lines("log   ", LogWorthReading(verdict, finding));
  if (finding.crash) {
    for (const CrashSection& section : SectionsOf(*finding.crash))
      text += Lines(section.label + std::string(" "), section.lines);
  }
  if (!failure.replay().empty()) text += "again " + failure.replay() + '\n';
  return Printable(text, true);
}

// What is left to say: steps and log where the outcome does not tell them, and the whole log.
std::string Output(const verdict::Verdict& verdict, Element element) {
  std::string text = verdict.title + '\n';
  if (element == Element::kNone) {
    text += Lines("step  ", verdict.trace);
    if (!verdict.replay.empty()) text += "again " + verdict.replay + '\n';
  }
  return Printable(text + Lines("log   ", verdict.log), true);
}

void AddOutcome(pugi::xml_node test, const policy::Failure& failure, Element element) {
  constexpr const char* kNames[] = {"", "failure", "error", "skipped"};
  if (element == Element::kNone) return;
  const verdict::Finding& finding = failure.finding();
  pugi::xml_node node = test.append_child(kNames[static_cast<int>(element)]);
  std::string about = finding.requirement.empty() ? "" : " " + finding.requirement;
  if (failure.kind() == Kind::kDisputed) about += " (" + failure.verdict().dispute + ")";
  if (!failure.is_new()) about += " (" + finding.known + ")";
  if (failure.is_new() && !finding.defect.empty())
    about += " (on record as " + verdict::DefectLabel(finding) + ")";
  // JUnit has no word for what was run and fails nothing.
  const bool was_run = element == Element::kSkipped && failure.kind() != Kind::kSkipped;
  const std::string text = finding.seen.empty() ? MessageOf(failure) : LineOf(finding);
  node.append_attribute("message") = Printable((was_run ? "does not fail the run: " : "") +
                                               (VerdictLabel(failure) + about + ": " + text))
                                         .c_str();
  node.append_attribute("type") = verdict::ShownKind(failure.kind(), failure.suite());
  node.text() = Reason(failure).c_str();
}

void AddCase(pugi::xml_node suite, const verdict::Verdict& verdict, Element element) {
  pugi::xml_node test = suite.append_child("testcase");
  const size_t slash = verdict.scenario.rfind('/');
  const std::string folder = slash == std::string::npos ? "" : verdict.scenario.substr(0, slash);
  const std::string name =
      slash == std::string::npos ? verdict.scenario : verdict.scenario.substr(slash + 1);
  test.append_attribute("classname") = Printable(folder).c_str();
  test.append_attribute("name") = Printable(name).c_str();
  test.append_attribute("time") = Seconds(verdict.seconds).c_str();
  AddOutcome(test, policy::Failure(verdict), element);
  test.append_child("system-out").text() = Output(verdict, element).c_str();
}

void AddProperties(pugi::xml_node suite, const verdict::RunSummary& summary) {
  pugi::xml_node properties = suite.append_child("properties");
  const auto add = [&](const std::string& name, const std::string& value) {
    pugi::xml_node property = properties.append_child("property");
    property.append_attribute("name") = name.c_str();
    property.append_attribute("value") = Printable(value).c_str();
  };
  add("target", summary.target);
  add("target_version", summary.target_version);
  add("harness_version", summary.harness_version);
  for (const auto& [name, value] : summary.configuration) add(name, value);
  if (!summary.calibration.empty()) add("calibration", summary.calibration);
  for (const std::string& notice : NoticesOf(summary)) add("notice", notice);
}

void AddSuite(pugi::xml_node root, const verdict::RunSummary& summary, Suite suite) {
  size_t counts[4] = {};
  double seconds = 0;
  pugi::xml_node node = root.append_child("testsuite");
  node.append_attribute("name") = verdict::NameOf(suite);
  AddProperties(node, summary);
  size_t tests = 0;
  for (const verdict::Verdict* applicable : Applicable(summary)) {
    const verdict::Verdict& verdict = *applicable;
    if (verdict.suite != suite) continue;
    const Element element = ElementFor(verdict, summary);
    ++tests;
    ++counts[static_cast<int>(element)];
    seconds += verdict.seconds;
    AddCase(node, verdict, element);
  }
  node.append_attribute("tests") = static_cast<unsigned>(tests);
  node.append_attribute("failures") =
      static_cast<unsigned>(counts[static_cast<int>(Element::kFailure)]);
  node.append_attribute("errors") =
      static_cast<unsigned>(counts[static_cast<int>(Element::kError)]);
  node.append_attribute("skipped") =
      static_cast<unsigned>(counts[static_cast<int>(Element::kSkipped)]);
  node.append_attribute("time") = Seconds(seconds).c_str();
  node.append_attribute("timestamp") = summary.started_at.c_str();
}

// A departure from the list of known failures fails the run, so it must show here: a listed failure
// that passes, a list entry without its scenario.
void AddDepartures(pugi::xml_node root, const verdict::RunSummary& summary,
                   const std::vector<std::string>& departures) {
  if (departures.empty()) return;
  pugi::xml_node node = root.append_child("testsuite");
  node.append_attribute("name") = "known failures";
  node.append_attribute("tests") = 1;
  node.append_attribute("failures") = 1;
  node.append_attribute("errors") = 0;
  pugi::xml_node test = node.append_child("testcase");
  test.append_attribute("classname") = "known_failures";
  test.append_attribute("name") = Printable(summary.known_failures).c_str();
  pugi::xml_node failure = test.append_child("failure");
  failure.append_attribute("message") = "the results do not match the list of known defects";
  failure.append_attribute("type") = "departure";
  failure.text() = Printable(Lines("", departures), true).c_str();
}

// Each new further finding is one test case, however many scenarios show it.
void AddFindings(pugi::xml_node root, const verdict::RunSummary& summary,
                 const std::vector<policy::Cause>& causes) {
  if (causes.empty()) return;
  pugi::xml_node node = root.append_child("testsuite");
  node.append_attribute("name") = "further findings";
  unsigned failures = 0;
  for (const policy::Cause& cause : causes) {
    const verdict::Finding& finding = cause.example.finding();
    const bool fails = cause.fails_run;
    failures += fails ? 1 : 0;
    pugi::xml_node test = node.append_child("testcase");
    test.append_attribute("classname") = Printable(finding.requirement).c_str();
    test.append_attribute("name") = Printable(verdict::MessagePattern(finding.message)).c_str();
    AddOutcome(test, cause.example, fails ? Element::kFailure : Element::kSkipped);
    std::string scenarios;
    for (const size_t member : cause.members) scenarios += summary.verdicts[member].scenario + '\n';
    test.append_child("system-out").text() = Printable(scenarios, true).c_str();
  }
  node.append_attribute("tests") = static_cast<unsigned>(causes.size());
  node.append_attribute("failures") = failures;
  node.append_attribute("errors") = 0;
  node.append_attribute("skipped") = static_cast<unsigned>(causes.size()) - failures;
}

// The tests that did not run are missing from the report, which must not look like a success.
void AddInterruption(pugi::xml_node root, const verdict::RunSummary& summary) {
  if (summary.interrupted == 0) return;
  pugi::xml_node node = root.append_child("testsuite");
  node.append_attribute("name") = "run";
  node.append_attribute("tests") = 1;
  node.append_attribute("failures") = 0;
  node.append_attribute("errors") = 1;
  pugi::xml_node test = node.append_child("testcase");
  test.append_attribute("classname") = "run";
  test.append_attribute("name") = "completed";
  const std::string text = "undecided: the run was interrupted by signal " +
                           std::to_string(summary.interrupted) + "; " + HeadlineOf(summary).text;
  pugi::xml_node error = test.append_child("error");
  error.append_attribute("message") = text.c_str();
  error.append_attribute("type") = verdict::NameOf(Kind::kUndecided);
  error.text() = text.c_str();
}

}  // namespace

void JunitReporter::RunEnded(const verdict::RunSummary& summary) {
  pugi::xml_document document;
  pugi::xml_node root = document.append_child("testsuites");
  root.append_attribute("name") = Printable("atrest " + summary.target).c_str();
  const auto departures = OtherDepartures(summary);
  const size_t others = (departures.empty() ? 0U : 1U) + (summary.interrupted == 0 ? 0U : 1U);
  auto findings = policy::CausesOf(summary);
  std::erase_if(findings, [](const policy::Cause& cause) { return !cause.has_findings; });
  root.append_attribute("tests") =
      static_cast<unsigned>(Applicable(summary).size() + findings.size() + others);
  root.append_attribute("time") = Seconds(summary.seconds).c_str();
  for (const Suite suite : {Suite::kConformance, Suite::kCompatibility, Suite::kHardening}) {
    AddSuite(root, summary, suite);
  }
  AddFindings(root, summary, findings);
  AddDepartures(root, summary, departures);
  AddInterruption(root, summary);
  document.save(out_, "  ", pugi::format_default, pugi::encoding_utf8);
}

}  // namespace atrest::report
