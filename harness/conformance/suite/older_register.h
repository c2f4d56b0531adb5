// Keeps a root of release 0.6 usable. Its signatures match sentences and lack bounds, so
// ScorecardRules::Load leaves them out.
// Errors: those of ScorecardRules::Load, and kNotFound if there are no current signatures.
// Threads: none shared.
#pragma once

#include <string>

#include "harness/conformance/suite/scorecard_rules.h"

namespace atrest::suite {

// Like ScorecardRules::Load, but each defect in a register of 0.6 gets the signature that its id
// has in `own_root`, which holds the files of this release.
Result<ScorecardRules> LoadWithCurrentSignatures(env::FileSystem& files, const std::string& root,
                                                 const std::string& own_root);

}  // namespace atrest::suite
