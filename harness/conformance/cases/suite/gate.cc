#include "harness/conformance/cases/suite/gate.h"

#include <algorithm>
#include <iterator>

#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/scenario/json_cursor.h"

namespace atrest::suite {
namespace {

bool IsAmong(const std::string& id, const std::vector<std::string>& patterns) {
  return std::ranges::any_of(patterns, [&](const std::string& it) { return MatchesGlob(it, id); });
}

// The member is a list of names, or an object with a remark for each.
void AddNames(scenario::JsonCursor& entry, const char* member, std::vector<std::string>& names) {
  const auto found = entry.Find(member);
  if (!found) return;
  if (found->is_object()) {
    std::ranges::copy(found->Names(), std::back_inserter(names));
  } else {
    for (const scenario::JsonCursor& item : found->Items()) names.push_back(item.Text());
  }
}

}  // namespace

void Gate::Read(scenario::JsonCursor& entry) {
  entry.Need("why");
  Patterns categories;
  AddNames(entry, "categories", categories);
  for (const std::string& id : categories) {
    const auto category = rules_->RowNamed(id);
    if (!category) entry.Fail("the scorecard has no category " + id);
    categories_.insert(*category);
  }
  AddNames(entry, "clusters", clusters_);
  AddNames(entry, "add", added_);
  AddNames(entry, "omit", omitted_);
  if (auto depths = entry.Find("depths")) {
    constexpr uint64_t kGateDepthMax = 6;
    for (const std::string& tests : depths->Names())
      depths_[tests] = depths->Need(tests).Unsigned(kGateDepthMax);
  }
}

Result<Gate> Gate::Load(env::FileSystem& files, const std::string& root,
                        const ScorecardRules& rules) {
  const std::string path = root + "/scenarios/gate.json";
  if (!files.Exists(path)) return Status(Code::kNotFound, "--gate needs the file " + path);
  Gate gate(rules);
  ATREST_TRY(LoadEntries(files, path, [&](std::vector<scenario::JsonCursor>& entries) {
    for (scenario::JsonCursor& entry : entries) gate.Read(entry);
  }));
  return gate;
}

bool Gate::Admits(const scenario::Scenario& scenario) const {
  const std::string& id = scenario.id;
  if (IsAmong(id, added_)) return true;
  if (scenario.cluster) return IsAmong(id, clusters_);
  if (IsWorkload(id)) return false;
  const std::string original = OriginalOf(id);
  const auto is_evidence = [&](const CategoryNeed& need) { return need.Names(original); };
  return std::ranges::any_of(categories_, [&](size_t category) {
    return rules_->RowOfScenario(id, scenario.requirements) == category ||
           std::ranges::any_of(rules_->rows[category].needs, is_evidence);
  });
}

bool Gate::Has(const scenario::Scenario& scenario) const {
  const bool is_left = IsAmong(scenario.id, omitted_) && !IsAmong(scenario.id, added_);
  return !is_left && Admits(scenario);
}

size_t Gate::DepthOf(const std::string& test) const {
  for (const auto& [tests, depth] : depths_) {
    if (MatchesGlob(tests, test)) return depth;
  }
  return 1;
}

}  // namespace atrest::suite
