#include "harness/conformance/cases/suite/suite.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

#include "harness/base/limits.h"
#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/conformance/cases/suite/release.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/scenario/jetstream/old_stores.h"
#include "harness/scenario/loader.h"
#include "harness/stores/sealing.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"

namespace atrest::suite {
namespace {

constexpr char kSuffix[] = ".json";
// In scenarios/, but not scenarios.
constexpr const char* kOtherFiles[] = {"requirements.json", "schema.json", "disputes.json",
                                       "clauses.json",      "checks.json", "scorecard.json",
                                       "defects.json",      "gate.json"};
constexpr char kRefusals[] = "jetstream/refusal/";
constexpr char kRegularVariants[] = "/scenarios/old_stores.txt";

// Whether the file at PATH below scenarios/ is a scenario.
bool IsScenario(const std::string& path) {
  if (!path.ends_with(kSuffix)) return false;
  return std::ranges::find(kOtherFiles, path) == std::end(kOtherFiles);
}

bool IsWanted(const std::string& id, const std::vector<std::string>& patterns) {
  return patterns.empty() || std::ranges::any_of(patterns, [&](const std::string& pattern) {
           return MatchesPattern(pattern, id);
         });
}

// The first two words of each line that is not a comment. A missing file has none.
Result<std::map<std::string, std::string>> ReadSelection(env::FileSystem& files,
                                                         const std::string& path) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  std::map<std::string, std::string> selection;
  if (!files.Exists(path)) return selection;
  ATREST_ASSIGN(const auto text, env::ReadWhole(files, path, limits::kScenarioBytes));
  std::string contents(AsText(text));
  std::ranges::replace(contents, '\r', '\n');
  std::istringstream lines(contents);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(kByteOrderMark)) line.erase(0, kByteOrderMark.size());
    std::istringstream words(line);
    if (std::string id; words >> id && id[0] != '#') words >> selection[id];
  }
  return selection;
}

Result<std::set<std::string>> ReadIds(env::FileSystem& files, const std::string& path) {
  ATREST_ASSIGN(const auto selection, ReadSelection(files, path));
  std::set<std::string> ids;
  for (const auto& [id, second] : selection) ids.insert(id);
  return ids;
}

// Whether PATTERNS select the variant of the scenario ID. Only a pattern that names the folder of
// the variants selects one that is not regular.
bool IsVariantWanted(const std::string& id, bool is_regular,
                     const std::vector<std::string>& patterns) {
  const std::string variant = OldVariantOf(id);
  if (variant.empty() || IsSlow(id) || IsCorpus(id) || id.starts_with(kRefusals)) return false;
  if (is_regular) return IsWanted(variant, patterns);
  return std::ranges::any_of(patterns, [&](const std::string& pattern) {
    return IsOldVariant(pattern) && MatchesPattern(pattern, variant);
  });
}

}  // namespace

bool MatchesPattern(const std::string& pattern, const std::string& id) {
  const std::string_view folder(pattern.data(), pattern.find_last_not_of('/') + 1);
  return MatchesGlob(pattern, id) || (id.starts_with(folder) && id[folder.size()] == '/');
}

std::string HashOf(std::string_view bytes) { return ToHex(stores::Sha256({AsBytes(bytes)})); }

Result<Suite> Suite::Open(env::FileSystem& files, const std::string& root) {
  Suite suite(files, root);
  const std::string path = root + "/scenarios/requirements.json";
  ATREST_ASSIGN(const auto json, env::ReadWhole(files, path, limits::kScenarioBytes));
  ATREST_ASSIGN(suite.requirements_, scenario::Requirements::Parse(path, AsText(json)));
  return suite;
}

Result<std::vector<std::string>> Suite::Ids() const {
  ATREST_ASSIGN(const auto paths, env::ListFiles(*files_, root_ + "/scenarios"));
  std::vector<std::string> ids;
  for (const std::string& path : paths) {
    if (IsScenario(path)) ids.push_back(path.substr(0, path.size() - sizeof(kSuffix) + 1));
  }
  ATREST_ASSIGN(const auto regular, ReadIds(*files_, root_ + kRegularVariants));
  std::vector<std::string> variants;
  for (const std::string& id : ids) {
    if (regular.contains(id)) variants.push_back(OldVariantOf(id));
  }
  ids.insert(std::ranges::find_if(ids, [](const std::string& id) { return id > kOldFolder; }),
             variants.begin(), variants.end());
  return ids;
}

Result<std::vector<scenario::Scenario>> Suite::Load(
    const std::vector<std::string>& patterns) const {
  ATREST_ASSIGN(const auto ids, Ids());
  ATREST_ASSIGN(const auto regular, ReadIds(*files_, root_ + kRegularVariants));
  std::vector<scenario::Scenario> scenarios;
  std::vector<scenario::Scenario> variants;
  for (const std::string& id : ids) {
    if (IsOldVariant(id)) continue;
    const bool is_wanted = IsWanted(id, patterns);
    const bool is_variant_wanted = IsVariantWanted(id, regular.contains(id), patterns);
    if (!is_wanted && !is_variant_wanted) continue;
    ATREST_ASSIGN(const auto json, TextOf(id));
    ATREST_ASSIGN(auto loaded,
                  scenario::LoadScenario("scenarios/" + id + kSuffix, id, json, requirements_));
    if (is_variant_wanted)
      std::ranges::move(VariantsOf(loaded, {Variant::kOldStores}), std::back_inserter(variants));
    if (is_wanted) scenarios.push_back(std::move(loaded));
  }
  const auto place = std::ranges::find_if(
      scenarios, [](const scenario::Scenario& scenario) { return scenario.id > kOldFolder; });
  scenarios.insert(place, std::make_move_iterator(variants.begin()),
                   std::make_move_iterator(variants.end()));
  return scenarios;
}

Result<std::vector<scenario::Scenario>> Suite::LoadHeads() const {
  ATREST_ASSIGN(const auto ids, Ids());
  std::vector<scenario::Scenario> heads;
  for (const std::string& id : ids) {
    ATREST_ASSIGN(const auto json, TextOf(id));
    ATREST_ASSIGN(auto head, scenario::LoadHead("scenarios/" + LineageOf(id).back() + kSuffix, id,
                                                json, requirements_));
    heads.push_back(std::move(head));
  }
  return heads;
}

std::vector<std::string> Suite::CitedBy(const std::string& id) const {
  const auto json = TextOf(id);
  return json.ok() ? scenario::CitedIn(json.value()) : std::vector<std::string>();
}

Result<std::string> Suite::TextOf(const std::string& id) const {
  const bool is_variant = id.starts_with(kOldFolder);
  const std::string file = is_variant && OriginalOf(id) == id ? LineageOf(id).back() : id;
  ATREST_ASSIGN(const auto json, env::ReadWhole(*files_, root_ + "/scenarios/" + file + kSuffix,
                                                limits::kScenarioBytes));
  std::string text(AsText(json));
  if (const size_t brace = text.find('{'); is_variant && brace != std::string::npos)
    text.insert(brace + 1, "\n  \"" + std::string(scenario::kOldStores) + "\": true,");
  return text;
}

Result<std::set<std::string>> Suite::LoadQuick() const {
  return ReadIds(*files_, root_ + "/scenarios/quick.txt");
}

Result<std::set<std::string>> Suite::LoadCiVariants(const std::string& version) const {
  const std::string path = root_ + "/scenarios/variants.txt";
  ATREST_ASSIGN(const auto selection, ReadSelection(*files_, path));
  const std::optional<nats::Release> release = nats::ServerReleaseIn(version);
  std::set<std::string> ids;
  ATREST_ASSIGN(const auto scenarios, Ids());
  for (const auto& [id, releases] : selection) {
    const auto is_original = [pattern = OriginalOf(LineageOf(id).back())](const std::string& it) {
      return MatchesPattern(pattern, it);
    };
    if (!HasValidMarks(id))
      return Status(Code::kInvalid, path + ": " + id + " is no variant");
    if (std::ranges::none_of(scenarios, is_original))
      return Status(Code::kInvalid, path + ": there is no scenario " + OriginalOf(id));
    const std::optional<ReleaseRange> range = ReleaseRange::Parse(releases);
    if (!range && !releases.empty())
      return Status(Code::kInvalid, path + ": only releases such as 2.10.27.. may follow " + id);
    if (!range || !release || range->Contains(*release)) ids.insert(id);
  }
  return ids;
}

// A comment gives the reason for the patterns that follow it.
std::string Suite::WhyOnlyForFiles(const std::string& id) const {
  const auto text =
      env::ReadWhole(*files_, root_ + "/scenarios/file_store_only.txt", limits::kScenarioBytes);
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

Result<scenario::KnownStore> Suite::KnownContents(const std::string& golden) const {
  if (IsOfJetstream(golden)) return scenario::KnownStore();
  if (scenario::IsGoldenCluster(golden)) {
    const std::string file = root_ + "/fixtures/" + golden + "/expect.json";
    ATREST_ASSIGN(const auto json, env::ReadWhole(*files_, file, limits::kScenarioBytes));
    return scenario::LoadKnownCluster(file, AsText(json));
  }
  const std::string stores = root_ + "/fixtures/stores/";
  const std::string plans_file = stores + "plans.json";
  const std::string expect_file = stores + golden + "/expect.json";
  ATREST_ASSIGN(const auto plans, env::ReadWhole(*files_, plans_file, limits::kScenarioBytes));
  ATREST_ASSIGN(const auto expect, env::ReadWhole(*files_, expect_file, limits::kScenarioBytes));
  ATREST_ASSIGN(auto messages, scenario::LoadKnownStore(plans_file, AsText(plans), golden,
                                                        expect_file, AsText(expect)));
  return scenario::KnownStore{std::move(messages)};
}

}  // namespace atrest::suite
