// Runs scenarios against a target, a fresh one for each, and gathers the verdicts.
// Threads: none shared. With jobs, REQUIRES what jobs.h does.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/decide/engine/parts.h"
#include "harness/conformance/decide/policy/intended.h"
#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/oracles/run/profile.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/verdict/progress.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::reproduction {
struct Launcher;
}  // namespace atrest::reproduction

namespace atrest::runner {

using suite::Suite;

// Asks more of a scenario than its expectations can say.
class AnotherJudge : public StepObserver {
 public:
  // The first thing that is not as it should be; "" for none. Behind the last step.
  virtual std::string Difference() const = 0;
};

struct RunOptions {
  std::string target;  // its name, for reports
  std::string server;  // the program that was given for it, for kept runs; "" for none
  // More options that name the target, as a shell takes them: " --server 'A B'". For the command
  // that does it again.
  std::string details;
  driver::DriverFactory make_driver;
  uint64_t seed = 1;  // of the target's entropy
  uint64_t jobs = 1;  // The most pieces of work that run at once.
  bool may_run_only_once = false;  // The run finds out, and then has one job.
  // Scenarios run in a process of their own even with one job: a crash of the harness takes one of
  // them, not the run, and the run can be ended early (interruption.h).
  bool apart = false;
  // The least time for an answer that make_driver gives the target.
  int64_t answer_ms = driver::DriverOptions().answer_ms;
  Profile* profile = nullptr;  // where times are added up, shared with the jobs; null for none
  bool strict = false;  // Harmless differences count too.
  std::string keep;  // directory that keeps the run; "": nothing is kept
  bool keeps_surveys = false;  // The verdicts come with all that is needed to decide them again.
  // If it is set, each failure in a saved run gets a report for the server's maintainers.
  std::shared_ptr<const reproduction::Launcher> launcher;
  // Fresh references, for what is judged by comparison; none: such scenarios are undecided.
  driver::DriverFactory make_reference;
  bool is_users_file = false;  // As in judge::Options.
  // Makes one who asks more of a scenario than it says. May be empty.
  std::function<std::unique_ptr<AnotherJudge>(const scenario::Scenario&)> also;
  // If it is set, it gives the verdict on each scenario instead of one execution of its steps.
  // It may save files only if `is_first`, so that a repetition does not replace them.
  std::function<verdict::Verdict(const scenario::Scenario&, bool is_first)> examine;
  // If it is set, `examine` is only for the scenarios that it accepts.
  std::function<bool(const scenario::Scenario&)> is_examined;
  // For the trials, which consist of many cases. They are as in engine::Parts.
  std::function<verdict::Verdict(const scenario::Scenario&, const engine::Members&)> examine_part;
  std::function<void(verdict::Verdict&)> report_parts;
  // Does the work that some exhaustive tests share, for the calls of `examine` that follow in this
  // process and its forks. The tests have the same depth. Both may be empty.
  std::function<void(const std::vector<const scenario::Scenario*>&)> prepare_group;
  // The run calls it before any test, if the target does not start under a tracer.
  std::function<void()> forbid_recording;
  std::function<size_t(const std::string& test)> depth_of;
  bool confirms_alone = false;  // New failures are tried again alone (decide/policy/attempts.h).
  // If it is set, a scenario with a new failure also runs under these options, for comparison.
  std::shared_ptr<const RunOptions> baseline;
  std::vector<policy::IntendedHarm> intended;  // These regressions fail no run.
  bool is_whole_run = false;  // The baseline does not repeat whole exhaustive tests to find fixes.
  bool goes_on = false;  // No failure ends a scenario.
  bool is_for_one_finding = false;  // `settle` leaves at most one, which is then the primary one.
  bool tries_controls = false;  // A new failure is tried without its change of encryption too.
  std::string known_failures;  // The name of the list that `settle` applies; "" for none.
  uint64_t attempts = 1;  // Each scenario passes only after so many, or after its own number.
  bool may_race = false;  // The target does not run inside atrest.
  // Whether a pass of the scenario is repeated, because the defect that is sought is a race.
  std::function<bool(const scenario::Scenario&)> seeks_race;
  // The command that repeats the run, without the target's options; "" for `atrest run ID`.
  std::string command;
  // Classifies the verdict of each attempt, in the process that has made it. May be empty.
  std::function<void(verdict::Verdict&)> settle;
  // The defect of a fix or a regression that `settle` has named. If it is empty, that name stays.
  std::function<std::string(const verdict::Verdict&, const verdict::Finding&)> id_by_facts;
  std::map<std::string, std::string> configuration;  // more lines for the summary's
  std::set<std::string> left_out;                    // As in verdict::RunSummary.
};

// Told of each event in turn; any may be empty.
struct RunEvents {
  std::function<void(const verdict::RunSummary&)> starting;
  std::function<void(const verdict::Verdict&)> ended;
  // As scenarios end, whatever their order.
  std::function<void(const verdict::Progress&)> progress = {};
};

// FILES is the file system that SUITE was opened on; CLOCK measures durations and stamps the run.
// Verdicts come in the order of SCENARIOS, with jobs too; where Interruption notes a signal, those
// that were done by then. Fails as options.make_driver does, and
// where the system gives no processes for jobs; a scenario's own troubles are in its verdict.
Result<verdict::RunSummary> Run(const Suite& suite,
                                const std::vector<scenario::Scenario>& scenarios,
                                const RunOptions& given, const RunEvents& events,
                                env::FileSystem& files, env::Clock& clock);

// A target that is asked for no more than its name and capabilities.
Result<std::unique_ptr<driver::Driver>> Probe(const RunOptions& options);

// A reference that SCENARIO on the target INFO is to be compared with; null where it is not: the
// reference cannot do it, or is the target itself and other oracles judge.
Result<std::unique_ptr<driver::Driver>> ReferenceFor(const scenario::Scenario& scenario,
                                                     const driver::TargetInfo& info,
                                                     const driver::DriverFactory& make_reference);

// Seconds since 1970 as "2026-01-02T03:04:05Z".
std::string Rfc3339(int64_t seconds);

}  // namespace atrest::runner
