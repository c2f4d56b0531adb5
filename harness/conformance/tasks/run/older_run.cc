#include "harness/conformance/tasks/run/older_run.h"

#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "harness/conformance/tasks/run/summary.h"
#include "harness/conformance/tasks/run/verdict_json.h"
#include "harness/scenario/sql.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::runner {
namespace {

// The list is missing in a newer run, and omits the exhaustive tests and the other shards.
Result<std::vector<std::string>> ScenariosIn(env::FileSystem& files, const std::string& directory) {
  const std::string path = directory + "/run.json";
  ATREST_ASSIGN(const nlohmann::json json, ReadKept(files, path));
  try {
    if (json.contains("scenarios") && !json.value("has_trials", false) &&
        !json.value("is_shard", false))
      return json.at("scenarios").get<std::vector<std::string>>();
  } catch (const nlohmann::json::exception& error) {
    return Status(Code::kInvalid, path + ": " + error.what());
  }
  return Status(Code::kInvalid, directory + ": has no results.json, so its run has not ended");
}

Result<verdict::Verdict> RecordedVerdict(env::FileSystem& files, const std::string& folder) {
  const std::string path = folder + "/kept.json";
  ATREST_ASSIGN(const nlohmann::json kept, ReadKept(files, path));
  auto verdict = VerdictFrom(kept.contains("verdict") ? kept.at("verdict") : nlohmann::json());
  if (!verdict.ok()) return Status(Code::kInvalid, path + ": " + verdict.status().message());
  return verdict;
}

}  // namespace

Result<RunResults> ReadOlderRun(env::FileSystem& files, const std::string& directory) {
  ATREST_ASSIGN(const KeptHead head, ReadHead(files, directory));
  ATREST_ASSIGN(const auto scenarios, ScenariosIn(files, directory));
  RunOptions options;
  options.target = head.target;
  if (!head.server.empty()) options.details = " --server " + Quoted(head.server);
  const std::string store = scenario::DatabaseAmong(head.info.capabilities);
  if (!store.empty()) options.details += " --backend " + store;
  options.seed = head.seed;
  options.left_out = head.left_out;
  env::SystemClock clock;
  verdict::RunSummary summary = BeginSummary(options, head.info, clock);
  // The run may lack the scenarios that a category needs today.
  if (summary.evidence != verdict::Evidence::kOwnFormat)
    summary.evidence = verdict::Evidence::kAnyScenario;
  for (const std::string& id : scenarios) {
    const std::string folder = (directory + "/").append(id);
    ATREST_ASSIGN(verdict::Verdict verdict, RecordedVerdict(files, folder));
    verdict.replay = "atrest replay " + Quoted(folder) + TargetArguments(options);
    summary.seconds += verdict.seconds;
    summary.verdicts.push_back(std::move(verdict));
  }
  RunResults results = ResultsOfWholeRun(head, std::move(summary));
  results.path = directory;
  results.is_decided = false;
  return results;
}

}  // namespace atrest::runner
