// Makes a Scenario one case of a RapidCheck property, and reports its failure.
#pragma once

#include <atrest/properties/run.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <functional>
#include <map>
#include <string>

namespace atrest::properties {
namespace internal {

// What the current test has seen since its first failure. RapidCheck evaluates a case repeatedly
// while it shrinks, so stored results save time, and keep the evidence of a race.
struct Shrinking {
  std::string test;
  testing::TimeInMillis started = 0;
  std::map<std::string, Result> results = {};
  std::string obstacle = {};  // The report of a first failure that was undecided or skipped.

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

// Each failure replaces the file, and the last one is the smallest.
inline std::string SaveAndDescribe(const Result& result, const Target& target) {
  std::string text;
  for (size_t i = 0; i < result.trace.size(); ++i)
    text += "  " + std::to_string(i + 1) + ". " + result.trace[i] + "\n";
  if (result.file.empty()) return text;
  const std::string name = boost::replace_all_copy(Shrinking::Current().test, "/", "_");
  const std::string path = std::filesystem::absolute(name + ".json");
  if (!(std::ofstream(path) << result.file << std::flush)) return text + "Cannot write " + path;
  text += "To repeat these steps:";
  for (const std::string& word : ReplayCommand(path, target)) {
    const bool is_plain = word.find_first_of(" \t\n'\"\\$`&|;<>()[]{}*?!#~") == std::string::npos;
    text += is_plain ? " " + word : " '" + boost::replace_all_copy(word, "'", "'\\''") + "'";
  }
  return text;
}

}  // namespace internal

// Runs the scenario, and fails the property unless atrest passes it and the assertions hold. A
// failure prints the steps, and saves them as SUITE.TEST.json in the working directory.
inline void Check(const Scenario& scenario,
                  const std::function<void(const Result&)>& assertions = {},
                  const Target& target = {}) {
  using rc::detail::CaseResult;
  internal::Shrinking& state = internal::Shrinking::Current();
  const auto id =
      internal::Json{internal::ToJson(scenario, false), target.name, target.options}.dump();
  const bool is_new = !state.results.contains(id);
  // A case without an answer is not shrunk, because each attempt might take the whole time limit.
  if (is_new && !state.obstacle.empty())
    throw CaseResult(CaseResult::Type::Discard, state.obstacle);
  const Result result = is_new ? RunScenario(scenario, target) : state.results.at(id);
  const bool is_shrinking = !state.results.empty();
  if (is_shrinking) state.results[id] = result;
  const auto failure = [&](const std::string& why) {
    state.results[id] = result;
    return CaseResult(CaseResult::Type::Failure,
                      why + "\n" + internal::SaveAndDescribe(result, target));
  };
  if (result.verdict == Verdict::kFailed) throw failure("Failed: " + result.reason);
  if (!result.passed()) {
    // Nor may such a case take the place of a real failure.
    if (is_shrinking && state.obstacle.empty()) RC_DISCARD(result.reason);
    state.obstacle =
        (result.verdict == Verdict::kSkipped ? "Skipped: " : "Undecided: ") + result.reason;
    throw failure(state.obstacle);
  }
  std::string defects;
  for (const std::string& defect : result.known_defects) defects += " " + defect;
  if (!defects.empty()) RC_TAG("unrelated known defects, not counted:" + defects);
  try {
    if (assertions) assertions(result);
  } catch (const CaseResult& thrown) {
    if (thrown.type != CaseResult::Type::Failure) throw;
    throw failure(thrown.description + "\nOnly this assertion failed, so a replay will pass.");
  } catch (const std::exception& error) {
    throw failure(std::string("The assertions threw an exception: ") + error.what());
  }
}

}  // namespace atrest::properties
