// The removals that make a long JetStream history short in few executions, because each removes
// many steps that belong together.
// Private to harness/conformance/decide/shrink.
// Threads: one.
#pragma once

#include "harness/conformance/decide/shrink/search.h"

namespace atrest::shrink {

// Removes whole streams, then all steps of one kind, then restarts, and merges the publishes that
// this leaves side by side. The failing step stays.
void DropGroupsOfSteps(Search& search);

// Removes the steps that need an account, a listener or a backup that the scenario no longer has,
// and changes of the account that have no effect.
void DropUnsupportedSteps(scenario::Scenario& scenario);

}  // namespace atrest::shrink
