// Makes a Scenario one case of a RapidCheck property, and reports its failure.
#pragma once

#include <atrest/properties/experiments.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <fstream>
#include <functional>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <utility>

namespace atrest::properties {
namespace internal {

// What the current test has seen since its first failure. RapidCheck evaluates a case repeatedly
// while it shrinks, so stored results save time, and keep the evidence of a race.
struct Shrinking {
  std::string test;
  testing::TimeInMillis started = 0;
  std::map<std::string, Result> results = {};
  std::string obstacle = {};  // The report of a first failure that was undecided or skipped.
  bool is_of_experiment = false;
  bool has_skipped = false;

  static Shrinking& Current() {
    thread_local Shrinking state;
    const testing::TestInfo* info = testing::UnitTest::GetInstance()->current_test_info();
    if (info == nullptr) throw std::logic_error("Check must be called within a GoogleTest test");
    const Shrinking fresh{std::string(info->test_suite_name()) + "." + info->name(),
                          info->result()->start_timestamp()};
    if (state.test != fresh.test || state.started != fresh.started) state = fresh;
    return state;
  }
};

inline std::string ListOf(const std::set<std::string>& ids) {
  std::string text;
  for (const std::string& id : ids) text += " " + id;
  return text;
}

// Each failure replaces the file, and the last one is the smallest.
inline std::string SaveAndDescribe(const Result& result, const Target& target) {
  std::string text;
  for (size_t i = 0; i < result.answers.size(); ++i) {
    std::string prefix = "  " + std::to_string(i + 1) + ". ";
    for (const std::string& line : result.answers[i].trace) {
      text += prefix + line + "\n";
      prefix.assign(prefix.size(), ' ');
    }
  }
  if (!result.known_defects.empty())
    text += "Known defects that showed:" + ListOf(result.known_defects) + "\n";
  if (result.file.empty()) return text;
  const std::string name = Replaced(Shrinking::Current().test, "/", "_");
  const std::string path = std::filesystem::absolute(name + ".json");
  if (!(std::ofstream(path) << result.file << std::flush)) return text + "Cannot write " + path;
  text += "To repeat these steps:";
  for (const std::string& word : ReplayCommand(path, target)) {
    const bool is_plain = word.find_first_of(" \t\n'\"\\$`&|;<>()[]{}*?!#~") == std::string::npos;
    text += is_plain ? " " + word : " '" + Replaced(word, "'", "'\\''") + "'";
  }
  return text;
}

// Returns why the assertions fail, or "". Their message may quote what the target has sent.
inline std::string WhyAssertionsFail(const std::function<void(const Result&)>& assertions,
                                     const Result& result) {
  try {
    if (assertions) assertions(result);
    return "";
  } catch (const rc::detail::CaseResult& thrown) {
    if (thrown.type != rc::detail::CaseResult::Type::Failure) throw;
    std::istringstream lines(thrown.description);
    std::string text;
    for (std::string line; std::getline(lines, line);) text += Printable(line) + "\n";
    return text + "Only this assertion failed, so a replay will not fail.";
  } catch (const std::exception& error) {
    return "The assertions threw an exception: " + Printable(error.what());
  }
}

// Returns the report of the first experiment that fails or gives no answer, or "".
inline std::string WhyExperimentsFail(const Scenario& scenario, const Target& target) {
  std::set<std::string> unchecked, defects;
  for (const Experiment& experiment : ExperimentsFor(scenario, target)) {
    const Result& result = ResultOf(experiment, target);
    const std::string& name = experiment.requirements.front();
    if (result.verdict == Verdict::kSkipped) unchecked.insert(name);
    if (result.passed() || result.verdict == Verdict::kSkipped) continue;
    // A weakness that is on record would otherwise fail every property of its release.
    const auto is_cause = [&](const std::string& id) { return result.reason.ends_with(id + ")"); };
    if (name.starts_with("H-") && std::ranges::any_of(result.known_defects, is_cause)) {
      defects.insert(result.known_defects.begin(), result.known_defects.end());
      continue;
    }
    return (result.verdict == Verdict::kFailed ? "Failed: " : "Undecided: ") + result.reason +
           "\nThe case has passed, but not the experiment for " + name + ", with these steps:\n" +
           SaveAndDescribe(result, target);
  }
  if (!unchecked.empty()) RC_TAG("experiments that gave no evidence:" + ListOf(unchecked));
  if (!defects.empty()) RC_TAG("known defects in experiments, not counted:" + ListOf(defects));
  return "";
}

// The macro returns from its function, so it needs one of its own.
inline void SkipTest(const std::string& why) { GTEST_SKIP() << why; }

// Whether a skip is due to a step, and not to a missing store or a check that could not be made.
inline bool LacksStep(const Scenario& scenario, const Result& result, const Target& target) {
  const std::set<std::string> capabilities = CapabilitiesOf(target);
  return (result.reason.starts_with(kCannotPerform) ||
          result.reason.starts_with(kLacksCapability)) &&
         capabilities.contains("file") && (scenario.nodes() == 1 || capabilities.contains("nodes"));
}

inline size_t StoredBytesOf(const Result& result) {
  size_t total = 0;
  for (const auto& [path, bytes] : result.store) total += bytes.size();
  for (const Files& store : result.stores_after_stops) {
    for (const auto& [path, bytes] : store) total += bytes.size();
  }
  return total;
}

inline void CheckCase(const Scenario& scenario,
                      const std::function<void(const Result&)>& assertions, const Target& target,
                      bool may_skip) {
  using rc::detail::CaseResult;
  constexpr size_t kStoredBytesMax = 1 << 20;
  Shrinking& state = Shrinking::Current();
  const bool has_assertions = assertions != nullptr;
  const std::string id = IdOf(scenario, target) + (has_assertions ? " with assertions" : "");
  const bool is_new = !state.results.contains(id);
  // A case without an answer is not shrunk, because each attempt might take the whole time limit.
  if (is_new && !state.obstacle.empty())
    throw CaseResult(CaseResult::Type::Discard, state.obstacle);
  const Result result = is_new ? Run(scenario, target, {}, has_assertions) : state.results.at(id);
  const bool is_shrinking = !state.results.empty();
  if (is_shrinking && StoredBytesOf(result) <= kStoredBytesMax) state.results[id] = result;
  const auto failure = [&](const std::string& why, bool has_steps = false) {
    state.results[id] = result;
    return CaseResult(CaseResult::Type::Failure,
                      has_steps ? why : why + "\n" + SaveAndDescribe(result, target));
  };
  if (result.verdict == Verdict::kFailed) throw failure("Failed: " + result.reason);
  if (!result.passed()) {
    // Nor may such a case take the place of a real failure.
    if (is_shrinking && state.obstacle.empty()) RC_DISCARD(result.reason);
    const bool is_skipped = result.verdict == Verdict::kSkipped;
    if (is_skipped && (may_skip || LacksStep(scenario, result, target))) {
      if (!std::exchange(state.has_skipped, true)) SkipTest(result.reason);
      RC_SUCCEED(result.reason);
    }
    state.obstacle = (is_skipped ? "Skipped: " : "Undecided: ") + result.reason;
    throw failure(state.obstacle);
  }
  if (!result.known_defects.empty())
    RC_TAG("unrelated known defects, not counted:" + ListOf(result.known_defects));
  if (const std::string why = WhyAssertionsFail(assertions, result); !why.empty())
    throw failure(why);
  // An experiment must not take the place of the failure that is being shrunk.
  if (!target.experiments || (is_shrinking && !state.is_of_experiment)) return;
  if (const std::string why = WhyExperimentsFail(scenario, target); !why.empty()) {
    state.is_of_experiment = true;
    throw failure(why, true);
  }
}

}  // namespace internal

// Runs the scenario, and fails the property unless atrest passes it, the assertions hold and the
// experiments pass. A failure prints the steps, and saves them as SUITE.TEST.json in the working
// directory. If the target lacks one of the steps, the test counts as skipped.
inline void Check(const Scenario& scenario,
                  const std::function<void(const Result&)>& assertions = {},
                  const Target& target = {}) {
  internal::CheckCase(scenario, assertions, target, /*may_skip=*/false);
}

// Like Check, but the test counts as skipped whenever the target cannot run a case.
inline void CheckIfSupported(const Scenario& scenario,
                             const std::function<void(const Result&)>& assertions = {},
                             const Target& target = {}) {
  internal::CheckCase(scenario, assertions, target, /*may_skip=*/true);
}

}  // namespace atrest::properties
