// The option --baseline of `run` and `fuzz`.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/cli/conformance/target.h"

namespace atrest::cli {

// `target` gets the login of a URL, which `given` then lacks.
void AddBaselineOption(options::Verb verb, std::string& given, TargetArguments& target);

void AddAcceptOption(options::Verb verb, std::vector<std::string>& kinds);

struct Baseline {
  Target target;
  std::string release;  // What it says of itself.
};

// Resolves the option for the resolved `target`, and starts the baseline once. One that does not
// start, or is another kind of server, is a usage error. `root` is as it was given.
Baseline BaselineFor(const std::string& given, const Target& target, const std::string& root);

}  // namespace atrest::cli
