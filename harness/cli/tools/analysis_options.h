// The option --server-version, and the question that a verb asks the analysis of a store.
// Errors: CommandError. Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/base/options/verb.h"
#include "harness/tools/analysis/analysis.h"

namespace atrest::cli {

// RELEASES must live until VERB is parsed.
void AddServerVersionOption(options::Verb verb, std::optional<analysis::Releases>& releases);

// Asks about a server that starts now on the store in DIRECTORY.
analysis::Question QuestionAbout(const std::string& directory,
                                 const std::vector<keys::GivenKey>& keys,
                                 const std::optional<analysis::Releases>& releases);

}  // namespace atrest::cli
