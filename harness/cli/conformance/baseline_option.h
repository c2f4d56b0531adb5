// The option --baseline of `run` and `fuzz`.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/cli/conformance/target.h"
#include "harness/conformance/decide/policy/intended.h"

namespace atrest::cli {

// `target` gets the login of a URL, which `given` then lacks.
void AddBaselineOption(options::Verb verb, std::string& given, TargetArguments& target);

// The option --accept-regression.
void AddIntendedOption(options::Verb verb, std::vector<std::string>& lines);
std::vector<policy::IntendedHarm> IntendedIn(const std::vector<std::string>& lines);
// If the run has a regression, a notice says how to accept it.
void AdviseOnRegressions(verdict::RunSummary& summary);

// For RunOptions::id_by_facts of a baseline. Only a defect of its own release can have been fixed.
std::function<std::string(const verdict::Verdict&, const verdict::Finding&)> IdsOfFixes(
    const Target& baseline, const suite::Suite& suite);

void AddAcceptOption(options::Verb verb, std::vector<std::string>& kinds);

struct Baseline {
  Target target;
  std::string release;  // What it says of itself.
};

// Resolves the option for the resolved `target`, and starts the baseline once. One that does not
// start, or is another kind of server, is a usage error. `root` is as it was given.
Baseline BaselineFor(const std::string& given, const Target& target, const std::string& root);

}  // namespace atrest::cli
