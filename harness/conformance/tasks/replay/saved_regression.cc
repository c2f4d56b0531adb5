#include "harness/conformance/tasks/replay/saved_regression.h"

#include <nlohmann/json.hpp>

#include "harness/base/input_file.h"
#include "harness/base/limits.h"
#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/conformance/tasks/run/verdict_json.h"
#include "harness/scenario/verdict/enum_names.h"
#include "reference/base/assign.h"

namespace atrest::answer {
namespace {

constexpr char kRegressionFormat[] = "atrest-regression-1";
constexpr size_t kSavedAttemptsMax = 100;
constexpr verdict::Named<SavedRegression::Execution> kExecutions[] = {
    {SavedRegression::Execution::kScenario, "scenario"},
    {SavedRegression::Execution::kAllSteps, "all_steps"},
    {SavedRegression::Execution::kCrashes, "crashes"}};

}  // namespace

Status SaveRegression(const SavedRegression& saved, env::FileSystem& files,
                      const std::string& folder) {
  verdict::Verdict verdict;
  verdict.scenario = saved.id;
  verdict.primary = saved.sought.finding;
  const nlohmann::json json = {{"format", kRegressionFormat},
                               {"execution", verdict::NameIn(kExecutions, saved.execution)},
                               {"attempts", saved.attempts},
                               {"is_exact", saved.sought.is_exact},
                               {"last_step", saved.sought.last_step},
                               {"finding", runner::ToJson(verdict)}};
  return env::ReplaceWhole(files, folder + "/" + kRegressionFile,
                           AsBytes(JsonText(json, 2) + "\n"));
}

Result<SavedRegression> LoadRegression(env::FileSystem& files, const std::string& folder) {
  const std::string path = folder + "/" + kRegressionFile;
  ATREST_ASSIGN(const Bytes bytes, input::ReadFile(files, path, limits::kScenarioBytes));
  ATREST_ASSIGN(const nlohmann::json json, ParseJsonFile(path, AsText(bytes)));
  const auto invalid = [&](const std::string& why) {
    return Status(Code::kInvalid, path + " is not a saved regression: " + why);
  };
  try {
    if (json.at("format") != kRegressionFormat) return invalid("it has another format");
    const auto verdict = runner::VerdictFrom(json.at("finding"));
    if (!verdict.ok()) return invalid(verdict.status().message());
    SavedRegression saved{
        .id = verdict.value().scenario,
        .attempts = json.at("attempts"),
        .sought = {verdict.value().primary, json.at("is_exact"), json.at("last_step")}};
    // The id names a folder if the replay is saved.
    if (saved.id.empty() || saved.id.contains("..")) return invalid("its scenario has no valid ID");
    if (saved.attempts < 1 || saved.attempts > kSavedAttemptsMax)
      return invalid("\"attempts\" must be from 1 to 100");
    if (!verdict::FindIn(kExecutions, json.at("execution").get<std::string>(), saved.execution))
      return invalid("its \"execution\" is unknown");
    return saved;
  } catch (const nlohmann::json::exception& error) {
    return invalid(error.what());
  }
}

}  // namespace atrest::answer
