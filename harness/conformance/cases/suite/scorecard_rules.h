// The data behind the scorecard of a run: its categories (scenarios/scorecard.json) and the
// register of known server defects (scenarios/defects.json). A root that lacks a file has none of
// its entries.
// Errors: kInvalid "FILE: JSON-POINTER: why".
// Threads: values.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/release.h"
#include "harness/conformance/cases/suite/signature.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/scenario/verdict/verdict.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::scenario {
class JsonCursor;
}  // namespace atrest::scenario

namespace atrest::suite {

// One observation without which a category does not hold for one kind of target (evidence.h).
struct CategoryNeed {
  std::string what;
  verdict::Evidence target = verdict::Evidence::kOwnFormat;
  std::vector<std::string> scenarios = {};  // Each must pass, with all of its variants.
  // These replace them for a store that names fewer than two ciphers.
  std::vector<std::string> otherwise = {};
  // Patterns. Of the scenarios that match, one must pass and none may fail. Any may be skipped.
  std::vector<std::string> any = {};
  std::set<Variant> variants = {};
  bool needs_log = false;
  std::string advice = {};  // What to do if the store cannot give this evidence.
  // Its scenarios count in this category, whichever other category has them.
  bool owns_scenarios = false;
  // In place of scenarios, one of the sightings of verdict.h. Only opaque formats need it.
  std::string sighting = {};

  bool Names(const std::string& id) const;
};

// A question that a user has about a server. The three lists hold glob patterns.
struct ScorecardRow {
  std::string id;
  std::string title;
  std::vector<std::string> requirements = {};
  // These belong to the category whatever they cite. Some requirements, such as "nothing is lost",
  // are cited by scenarios about every subject.
  std::vector<std::string> scenarios = {};
  // If not empty, the category holds only if one of these has passed
  // (decide/policy/undeclared_evidence.h).
  std::vector<std::string> evidence = {};
  // If not empty, only this oracle can fail the category from a scenario of another category.
  std::string oracle = {};
  // Scenarios that can fail the category, but can pass without answering its question.
  std::vector<std::string> not_evidence = {};
  std::vector<CategoryNeed> needs = {};
  bool is_feature = false;         // A store need not support it.
  bool allows_exceptions = false;  // With its evidence, it holds except for its known defects.
  std::string name = {};  // By which a user asks for it. It is the id, unless a folder has that.
  std::vector<std::string> properties = {};  // Those of `fuzz` that test it, whatever they cite.
};

// The worst comes first. A defect is unrated if only a user's list knows of it.
enum class DefectCost { kDataLost, kExposed, kUnrated, kOther };
const char* NameOf(DefectCost cost);

struct Defect {
  // Whether a release such as "2.14.5" or "v2.15.0-RC.1" has the defect. Without ranges, any
  // release may have it. With them, a text that names no release does not.
  bool Affects(const std::string& release) const;
  // Its summary and its link, as the reason of an entry in a list.
  std::string Reason() const;
  // Whether its signature limits the messages that it can harm. An exposure has no such measure.
  bool BoundsHarm() const { return !signature.empty() && cost != DefectCost::kExposed; }

  std::string id;  // Its anchor in the manual; empty if it is not in the register.
  DefectCost cost = DefectCost::kUnrated;
  std::string summary = {};
  // These three may be empty, and may contain `code`.
  std::string details = {};
  std::string avoid = {};
  std::string recover = {};
  // If not empty, the defect counts in this category instead of the category of the violated
  // requirement.
  std::string category = {};
  // How the reasons for it begin in lists that users copied before the supplied ones cited ids.
  std::vector<std::string> reasons = {};
  std::vector<ReleaseRange> releases = {};
  std::string affects = {};  // The releases in words, with any further condition.
  // Patterns for what reproduces it. If there are none, `no_reproducer` says why.
  std::vector<std::string> scenarios = {};
  std::vector<std::string> workloads = {};
  std::string no_reproducer = {};
  std::string backend = {};  // The database that an SQL store needs to show it.
  bool is_expected = false;  // Its scenarios expect the defect, so they pass if the server has it.
  std::vector<DefectForm> signature = {};
  // Why it is recognised only in its scenarios. Its signature then merely bounds the harm there.
  std::string tied = {};
  // Patterns for the compatibility scenarios that pass only if the server does its harm.
  std::vector<std::string> expected_by = {};
};

// Passes the objects of the JSON array at `path` to `parse`, unless there is no such file.
Status LoadEntries(env::FileSystem& files, const std::string& path,
                   const std::function<void(std::vector<scenario::JsonCursor>&)>& parse);

struct ScorecardRules {
  static constexpr char kPage[] = "server-defects.md";

  static Result<ScorecardRules> Load(env::FileSystem& files, const std::string& root);

  // The category whose need owns the scenario, or else that with the longest pattern that matches
  // the id, that of the first cited requirement that has a category, or the last. There must be a
  // category.
  size_t RowOfScenario(const std::string& id, const std::vector<std::string>& cited) const;
  std::optional<size_t> RowOfRequirement(const std::string& id) const;
  std::optional<size_t> RowNamed(const std::string& id) const;
  const Defect* DefectNamed(const std::string& id) const;  // Null if there is none.
  // The defect that the reason of a list's entry refers to; null if there is none.
  const Defect* DefectOf(const std::string& reason) const;

  std::vector<ScorecardRow> rows = {};
  std::vector<Defect> defects;
  // The caller sets the remaining members.
  std::map<std::string, size_t> scenario_rows = {};  // Of the whole suite, by the scenarios' ids.
  std::set<size_t> asked_rows = {};  // Empty unless the user has named only categories.
  std::string page = std::string("docs/") + kPage;  // The page of defects, as it is printed.
  std::string page_url = page;                      // The same for a link in HTML.
};

}  // namespace atrest::suite
