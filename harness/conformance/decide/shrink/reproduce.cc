#include "harness/conformance/decide/shrink/reproduce.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "harness/conformance/execute/condensed_file.h"
#include "harness/conformance/decide/attempt/attempt.h"
#include "harness/scenario/print.h"
#include "harness/scenario/verdict/requirement_traits.h"
#include "harness/scenario/verdict/weight.h"
#include "reference/base/assign.h"

namespace atrest::shrink {
namespace {

using runner::Executed;
using runner::Found;
using scenario::Scenario;
using Speak = runner::ExecuteOptions::Oracles;

constexpr char kJson[] = ".json";

bool IsOfExpectations(const Fingerprint& failure) {
  return failure.oracle == verdict::Oracle::kExpectation ||
         failure.oracle == verdict::Oracle::kTampering;
}

// Copies the target's files before one step.
class Snapshot : public runner::StepObserver {
 public:
  Snapshot(size_t step, env::FileSystem& files, std::string directory)
      : step_(step), files_(files), directory_(std::move(directory)) {}

  Status Before(size_t index, driver::Driver& driver) override {
    if (index != step_) return {};
    ATREST_TRY(files_.RemoveAll(directory_));
    ATREST_TRY(files_.MakeDirectories(directory_));
    if (!driver.files().Exists(driver.directory())) return {};
    return judge::CopyStore(driver.files(), driver.directory(), files_, directory_);
  }

 private:
  const size_t step_;
  env::FileSystem& files_;
  const std::string directory_;
};

// Ends an execution before its next step when the time for shrinking is over.
class ShrinkDeadline : public runner::StepObserver {
 public:
  explicit ShrinkDeadline(const Limits& limits) : limits_(limits), began_ms_(NowMs()) {}

  Status Before(size_t /*index*/, driver::Driver& /*driver*/) override {
    has_passed_ = NowMs() - began_ms_ > limits_.time_ms;
    return has_passed_ ? Status(Code::kInvalid, "the time for shrinking is over") : Status();
  }
  bool has_passed() const { return has_passed_; }

 private:
  int64_t NowMs() const {
    return limits_.clock == nullptr ? 0 : limits_.clock->NowNs() / 1'000'000;
  }

  const Limits limits_;
  const int64_t began_ms_;
  bool has_passed_ = false;
};

// A finding that names no requirement is one of its scenario's first.
bool IsSame(const Found& found, const Fingerprint& failure, const Scenario& scenario) {
  Fingerprint seen = FingerprintOf(found.suite, found.finding);
  if (seen.requirement.empty() && failure.requirement == scenario.requirements.front())
    seen.requirement = failure.requirement;
  if (seen.oracle == verdict::Oracle::kDisk)
    seen.suite = failure.suite;  // it speaks in all of them
  return seen == failure;
}

// What a failure looks like is decided by the oracle that found it.
class Candidates {
 public:
  Candidates(const Bench& bench, Fingerprint failure, const Limits& limits)
      : bench_(bench), failure_(std::move(failure)), deadline_(limits) {}

  std::optional<size_t> StepOfFailure(const Scenario& scenario) {
    const bool of_a_step = failure_.kind == verdict::NameOf(verdict::Kind::kFail);
    auto executed = ExecuteOn(bench_, scenario, of_a_step && !IsOfExpectations(failure_),
                              has_failed_ ? &deadline_ : nullptr);
    if (!executed.ok() || deadline_.has_passed()) return std::nullopt;
    if (bench_.sift) bench_.sift(scenario, executed.value());
    const auto step = of_a_step ? StepIn(executed.value(), scenario) : EndIn(executed.value());
    has_failed_ = has_failed_ || step.has_value();
    return step;
  }

 private:
  std::optional<size_t> StepIn(const Executed& executed, const Scenario& scenario) const {
    const auto found = std::ranges::find_if(executed.findings, [&](const Found& candidate) {
      return IsSame(candidate, failure_, scenario);
    });
    if (found == executed.findings.end()) return std::nullopt;
    return found->step;
  }

  std::optional<size_t> EndIn(const Executed& executed) const {
    const auto failure = FingerprintOf(executed.verdict);
    if (!failure || !(*failure == failure_)) return std::nullopt;
    return executed.last;
  }

  Bench bench_;
  Fingerprint failure_;
  ShrinkDeadline deadline_;
  bool has_failed_ = false;
};

Status WriteFile(env::FileSystem& files, const std::string& path, const std::string& text) {
  ATREST_ASSIGN(auto file, files.Open(path, env::FileSystem::Mode::kCreate));
  ATREST_TRY(file->Truncate(0));
  return file->Append(AsBytes(text));
}

}  // namespace

Result<Executed> ExecuteOn(const Bench& bench, const Scenario& scenario, bool all_oracles,
                           runner::StepObserver* observer) {
  driver::DriverOptions made;
  made.seed = bench.seed;
  ATREST_ASSIGN(auto target, bench.make_driver(made));
  runner::ExecuteOptions options;
  options.oracles = all_oracles ? Speak::kAll : Speak::kOfSuite;
  options.observer = observer;
  std::unique_ptr<driver::Driver> reference;
  const bool compares = scenario.suite == verdict::Suite::kCompatibility &&
                        scenario.expectations.empty() && bench.make_reference;
  if (compares) {
    ATREST_ASSIGN(reference, bench.make_reference(made));
    options.reference = reference.get();
  }
  return Executed(runner::ExecuteChecked(scenario, *target, bench.make_driver, bench.suite,
                                         bench.fixtures, options));
}

Result<std::optional<Fingerprint>> FailureOf(const Bench& bench, const Scenario& scenario) {
  ATREST_ASSIGN(const auto executed, ExecuteOn(bench, scenario, false));
  auto failure = FingerprintOf(executed.verdict);
  // What the documentation says of the disk fails scenarios of every suite.
  const bool is_documented = failure && failure->oracle == verdict::Oracle::kDisk &&
                             !verdict::TraitsOf(failure->requirement).any_store &&
                             verdict::SuiteOf(failure->requirement) == verdict::Suite::kConformance;
  if (is_documented) failure->suite = verdict::Suite::kConformance;
  return failure;
}

Run RunFor(const Bench& bench, const Fingerprint& failure, const Scenario& /*original*/,
           const Limits& limits) {
  const auto candidates = std::make_shared<Candidates>(bench, failure, limits);
  return [candidates](const Scenario& scenario) { return candidates->StepOfFailure(scenario); };
}

Result<Minimum> Reproduce(const Bench& bench, const Scenario& scenario, const Fingerprint& failure,
                          const Limits& limits, env::FileSystem& files, const Output& output) {
  return Reproduce(bench, scenario, failure, RunFor(bench, failure, scenario, limits), limits,
                   files, output);
}

Result<Minimum> Reproduce(const Bench& bench, const Scenario& scenario, const Fingerprint& failure,
                          const Run& run, const Limits& limits, env::FileSystem& files,
                          const Output& output) {
  Status written;
  const auto write = [&](const Minimum& minimum) {
    if (!written.ok()) return;
    written = WriteFile(files, output.scenario, scenario::PrintScenario(minimum.scenario));
  };
  Minimum minimum = Minimise(scenario, failure, run, limits, write);
  ATREST_TRY(written);
  if (!minimum.reproduced) return minimum;
  Snapshot snapshot(minimum.step, files, output.store_before);
  ATREST_ASSIGN(const auto executed, ExecuteOn(bench, minimum.scenario, true, &snapshot));
  return minimum;
}

std::string StoreBeforeOf(const std::string& file) {
  std::string stem = file;
  if (stem.ends_with(kJson)) stem.resize(stem.size() - std::string(kJson).size());
  return stem + ".store-before";
}

}  // namespace atrest::shrink
