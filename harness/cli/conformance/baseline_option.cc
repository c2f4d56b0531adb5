#include "harness/cli/conformance/baseline_option.h"

#include <unistd.h>

#include <algorithm>
#include <memory>
#include <variant>

#include "harness/cli/conformance/run_lists.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/conformance/tasks/run/failure_text.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/scenario/needs.h"

namespace atrest::cli {
namespace {

[[noreturn]] void RefuseBaseline(const std::string& why) {
  throw CommandError{ExitCode::kUsage, why};
}

bool IsValueOfTarget(const std::string& given) {
  const bool is_data = ::access(given.c_str(), F_OK) == 0 && ::access(given.c_str(), X_OK) != 0;
  return given.starts_with("stdio:") || given.starts_with(driver::kAttachPrefix) ||
         given.ends_with(".json") || (is_data && driver::IsTargetFile(given)) ||
         std::ranges::any_of(driver::Targets(), [&](const auto& row) { return given == row.name; });
}

// A program is started as the target's own is. A target brings its own program and hooks.
TargetArguments BaselineArguments(const std::string& given, const Target& own,
                                  const std::string& root) {
  TargetArguments target = static_cast<const TargetArguments&>(own);
  target.fault.clear();
  if (IsValueOfTarget(given)) {
    target.name = given;
    target.server.clear();
    if (!given.starts_with(driver::kAttachPrefix)) target.hooks = {};
    return target;
  }
  target.server = given;
  if (!own.program) {
    target.name.clear();
    target.hooks = {};
    ResolveTarget(target, root);
    return target;
  }
  // The hook would start the build under test, which would then excuse all its own failures.
  const std::string& hook = own.program->hooks.start;
  if (!hook.empty() && !hook.contains("ATREST_PROGRAM")) {
    RefuseBaseline(
        "the start hook does not mention $ATREST_PROGRAM, so it may not start the baseline; use "
        "that variable, or give the baseline a target file of its own");
  }
  return target;
}

bool HasCapability(const driver::TargetInfo& info, const std::string& name) {
  return std::ranges::contains(info.capabilities, name);
}

std::string WhyNotStarted(const verdict::Outcome& outcome) {
  if (const auto* started = std::get_if<verdict::Started>(&outcome))
    return started->ok ? "" : "it refused: " + started->refusal;
  if (const auto* crashed = std::get_if<verdict::Crashed>(&outcome))
    return "it ended by itself: " + crashed->how;
  if (const auto* late = std::get_if<verdict::TimedOut>(&outcome)) return late->why;
  if (const auto* open = std::get_if<verdict::Undecided>(&outcome)) return open->why;
  return "it gave no valid answer";
}

// Some stores take their key in only one way, so the start is tried in both.
void RequireStart(const driver::DriverFactory& make) {
  std::string why;
  for (const bool is_option : {true, false}) {
    const auto baseline = ValueOr(make({}));
    const driver::TargetInfo info = baseline->Info();
    const auto trouble = baseline->Trouble();
    const bool has_files = HasCapability(info, "file");
    if (!trouble && !has_files && !HasCapability(info, "memory")) return;  // It has only clusters.
    scenario::Settings settings;
    settings.store = has_files ? "file" : "memory";
    (is_option ? settings.key_option : settings.key_variable) = "trial";
    if (!HasCapability(info, scenario::kNeedsJetstream)) settings.encrypt = true;
    const verdict::Observation seen =
        trouble ? *trouble : ValueOr(baseline->Start(settings, {{"trial", "the key of a trial"}}));
    why = WhyNotStarted(seen.outcome);
    if (why.empty()) return;
    if (std::holds_alternative<verdict::TimedOut>(seen.outcome)) break;
  }
  RefuseBaseline("the server does not start: " + why);
}

}  // namespace

void AddBaselineOption(options::Verb verb, std::string& given, TargetArguments& target) {
  verb.Take("--baseline", given,
            "The server from which your build was derived, as an executable or as any value of "
            "--target. A new failure is tried there too, and does not count if the baseline fails "
            "in the same place, and its data loss, leak or crash is no smaller")
      .Called("PROGRAM")
      .Converted([&target](const std::string& value) -> Result<std::string> {
        if (value.empty()) return Status(Code::kInvalid, "a program or a target is expected");
        return NameKeepingLogin(value, target);
      });
}

void AddIntendedOption(options::Verb verb, std::vector<std::string>& lines) {
  verb.Take("--accept-regression", lines,
            "Accept an intended regression, with the line that a failed run prints and your "
            "reason: 'SCENARIO@STEP:HARM=SIZE # REASON'; may be repeated")
      .Called("LINE")
      .OneEach();
}

std::vector<policy::IntendedHarm> IntendedIn(const std::vector<std::string>& lines) {
  std::vector<policy::IntendedHarm> all;
  for (const std::string& line : lines) {
    const auto parsed = policy::ParseIntended(line);
    if (!parsed.ok())
      throw CommandError{ExitCode::kUsage, "--accept-regression: " + parsed.status().message()};
    all.append_range(parsed.value());
  }
  return all;
}

void AdviseOnRegressions(verdict::RunSummary& summary) {
  const std::string line = policy::LineToAccept(summary);
  if (line.empty()) return;
  summary.notices.push_back(
      "If the change is intended, give this job your reason with: --accept-regression " +
      runner::Quoted(line + " # REASON"));
}

std::function<std::string(const verdict::Verdict&, const verdict::Finding&)> IdsOfFixes(
    const Target& baseline, const suite::Suite& suite) {
  const driver::TargetInfo info = ValueOr(baseline.make({}))->Info();
  const auto record = std::make_shared<const policy::DefectRecord>(
      RecordOf(suite, ListNameOf(baseline.name, baseline.store), [&] { return info; }));
  // The number of a development build does not say which fixes of earlier series it has.
  const auto release = suite::ReleaseIn(info.version);
  const bool is_undated = release && suite::IsPreRelease(*release);
  return [record, is_undated](const verdict::Verdict& verdict, const verdict::Finding& finding) {
    const std::string id = record->IdByFacts(verdict, finding);
    return is_undated || std::ranges::contains(record->Present(), id, &suite::Defect::id) ? id : "";
  };
}

void AddAcceptOption(options::Verb verb, std::vector<std::string>& kinds) {
  verb.Take(
          "--accept-difference", kinds,
          "Accept an intended difference between the answers of the two servers. The report names "
          "its kind, such as config.max_age, and * matches any text; may be repeated")
      .Called("PATTERN");
}

Baseline BaselineFor(const std::string& given, const Target& target, const std::string& root) {
  const auto own = ValueOr(target.make({}))->Info();
  try {
    const Target baseline = OpenTarget(BaselineArguments(given, target, root), FindRoot(root));
    RequireStart(baseline.make);
    const driver::TargetInfo info = ValueOr(baseline.make({}))->Info();
    if (HasCapability(info, scenario::kNeedsJetstream) !=
        HasCapability(own, scenario::kNeedsJetstream))
      RefuseBaseline("both the baseline and the target must be JetStream servers, or neither");
    return {baseline, runner::ReleaseOf(info)};
  } catch (const CommandError& error) {
    RefuseBaseline("--baseline: " + error.message);
  }
}

}  // namespace atrest::cli
