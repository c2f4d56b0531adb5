#include "harness/cli/conformance/row_properties.h"

#include <algorithm>
#include <iostream>

#include "harness/cli/command.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/conformance/cases/random/properties.h"
#include "harness/conformance/cases/suite/row_selection.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

// A property that no row names belongs where a scenario with its requirements would.
bool TestsRow(const generate::Property& property, size_t row, const suite::ScorecardRules& rules) {
  const auto names_it = [&](const suite::ScorecardRow& each) {
    return std::ranges::any_of(each.properties, [&](const std::string& pattern) {
      return suite::MatchesPattern(pattern, property.id);
    });
  };
  if (std::ranges::any_of(rules.rows, names_it)) return names_it(rules.rows[row]);
  return property.node_faults == generate::NodeFaults::kNone &&
         property.variants == generate::Property::Variants::kNone &&
         rules.RowOfScenario(property.id, property.requirements) == row;
}

}  // namespace

std::optional<std::vector<std::string>> PropertyPatternsOf(const std::vector<std::string>& words,
                                                           const suite::Suite& suite) {
  if (words.empty()) return words;
  const suite::ScorecardRules rules = RowRulesOf(suite);
  std::vector<std::string> names = suite::RowNames(rules);
  // The name of a row stays among them. It matches no property, so an empty row selects nothing.
  std::vector<std::string> patterns = words;
  for (const generate::Property& property : generate::Properties()) {
    names.emplace_back(property.id);
    for (const std::string& word : words) {
      const auto row = suite::RowCalled(word, rules);
      if (row && TestsRow(property, *row, rules)) patterns.emplace_back(property.id);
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
