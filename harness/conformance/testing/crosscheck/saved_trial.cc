#include "harness/conformance/testing/crosscheck/saved_trial.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"
#include "reference/env/posix_env.h"

namespace atrest::crosscheck {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Message, payload, envelope, time_ns, expires_s,
                                                has_returned)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Stream, messages, consumers, last, undelivered,
                                                config, subject, appends, is_async, is_queue,
                                                is_moving, has_consumer_ahead, copied,
                                                hides_subject)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Served, streams, refusal, read_at_s)

namespace {

constexpr uint64_t kSavedFileMax = uint64_t{256} << 20;

Result<size_t> IndexOfRelease(const std::string& name, const Servers& servers) {
  const auto found = std::ranges::find(servers.releases, name, &Servers::Release::name);
  if (found == servers.releases.end())
    return Status(Code::kInvalid,
                  "the trial needs nats-server " + name + "; give it with --server");
  return static_cast<size_t>(found - servers.releases.begin());
}

Status ReadTrial(const nlohmann::json& json, const Servers& servers, SavedTrial& saved) {
  try {
    saved.trial.seed = json.at("seed");
    saved.before = json.at("before");
    ATREST_ASSIGN(saved.trial.release, IndexOfRelease(json.at("release"), servers));
    ATREST_ASSIGN(saved.trial.older, IndexOfRelease(json.at("older"), servers));
    ATREST_ASSIGN(saved.trial.other, IndexOfRelease(json.at("other"), servers));
    const auto* const family =
        std::ranges::find(kFamilyNames, json.at("family").get<std::string>());
    if (family == std::end(kFamilyNames)) return Status(Code::kInvalid, "unknown family");
    saved.trial.family = static_cast<Family>(family - std::begin(kFamilyNames));
  } catch (const nlohmann::json::exception& error) {
    return Status(Code::kInvalid, error.what());
  }
  if (saved.trial.family == Family::kStan && servers.stan.program.empty())
    return Status(Code::kInvalid, "the trial needs --stan-server");
  return {};
}

}  // namespace

Status SaveTrial(const SavedTrial& saved, const Servers& servers, const std::string& log,
                 const std::string& from, const std::string& to) {
  const Trial& trial = saved.trial;
  const nlohmann::json json = {{"family", kFamilyNames[static_cast<int>(trial.family)]},
                               {"seed", trial.seed},
                               {"release", servers.releases[trial.release].name},
                               {"older", servers.releases[trial.older].name},
                               {"other", servers.releases[trial.other].name},
                               {"before", saved.before}};
  env::PosixFileSystem files;
  (void)files.RemoveAll(to);
  ATREST_TRY(env::CopyFolder(files, from, files, to));
  ATREST_TRY(env::WriteWhole(files, to + "/trial.json", AsBytes(JsonText(json))));
  ATREST_TRY(env::WriteWhole(files, to + "/log.txt", AsBytes(log)));
  return env::WriteWhole(files, to + "/scenario.json",
                         AsBytes(scenario::PrintScenario(trial.scenario)));
}

Result<SavedTrial> LoadTrial(const std::string& folder, const Servers& servers,
                             const scenario::Requirements& requirements) {
  env::PosixFileSystem files;
  SavedTrial saved;
  const std::string trial_file = folder + "/trial.json";
  ATREST_ASSIGN(const Bytes trial, env::ReadWhole(files, trial_file, kSavedFileMax));
  ATREST_ASSIGN(const nlohmann::json json, ParseJsonFile(trial_file, AsText(trial)));
  if (const Status read = ReadTrial(json, servers, saved); !read.ok())
    return read.WithPrefix(trial_file + ": ");
  const std::string scenario_file = folder + "/scenario.json";
  ATREST_ASSIGN(const Bytes steps, env::ReadWhole(files, scenario_file, kSavedFileMax));
  ATREST_ASSIGN(saved.trial.scenario,
                scenario::LoadScenario(scenario_file, "history", AsText(steps), requirements));
  return saved;
}

}  // namespace atrest::crosscheck
