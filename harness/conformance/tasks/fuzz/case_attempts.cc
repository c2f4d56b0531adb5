#include "harness/conformance/tasks/fuzz/case_attempts.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "harness/base/packed_json.h"
#include "harness/conformance/decide/attempt/attempt.h"
#include "harness/conformance/decide/engine/settle.h"
#include "harness/conformance/decide/generated/recognition.h"
#include "harness/conformance/execute/condensed_file.h"
#include "harness/conformance/oracles/run/saved_secrets.h"
#include "harness/conformance/tasks/run/verdict_json.h"
#include "harness/drivers/process/jobs.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::campaign {
namespace {

using policy::Attempt;
using policy::Retry;
using verdict::Kind;
using verdict::Verdict;

constexpr char kLostProcess[] = "the process of a job ended by itself: ";
constexpr char kCutShort[] = "A generated step could not apply, so the case ended there.";
// A busy machine may have caused the first failure, so the later attempts wait longer.
constexpr int kRepeatingPatience = 2;

std::string PackedAttempt(const Result<Attempt>& attempt) {
  if (!attempt.ok()) return PackedJson({{"error", attempt.status().message()}});
  return PackedJson({{"verdict", runner::Packed(attempt.value().verdict, /*has_survey=*/true)},
                     {"lost_leader", attempt.value().lost_leader},
                     {"disturbance", attempt.value().disturbance},
                     {"lasting_losses", attempt.value().lasting_losses}});
}

Result<Attempt> UnpackedAttempt(const std::string& packed) {
  const nlohmann::json json = UnpackedJson(packed);
  if (json.contains("error")) return Status(Code::kIo, json.at("error").get<std::string>());
  ATREST_ASSIGN(Verdict verdict, runner::Unpacked(json.at("verdict")));
  return Attempt{.verdict = std::move(verdict),
                 .lost_leader = json.at("lost_leader"),
                 .disturbance = json.at("disturbance"),
                 .lasting_losses = json.at("lasting_losses")};
}

// The generator cannot know which files and records exist, for example after a refused start. The
// disk oracle reports those that a server should have written. A target that refuses every message
// stays untested, unless the case itself has interrupted it.
bool EndsAtMisfit(const scenario::Scenario& scenario, const runner::Executed& executed) {
  const Verdict& verdict = executed.verdict;
  const auto interrupts = [](const scenario::Step& step) {
    return std::holds_alternative<scenario::Interrupt>(step.action);
  };
  return verdict.kind == Kind::kUndecided && verdict.obstacle != verdict::Obstacle::kSetup &&
         executed.last < scenario.steps.size() &&
         std::holds_alternative<scenario::Tamper>(scenario.steps[executed.last].action) &&
         (!executed.publishes.is_all_refused() || std::ranges::any_of(scenario.steps, interrupts));
}

class CaseAttempts {
 public:
  CaseAttempts(const Cases& cases, uint64_t seed, const scenario::Scenario& scenario)
      : cases_(cases), options_(cases.options()), seed_(seed), scenario_(scenario) {}

  Result<std::vector<Verdict>> Run(const std::vector<shrink::Fingerprint>& confirmed) {
    const auto is_confirmed = [&](const policy::Failure& failure) {
      return std::ranges::contains(confirmed, FingerprintOf(failure));
    };
    policy::AttemptRules rules{
        .mode = cases_.mode(), .trusts_timeouts = true, .race_attempts = options_.attempts};
    const auto rules_after = [&](const Verdict& latest) {
      rules.is_alone = rules.is_alone || !std::ranges::all_of(Doubtful(latest), is_confirmed);
      return rules;
    };
    auto verdicts = engine::Settle({[this](Retry reason) { return Make(reason); }, rules_after,
                                    options_.make_baseline != nullptr});
    if (!verdicts.ok() && MsLeft() <= 0) return std::vector{VerdictWhenLate()};
    return verdicts;
  }

 private:
  int64_t MsLeft() const {
    if (options_.end_ns == 0) return options_.case_ms;
    return std::min(options_.case_ms, (options_.end_ns - env::SystemClock().NowNs()) / 1'000'000);
  }

  // A failure that could not be examined blames nobody, but lets no campaign pass.
  Verdict VerdictWhenLate() const {
    if (gravest_ && Doubtful(*gravest_).empty()) return *gravest_;
    Verdict verdict;
    verdict.kind = gravest_ ? Kind::kTimeout : Kind::kSkipped;
    verdict.primary.message = "the time was over";
    if (gravest_) {
      verdict.primary.message +=
          " before this could be examined: " + Doubtful(*gravest_).front().finding().message;
    }
    return verdict;
  }

  std::vector<policy::Failure> Doubtful(const Verdict& verdict) const {
    std::vector<policy::Failure> failures = cases_.FailuresOf(verdict);
    std::erase_if(failures, [&](const auto& one) { return !FailsRun(one, cases_.mode()); });
    return failures;
  }

  Result<Attempt> Make(Retry reason) {
    runner::RenewPieceTime();
    ATREST_ASSIGN(Attempt attempt, options_.is_apart ? ExecuteApart(reason) : Execute(reason));
    if (reason == Retry::kOnBaseline) return attempt;
    ConfirmByShrinking(cases_.BenchFor(), scenario_, attempt.verdict, options_.known.record,
                       std::max<int64_t>(MsLeft(), 0), question_);
    attempt.verdict = policy::Decide(attempt.verdict, options_.known, question_);
    if (!gravest_ || Doubtful(*gravest_).empty()) gravest_ = attempt.verdict;
    return attempt;
  }

  Result<Attempt> ExecuteApart(Retry reason) const {
    const int64_t limit_ms = MsLeft();
    if (limit_ms <= 0) return Status(Code::kTimeout, "the time is over");
    const auto answer = runner::DoApart(limit_ms, [&] { return PackedAttempt(Execute(reason)); });
    if (answer.ok()) return UnpackedAttempt(answer.value());
    if (MsLeft() <= 0) return answer.status();
    ATREST_ASSIGN(Verdict lost, VerdictOfLostCase(answer.status().message(), options_.case_ms));
    return Attempt{std::move(lost)};
  }

  Result<Attempt> Execute(Retry reason) const {
    using Oracles = runner::ExecuteOptions::Oracles;
    const bool is_own = reason != Retry::kOnBaseline;
    const driver::DriverFactory& make = is_own ? options_.make_driver : options_.make_baseline;
    driver::DriverOptions made;
    made.seed = options_.driver_seed;
    made.patience = reason == Retry::kNone ? 1 : kRepeatingPatience;
    ATREST_ASSIGN(const auto target, make(made));
    runner::ExecuteOptions how;
    how.oracles = Oracles::kAll;
    how.trace = false;
    std::unique_ptr<driver::Driver> reference;
    if (cases_.HasReference(scenario_)) {
      ATREST_ASSIGN(reference, options_.make_reference(made));
      how.reference = reference.get();
    }
    const runner::Checked executed =
        runner::ExecuteChecked(scenario_, *target, make, cases_.suite(), cases_.fixtures(), how);
    Verdict verdict = VerdictOfCase(executed);
    if (EndsAtMisfit(scenario_, executed)) {
      verdict.kind = executed.publishes.has_stored() ? Kind::kPass : Kind::kSkipped;
      verdict.primary = {};
      verdict.unchecked.emplace_back(kCutShort);
    }
    if (is_own && !options_.stores.empty()) SaveStore(verdict, *target);
    return runner::AttemptOf(std::move(verdict), executed, *target);
  }

  // A race may never show again, so its store is the only evidence. A server that still runs can
  // make the copy fail, which must not cost the verdict.
  void SaveStore(const Verdict& observed, driver::Driver& target) const {
    env::PosixFileSystem files;
    const std::string folder = cases_.StoreOf(seed_);
    const Verdict decided = policy::Decide(observed, options_.known, question_);
    if (Doubtful(decided).empty() || files.Exists(folder)) return;
    const bool is_saved =
        files.MakeDirectories(folder).ok() &&
        judge::CopyStore(target.files(), target.directory(), files, folder).ok() &&
        runner::SavedSecrets(options_.secrets, scenario_).HideInStore(files, folder).ok();
    if (!is_saved) (void)files.RemoveAll(folder);
  }

  const Cases& cases_;
  const CaseOptions& options_;
  const uint64_t seed_;
  const scenario::Scenario& scenario_;
  policy::Question question_ = {policy::Question::Kind::kCase};
  std::optional<Verdict> gravest_;  // The first attempt with a failure, or else the latest.
};

}  // namespace

Result<std::vector<Verdict>> AttemptCase(const Cases& cases, uint64_t seed,
                                         const scenario::Scenario& scenario,
                                         const std::vector<shrink::Fingerprint>& confirmed) {
  return CaseAttempts(cases, seed, scenario).Run(confirmed);
}

Result<Verdict> VerdictOfLostCase(const std::string& how, int64_t case_ms) {
  Verdict verdict;
  verdict.kind = Kind::kCrashed;
  if (how == runner::kTookTooLong) {
    verdict.kind = Kind::kTimeout;
    verdict.primary.message = "a case took more than " + std::to_string(case_ms) + " ms";
  } else if (how.starts_with(runner::kThrew)) {
    verdict.primary.message = how.substr(std::string_view(runner::kThrew).size());
    verdict.primary.symptom = std::string(kLostProcess) + "exception";
  } else if (how.starts_with(runner::kSignalled)) {
    verdict.primary.message = verdict.primary.symptom = kLostProcess + how;
    verdict.primary.evidence = how;
  } else {
    return Status(Code::kIo, "a job ended without a word: " + how);
  }
  return verdict;
}

bool IsCutShort(const Verdict& verdict) {
  return std::ranges::contains(verdict.unchecked, kCutShort);
}

bool IsLostCase(const Verdict& verdict) {
  return verdict.primary.symptom.starts_with(kLostProcess);
}

}  // namespace atrest::campaign
