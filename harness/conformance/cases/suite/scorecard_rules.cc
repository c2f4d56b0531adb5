#include "harness/conformance/cases/suite/scorecard_rules.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "harness/conformance/cases/suite/glob.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/scenario/json_cursor.h"
#include "harness/scenario/verdict/enum_names.h"
#include "reference/base/assign.h"

namespace atrest::suite {
namespace {

using scenario::JsonCursor;

constexpr uint64_t kRulesFileMax = 16u << 20;
constexpr char kAnchorCharacters[] = "abcdefghijklmnopqrstuvwxyz0123456789-";
constexpr verdict::Named<DefectCost> kDefectCosts[] = {
    {DefectCost::kDataLost, "data-lost"},
    {DefectCost::kExposed, "exposed"},
    {DefectCost::kUnrated, "unrated"},
    {DefectCost::kOther, "other"},
};

constexpr verdict::Named<verdict::Evidence> kTargetsOfNeeds[] = {
    {verdict::Evidence::kOwnFormat, ""},
    {verdict::Evidence::kStreaming, "stan"},
    {verdict::Evidence::kJetstream, "jetstream"},
};

std::string OptionalText(JsonCursor& object, const char* name) {
  const auto member = object.Find(name);
  return member ? member->Text() : "";
}

std::vector<std::string> OptionalTexts(JsonCursor& object, const char* name) {
  std::vector<std::string> texts;
  if (const auto member = object.Find(name)) {
    for (const JsonCursor& item : member->Items()) texts.push_back(item.Text());
  }
  return texts;
}

template <typename Entry>
std::string NewAnchor(JsonCursor& object, const std::vector<Entry>& earlier) {
  const std::string id = object.Need("id").Text();
  if (id.empty() || id.find_first_not_of(kAnchorCharacters) != std::string::npos)
    object.Fail("an id consists of lower-case letters, digits and hyphens");
  if (std::ranges::contains(earlier, id, &Entry::id))
    object.Fail("the id " + id + " is given twice");
  return id;
}

bool OptionalFlag(JsonCursor& object, const char* name) {
  const auto member = object.Find(name);
  return member && member->Bool();
}

std::vector<CategoryNeed> ParseCategoryNeeds(JsonCursor& category) {
  std::vector<CategoryNeed> needs;
  const auto list = category.Find("needs");
  if (!list) return needs;
  for (JsonCursor& object : list->Items()) {
    needs.push_back({.what = object.Need("what").Text(),
                     .scenarios = OptionalTexts(object, "scenarios"),
                     .otherwise = OptionalTexts(object, "otherwise"),
                     .any = OptionalTexts(object, "any"),
                     .needs_log = OptionalFlag(object, "log"),
                     .advice = OptionalText(object, "advice"),
                     .owns_scenarios = OptionalFlag(object, "owns"),
                     .sighting = OptionalText(object, "sighting")});
    CategoryNeed& need = needs.back();
    if (OptionalFlag(object, "each_cipher")) need.variants.insert(Variant::kCipher);
    if (OptionalFlag(object, "kill")) need.variants.insert(Variant::kKill);
    if (OptionalFlag(object, "cluster")) need.variants.insert(Variant::kCluster);
    if (!verdict::FindIn(kTargetsOfNeeds, OptionalText(object, "for"), need.target))
      object.Fail("a need is for stan or jetstream, or without that member, for own formats");
    if (need.sighting.empty() && need.scenarios.empty() == need.any.empty())
      object.Fail(R"(a need names at least one scenario, either in "scenarios" or in "any")");
    object.Finish();
  }
  return needs;
}

void ParseScorecardCategory(JsonCursor& object, ScorecardRules& rules) {
  rules.rows.push_back({.id = NewAnchor(object, rules.rows),
                        .title = object.Need("title").Text(),
                        .requirements = OptionalTexts(object, "requirements"),
                        .scenarios = OptionalTexts(object, "scenarios"),
                        .evidence = OptionalTexts(object, "evidence"),
                        .oracle = OptionalText(object, "oracle"),
                        .not_evidence = OptionalTexts(object, "not_evidence"),
                        .needs = ParseCategoryNeeds(object),
                        .is_feature = OptionalFlag(object, "feature"),
                        .name = OptionalText(object, "name"),
                        .properties = OptionalTexts(object, "properties")});
  ScorecardRow& category = rules.rows.back();
  if (category.name.empty()) category.name = category.id;
  category.allows_exceptions = !category.evidence.empty();
}

// The supplied register has `affects` too, which ci/data/defect_pages.py derives from the ranges.
void ParseReleases(JsonCursor& object, Defect& defect) {
  std::string ranges;
  for (const std::string& text : OptionalTexts(object, "releases")) {
    const auto range = ReleaseRange::Parse(text);
    if (!range) {
      object.Fail('"' + text +
                  "\" is not a range of releases such as 2.9.10, 2.12.15..2.14.5 or 2.15.1..");
    }
    defect.releases.push_back(*range);
    ranges += (ranges.empty() ? "" : ", ") + text;
  }
  const std::string condition = OptionalText(object, "condition");
  if (!condition.empty()) ranges += ranges.empty() ? condition : " (" + condition + ")";
  if (defect.affects.empty()) defect.affects = ranges;
}

bool IsUnboundedLoss(const Defect& defect) {
  return defect.cost == DefectCost::kDataLost && !defect.releases.empty() &&
         (!defect.tied.empty() || !defect.signature.empty()) &&
         std::ranges::all_of(defect.signature,
                             [](const DefectForm& form) { return form.effects.empty(); });
}

void ParseDefect(JsonCursor& object, ScorecardRules& rules) {
  Defect defect = {.id = NewAnchor(object, rules.defects),
                   .summary = object.Need("summary").Text(),
                   .details = OptionalText(object, "details"),
                   .avoid = OptionalText(object, "avoid"),
                   .recover = OptionalText(object, "recover"),
                   .category = OptionalText(object, "row"),
                   .reasons = OptionalTexts(object, "reasons"),
                   .affects = OptionalText(object, "affects"),
                   .scenarios = OptionalTexts(object, "scenarios"),
                   .workloads = OptionalTexts(object, "workloads"),
                   .no_reproducer = OptionalText(object, "no_reproducer"),
                   .backend = OptionalText(object, "backend")};
  ParseReleases(object, defect);
  if (const auto forms = object.Find("signature")) defect.signature = ParseSignature(*forms);
  defect.tied = OptionalText(object, "tied");
  defect.expected_by = OptionalTexts(object, "expected_by");
  if (const auto expected = object.Find("expected")) defect.is_expected = expected->Bool();
  if (!verdict::FindIn(kDefectCosts, object.Need("cost").Text(), defect.cost))
    object.Fail("the cost must be data-lost, exposed or other");
  if (IsUnboundedLoss(defect))
    object.Fail("a defect that loses data needs a form with an effect, a trigger and a bound");
  if (!defect.category.empty() && !rules.RowNamed(defect.category))
    object.Fail("the scorecard has no row " + defect.category);
  // Only scripts read these.
  for (const char* name : {"section", "log", "see", "scenario_releases", "kind", "follows",
                           "upstream", "unconfirmed", "of_encryption", "not_in_gate"})
    object.Find(name);
  rules.defects.push_back(std::move(defect));
}

std::string CitedAnchor(const std::string& reason) {
  const std::string mark = std::string(ScorecardRules::kPage) + '#';
  const size_t at = reason.find(mark);
  if (at == std::string::npos) return "";
  const std::string rest = reason.substr(at + mark.size());
  return rest.substr(0, rest.find_first_not_of(kAnchorCharacters));
}

}  // namespace

Status LoadEntries(env::FileSystem& files, const std::string& path,
                   const std::function<void(std::vector<JsonCursor>&)>& parse) {
  if (!files.Exists(path)) return {};
  ATREST_ASSIGN(const auto json, env::ReadWhole(files, path, kRulesFileMax));
  try {
    const auto document = scenario::ParseJson(path, AsText(json));
    std::vector<JsonCursor> items = JsonCursor(path, document).Items();
    parse(items);
    for (const JsonCursor& item : items) item.Finish();
    return {};
  } catch (const scenario::LoadError& error) {
    return {Code::kInvalid, error.message};
  }
}

const char* NameOf(DefectCost cost) { return verdict::NameIn(kDefectCosts, cost); }

bool CategoryNeed::Names(const std::string& id) const {
  return std::ranges::count(scenarios, id) + std::ranges::count(otherwise, id) > 0;
}

bool Defect::Affects(const std::string& release) const {
  if (releases.empty()) return true;
  const auto named = ReleaseIn(release);
  return named && std::ranges::any_of(releases, [&](const ReleaseRange& range) {
           return range.Contains(named->numbers);
         });
}

std::string Defect::Reason() const {
  return summary.substr(0, summary.size() - (summary.ends_with('.') ? 1 : 0)) + ": docs/" +
         ScorecardRules::kPage + '#' + id;
}

Result<ScorecardRules> ScorecardRules::Load(env::FileSystem& files, const std::string& root) {
  ScorecardRules rules;
  const auto parse_categories = [&](std::vector<JsonCursor>& rows) {
    for (JsonCursor& category : rows) ParseScorecardCategory(category, rules);
  };
  const auto parse_defects = [&](std::vector<JsonCursor>& defects) {
    for (JsonCursor& defect : defects) ParseDefect(defect, rules);
  };
  ATREST_TRY(LoadEntries(files, root + "/scenarios/scorecard.json", parse_categories));
  ATREST_TRY(LoadEntries(files, root + "/scenarios/defects.json", parse_defects));
  return rules;
}

size_t ScorecardRules::RowOfScenario(const std::string& id,
                                     const std::vector<std::string>& cited) const {
  size_t found = rows.size() - 1;
  size_t longest = 0;
  const std::string original = OriginalOf(id);
  for (size_t category = 0; category < rows.size(); ++category) {
    const auto owns = [&](const CategoryNeed& need) {
      return need.owns_scenarios && std::ranges::contains(need.any, original);
    };
    if (std::ranges::any_of(rows[category].needs, owns)) return category;
    for (const std::string& pattern : rows[category].scenarios) {
      if (pattern.size() <= longest || !MatchesGlob(pattern, original)) continue;
      longest = pattern.size();
      found = category;
    }
  }
  if (longest > 0) return found;
  for (const std::string& requirement : cited) {
    if (const auto category = RowOfRequirement(requirement)) return *category;
  }
  return found;
}

std::optional<size_t> ScorecardRules::RowOfRequirement(const std::string& id) const {
  for (size_t category = 0; category < rows.size(); ++category) {
    for (const std::string& pattern : rows[category].requirements) {
      if (MatchesGlob(pattern, id)) return category;
    }
  }
  return std::nullopt;
}

std::optional<size_t> ScorecardRules::RowNamed(const std::string& id) const {
  const auto found = std::ranges::find(rows, id, &ScorecardRow::id);
  if (found == rows.end()) return std::nullopt;
  return static_cast<size_t>(found - rows.begin());
}

const Defect* ScorecardRules::DefectNamed(const std::string& id) const {
  const auto found = std::ranges::find(defects, id, &Defect::id);
  return found == defects.end() ? nullptr : &*found;
}

const Defect* ScorecardRules::DefectOf(const std::string& reason) const {
  if (const Defect* cited = DefectNamed(CitedAnchor(reason))) return cited;
  for (const Defect& defect : defects) {
    for (const std::string& beginning : defect.reasons) {
      if (reason.starts_with(beginning)) return &defect;
    }
  }
  return nullptr;
}

}  // namespace atrest::suite
