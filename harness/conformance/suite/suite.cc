#include "harness/conformance/suite/suite.h"

#include <algorithm>
#include <sstream>

#include "harness/conformance/suite/glob.h"
#include "harness/conformance/suite/release.h"
#include "harness/scenario/loader.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"

namespace atrest::suite {
namespace {

constexpr uint64_t kJsonMax = 16u << 20;
constexpr char kSuffix[] = ".json";
// In scenarios/, but not scenarios.
constexpr const char* kOtherFiles[] = {"requirements.json", "schema.json", "disputes.json",
                                       "clauses.json",      "checks.json", "kill_matrix.json",
                                       "scorecard.json",    "defects.json"};
constexpr char kVersions[] = "suites/";

// Whether the file at PATH below scenarios/ is a scenario.
bool IsScenario(const std::string& path) {
  if (!path.ends_with(kSuffix) || path.starts_with(kVersions)) return false;
  return std::ranges::find(kOtherFiles, path) == std::end(kOtherFiles);
}

bool IsWanted(const std::string& id, const std::vector<std::string>& patterns) {
  return patterns.empty() || std::ranges::any_of(patterns, [&](const std::string& pattern) {
           return MatchesPattern(pattern, id);
         });
}

}  // namespace

bool MatchesPattern(const std::string& pattern, const std::string& id) {
  std::string folder = pattern;
  while (!folder.empty() && folder.back() == '/') folder.pop_back();
  return MatchesGlob(pattern, id) || id.starts_with(folder + "/");
}

Result<Suite> Suite::Open(env::FileSystem& files, const std::string& root) {
  Suite suite(files, root);
  const std::string path = root + "/scenarios/requirements.json";
  ATREST_ASSIGN(const auto json, env::ReadWhole(files, path, kJsonMax));
  ATREST_ASSIGN(suite.requirements_, scenario::Requirements::Parse(path, AsText(json)));
  return suite;
}

Result<std::vector<std::string>> Suite::Ids() const {
  ATREST_ASSIGN(const auto paths, env::ListFiles(*files_, root_ + "/scenarios"));
  std::vector<std::string> ids;
  for (const std::string& path : paths) {
    if (IsScenario(path)) ids.push_back(path.substr(0, path.size() - sizeof(kSuffix) + 1));
  }
  return ids;
}

Result<std::vector<scenario::Scenario>> Suite::Load(
    const std::vector<std::string>& patterns) const {
  ATREST_ASSIGN(const auto ids, Ids());
  std::vector<scenario::Scenario> scenarios;
  for (const std::string& id : ids) {
    ATREST_ASSIGN(const auto json, TextOf(id));
    ATREST_ASSIGN(auto loaded,
                  scenario::LoadScenario("scenarios/" + id + kSuffix, id, json, requirements_));
    if (IsWanted(id, patterns)) scenarios.push_back(std::move(loaded));
  }
  return scenarios;
}

Result<std::vector<scenario::Scenario>> Suite::LoadFrozen(
    const SuiteVersion& version, const std::vector<std::string>& patterns) const {
  auto loaded = Load({});
  if (!loaded.ok()) return loaded;
  std::vector<scenario::Scenario> scenarios;
  for (const auto& [id, hash] : version.scenarios) {
    const auto found = std::ranges::find(loaded.value(), id, &scenario::Scenario::id);
    if (found == loaded.value().end())
      return Status(Code::kInvalid,
                    version.version + " has the scenario " + id + ", which is gone");
    ATREST_ASSIGN(const auto json, TextOf(id));
    const auto now = ContentHash(json);
    if (!now.ok() || now.value() != hash) {
      return Status(Code::kInvalid,
                    "scenarios/" + id + kSuffix + " is not as it was frozen in " + version.version);
    }
    if (IsWanted(id, patterns)) scenarios.push_back(std::move(*found));
  }
  return scenarios;
}

Result<std::string> Suite::TextOf(const std::string& id) const {
  ATREST_ASSIGN(const auto json,
                env::ReadWhole(*files_, root_ + "/scenarios/" + id + kSuffix, kJsonMax));
  return std::string(AsText(json));
}

Result<SuiteVersion> Suite::Version(const std::string& name) const {
  const std::string file = kVersions + name + kSuffix;
  const auto json = env::ReadWhole(*files_, root_ + "/scenarios/" + file, kJsonMax);
  if (!json.ok())
    return Status(Code::kNotFound, "no suite version " + name + ": " + json.status().message());
  return ParseSuiteVersion("scenarios/" + file, AsText(json.value()));
}

std::vector<std::string> Suite::VersionNames() const {
  std::vector<std::string> names;
  const auto files = files_->List(root_ + "/scenarios/" + kVersions);
  if (!files.ok()) return names;
  for (const auto& file : files.value()) {
    if (file.name.ends_with(kSuffix) && ReleaseIn(file.name))
      names.push_back(file.name.substr(0, file.name.rfind('.')));
  }
  std::ranges::sort(names, {}, [](const std::string& name) { return ReleaseIn(name)->numbers; });
  return names;
}

Result<std::set<std::string>> Suite::LoadQuick() const {
  const std::string path = root_ + "/scenarios/quick.txt";
  std::set<std::string> quick;
  if (!files_->Exists(path)) return quick;
  ATREST_ASSIGN(const auto text, env::ReadWhole(*files_, path, kJsonMax));
  std::istringstream lines{std::string(AsText(text))};
  for (std::string line; std::getline(lines, line);) {
    if (!line.empty() && line[0] != '#') quick.insert(line);
  }
  return quick;
}

// A comment gives the reason for the patterns that follow it.
std::string Suite::WhyOnlyForFiles(const std::string& id) const {
  const auto text = env::ReadWhole(*files_, root_ + "/scenarios/file_store_only.txt", kJsonMax);
  if (!text.ok()) return "";
  std::istringstream lines{std::string(AsText(text.value()))};
  std::string reason;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("# ")) {
      reason = line.substr(2);
    } else if (!line.empty() && MatchesPattern(line, id)) {
      return reason;
    }
  }
  return "";
}

Result<std::vector<scenario::KnownMessage>> Suite::KnownContents(const std::string& golden) const {
  if (IsOfJetstream(golden)) return std::vector<scenario::KnownMessage>();
  const std::string stores = root_ + "/fixtures/stores/";
  const std::string plans_file = stores + "plans.json";
  const std::string expect_file = stores + golden + "/expect.json";
  ATREST_ASSIGN(const auto plans, env::ReadWhole(*files_, plans_file, kJsonMax));
  ATREST_ASSIGN(const auto expect, env::ReadWhole(*files_, expect_file, kJsonMax));
  return scenario::LoadKnownStore(plans_file, AsText(plans), golden, expect_file, AsText(expect));
}

}  // namespace atrest::suite
