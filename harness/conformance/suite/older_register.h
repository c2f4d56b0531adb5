// Keeps a root with the older notation of signatures usable. Those match sentences and lack bounds.
// Errors: those of ScorecardRules::Load, and kNotFound if there are no current signatures.
// Threads: none shared.
#pragma once

#include <string>

#include "harness/conformance/suite/scorecard_rules.h"

namespace atrest::suite {

// Like ScorecardRules::Load, but each supplied defect in such a register gets the signature that
// it has in `own_root`, which holds the files of this release. A user's own entry keeps its own.
Result<ScorecardRules> LoadWithCurrentSignatures(env::FileSystem& files, const std::string& root,
                                                 const std::string& own_root);

}  // namespace atrest::suite
