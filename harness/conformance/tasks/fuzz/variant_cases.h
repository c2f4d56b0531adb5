// The cases of the properties that draw from all variants (cases/suite/variants.h) of shipped and
// generated histories. A case is a function of its seed, the target and the scenarios of the root.
// Errors: a file that cannot be loaded is not drawn. Threads: none shared.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/conformance/cases/random/properties.h"
#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/scenario/scenario.h"

namespace atrest::campaign {

// The title of the result names the history and its variant. The reproducers of the `known` defects
// are not drawn, because some defects are recognised only in those very scenarios.
scenario::Scenario DrawVariant(const generate::Property& property, uint64_t seed,
                               const generate::GenerateOptions& options, const suite::Suite& suite,
                               const std::vector<const suite::Defect*>& known);

}  // namespace atrest::campaign
