#include "harness/cli/conformance/category_properties.h"

#include <algorithm>
#include <iostream>

#include "harness/cli/command.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/conformance/cases/random/properties.h"
#include "harness/conformance/cases/suite/category_selection.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

// A property that no category names belongs where a scenario with its requirements would.
bool TestsCategory(const generate::Property& property, size_t category,
                   const suite::ScorecardRules& rules) {
  const auto names_it = [&](const suite::ScorecardRow& each) {
    return std::ranges::any_of(each.properties, [&](const std::string& pattern) {
      return suite::MatchesPattern(pattern, property.id);
    });
  };
  if (std::ranges::any_of(rules.rows, names_it)) return names_it(rules.rows[category]);
  return property.node_faults == generate::NodeFaults::kNone &&
         property.variants == generate::Property::Variants::kNone &&
         rules.RowOfScenario(property.id, property.requirements) == category;
}

}  // namespace

std::optional<std::vector<std::string>> PropertyPatternsOf(const std::vector<std::string>& words,
                                                           const suite::Suite& suite) {
  if (words.empty()) return words;
  const suite::ScorecardRules rules = RowRulesOf(suite);
  std::vector<std::string> names = suite::CategoryNames(rules);
  // The name of a category stays among them. It matches no property, so an empty category selects
  // nothing.
  std::vector<std::string> patterns = words;
  for (const generate::Property& property : generate::Properties()) {
    names.emplace_back(property.id);
    for (const std::string& word : words) {
      const auto category = suite::RowCalled(word, rules);
      if (category && TestsCategory(property, *category, rules)) patterns.emplace_back(property.id);
    }
  }
  if (!SayUnmatched(words, names, [&] { return names; })) return std::nullopt;
  return patterns;
}

ExitCode ListProperties(const std::vector<std::string>& words, const std::string& root) {
  std::vector<std::string> patterns = {"*"};
  if (!words.empty()) {
    env::PosixFileSystem files;
    const auto selected = PropertyPatternsOf(
        words, ValueOr(suite::Suite::Open(files, FindRoot(root)), ExitCode::kHarnessFailed));
    if (!selected) return ExitCode::kNothingRun;
    patterns = *selected;
  }
  std::cout << generate::PropertiesText([&](const generate::Property& property) {
    return std::ranges::any_of(patterns, [&](const std::string& pattern) {
      return suite::MatchesPattern(pattern, property.id);
    });
  });
  return ExitCode::kAsExpected;
}

}  // namespace atrest::cli
