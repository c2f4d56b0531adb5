// Keeps a root with the older notation of signatures usable. Those match sentences and lack bounds.
// Errors: those of ScorecardRules::Load, and kNotFound if there are no current signatures.
// Threads: none shared.
#pragma once

#include <string>

#include "harness/conformance/suite/scorecard_rules.h"

namespace atrest::suite {

struct LoadedRules {
  ScorecardRules rules;
  bool is_older = false;  // Its signatures have the older notation.
};

Result<LoadedRules> LoadRulesOfRoot(env::FileSystem& files, const std::string& root);

// `loaded` is from `root`. Each supplied defect in an older register gets the signature that it has
// in `own_root`, which holds the files of this release. A user's own entry keeps its own.
Result<ScorecardRules> WithCurrentSignatures(LoadedRules loaded, env::FileSystem& files,
                                             const std::string& root, const std::string& own_root);

}  // namespace atrest::suite
