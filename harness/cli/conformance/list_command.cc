#include <unistd.h>

#include <algorithm>
#include <iomanip>
#include <iostream>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/base/print_json.h"
#include "harness/base/printable.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/conformance/decide/policy/disputes.h"
#include "harness/conformance/cases/suite/category_selection.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/scenario/verdict/requirement_traits.h"
#include "reference/base/fault.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using Json = nlohmann::ordered_json;
using Scenarios = std::vector<scenario::Scenario>;

constexpr size_t kNameWidth = 24;  // of targets, and the gap behind them

struct ListArguments {
  std::vector<std::string> patterns;
  std::string root;
  bool json = false;
  bool requirements = false;
  bool disputes = false;
  bool faults = false;
  bool targets = false;
};

Json ToJson(const scenario::Scenario& scenario) {
  return {{"id", scenario.id},
          {"title", scenario.title},
          {"suite", verdict::NameOf(scenario.suite)},
          {"level", verdict::NameOf(scenario.level)},
          {"requirements", scenario.requirements},
          {"needs", scenario.needs}};
}

std::vector<std::string> ScenariosOf(const scenario::Requirement& requirement,
                                     const Scenarios& scenarios) {
  std::vector<std::string> ids;
  for (const scenario::Scenario& scenario : scenarios) {
    if (std::ranges::find(scenario.requirements, requirement.id) != scenario.requirements.end())
      ids.push_back(scenario.id);
  }
  return ids;
}

// ROWS as a list of what AS_JSON makes of each, or each as PRINT does.
template <typename Rows, typename AsJson, typename Print>
void PrintAll(const Rows& rows, bool json, AsJson as_json, Print print) {
  Json document = Json::array();
  for (const auto& row : rows) {
    if (json) document.push_back(as_json(row));
    if (!json) print(row);
  }
  if (json) std::cout << JsonText(document, 2) << '\n';
}

void PrintScenarios(const Scenarios& scenarios, bool json) {
  PrintAll(scenarios, json, ToJson, [](const scenario::Scenario& scenario) {
    std::cout << scenario.id << "  [" << verdict::NameOf(scenario.suite) << "] " << scenario.title
              << '\n';
  });
}

void PrintRows(const suite::ScorecardRules& rules) {
  constexpr int kRowNameWidth = 16;
  constexpr int kRowCountWidth = 5;
  std::cout << "Categories that `atrest run` accepts, with the number of their scenarios:\n";
  for (const suite::ScorecardRow& row : rules.rows) {
    const auto selection = suite::SelectRows({row.name}, rules, rules.scenario_rows);
    std::cout << "  " << std::left << std::setw(kRowNameWidth) << report::Printable(row.name)
              << std::right << std::setw(kRowCountWidth)
              << (selection.has_only_rows ? selection.patterns.size() : 0) << "  "
              << report::Printable(row.title) << '\n';
  }
  std::cout
      << "\n`fuzz` and `compare` accept these names too. To go on:\n"
         "  atrest run wrong-key --target nats-server    tests one category\n"
         "  atrest list wrong-key                        lists its scenarios\n"
         "  atrest list '*'                              lists all scenarios\n"
         "  atrest list --targets                        lists the servers that can be tested\n"
         "  atrest list --help                           describes the other lists\n";
}

void PrintRequirements(const suite::Suite& suite, const Scenarios& scenarios, bool json) {
  const auto as_json = [&](const scenario::Requirement& requirement) -> Json {
    const verdict::RequirementTraits traits = verdict::TraitsOf(requirement.id);
    const bool is_loss = traits.harm == verdict::Harm::kLoss;
    return {{"id", requirement.id},
            {"suite", verdict::NameOf(requirement.suite)},
            {"level", verdict::NameOf(requirement.level)},
            {"harm", traits.harm == verdict::Harm::kNone ? "none"
                     : is_loss                           ? "loss"
                                                         : "exposure"},
            {"needs_format", traits.needs_format},
            {"text", requirement.text},
            {"source", requirement.source},
            {"scenarios", ScenariosOf(requirement, scenarios)}};
  };
  PrintAll(suite.requirements().all(), json, as_json, [&](const auto& requirement) {
    std::cout << requirement.id << "  [" << verdict::NameOf(requirement.suite) << ", "
              << verdict::NameOf(requirement.level) << "] " << requirement.text << "  ("
              << ScenariosOf(requirement, scenarios).size() << " scenarios)\n";
  });
}

void PrintDisputes(const policy::Disputes& disputes, bool json) {
  const auto as_json = [](const policy::Dispute& dispute) -> Json {
    return {
        {"id", dispute.id},         {"claim", dispute.claim},   {"document", dispute.document},
        {"server", dispute.server}, {"source", dispute.source}, {"scenarios", dispute.scenarios}};
  };
  PrintAll(disputes.all(), json, as_json, [](const policy::Dispute& dispute) {
    std::cout << dispute.id << "  [" << dispute.claim << "]\n  documentation: " << dispute.document
              << "\n  0.25.6:        " << dispute.server << '\n';
    for (const std::string& id : dispute.scenarios) std::cout << "  scenario:      " << id << '\n';
  });
}

void PrintTargets(bool json) {
  const auto as_json = [](const driver::TargetRow& row) -> Json {
    return {{"name", row.name}, {"what", row.what}};
  };
  PrintAll(driver::Targets(), json, as_json, [](const driver::TargetRow& row) {
    std::cout << row.name << std::string(kNameWidth - std::string(row.name).size(), ' ') << row.what
              << '\n';
  });
}

void PrintFaultRows(bool variants) {
  for (const fault::Row& row : fault::Rows()) {
    if ((row.kind == fault::Kind::kVariant) != variants) continue;
    std::cout << "| `" << row.name << "` | " << row.what << " | " << row.requirements << " | ";
    if (!variants) std::cout << fault::NameOf(row.kind) << " | ";
    std::cout << row.why << " | " << fault::NameOf(row.place) << " |\n";
  }
}

void PrintFaults() {
  std::cout << "# Faults of the reference server\n\n"
               "A fault is a deliberate bug. The option `--fault NAME` of `atrest` and "
               "`atrest-server` switches one on;\npackaged builds contain none.\n\n"
               "## Faults\n\n"
               "| fault | what is wrong | requirement violated | must be detected in | why it is "
               "easy to miss | runs in |\n"
               "|---|---|---|---|---|---|\n";
  PrintFaultRows(false);
  std::cout << "\n## Conforming variants\n\n"
               "| variant | what is different | may differ in | why it conforms | runs in |\n"
               "|---|---|---|---|---|\n";
  PrintFaultRows(true);
}

ExitCode List(const ListArguments& arguments) {
  if (arguments.targets) {
    PrintTargets(arguments.json);
    return ExitCode::kAsExpected;
  }
  if (arguments.faults) {
    PrintFaults();
    if (!fault::AreBuiltIn())
      std::cerr << "atrest: " << fault::kNotBuiltIn << ": none can be used\n";
    return ExitCode::kAsExpected;
  }
  env::PosixFileSystem files;
  const auto suite =
      ValueOr(suite::Suite::Open(files, FindRoot(arguments.root)), ExitCode::kHarnessFailed);
  if (arguments.disputes) {
    PrintDisputes(ValueOr(policy::Disputes::Load(files, suite.root()), ExitCode::kHarnessFailed),
                  arguments.json);
    return ExitCode::kAsExpected;
  }
  const bool shows_rows = arguments.patterns.empty() && !arguments.json && !arguments.requirements;
  const auto rules =
      arguments.patterns.empty() && !shows_rows ? suite::ScorecardRules() : ScorecardRulesOf(suite);
  if (shows_rows && !rules.rows.empty()) {
    PrintRows(rules);
    // The scenarios would push the categories off a screen, but a pipe may be searched for them.
    if (::isatty(STDOUT_FILENO) == 1) return ExitCode::kAsExpected;
    std::cout << "\nScenarios:\n";
  }
  const auto patterns = suite::SelectRows(arguments.patterns, rules, rules.scenario_rows).patterns;
  const auto scenarios = ValueOr(patterns.empty() ? suite.LoadHeads() : suite.Load(patterns),
                                 ExitCode::kHarnessFailed);
  for (const std::string& pattern : patterns) {
    const auto matches = [&](const auto& each) { return suite::MatchesPattern(pattern, each.id); };
    if (std::ranges::none_of(scenarios, matches))
      SayUnmatched({pattern}, {}, [&] { return SelectableNames(rules); });
  }
  if (arguments.requirements) {
    PrintRequirements(suite, scenarios, arguments.json);
  } else {
    PrintScenarios(scenarios, arguments.json);
  }
  return scenarios.empty() ? ExitCode::kNothingRun : ExitCode::kAsExpected;
}

}  // namespace

void AddListCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("list", "List categories, scenarios, targets and other test data");
  auto arguments = std::make_shared<ListArguments>();
  verb.Take("scenario", arguments->patterns,
            "Categories such as wrong-key, scenario IDs, directories such as "
            "crypto/round_trip, or patterns with * and ? (default: all)");
  verb.Flag("--json", arguments->json, "Print the list as JSON (not available with --faults)");
  verb.Flag("--requirements", arguments->requirements,
            "List the requirements that the scenarios test");
  verb.Flag("--disputes", arguments->disputes,
            "List the cases in which NATS Streaming 0.25.6 contradicts its documentation");
  verb.Flag("--faults", arguments->faults,
            "List the deliberate bugs (faults) that can be switched on in the reference server, as "
            "Markdown");
  verb.Flag("--targets", arguments->targets, "List the targets that can be tested");
  verb.Take("--root", arguments->root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  verb.WhenChosen([arguments, &chosen] { chosen = [arguments] { return List(*arguments); }; });
}

}  // namespace atrest::cli
