// Values of `options` that a server stores and checks, but that change nothing that the steps of a
// scenario can see. The generator draws from them, and the model goes on judging after them.
// Threads: pure functions.
#pragma once

#include <vector>

#include "harness/scenario/jetstream/steps.h"

namespace atrest::scenario {

// Options that are neutral only together.
struct NeutralOptions {
  ServerOptions options;
  int since = 9;  // The minor version of the first release 2.x that has them.
};

// Returns those that suit the other members of the step.
std::vector<NeutralOptions> NeutralOptionsFor(const MakeStream& stream);
std::vector<NeutralOptions> NeutralOptionsFor(const MakeConsumer& consumer);

// Returns the options of the step without the neutral ones.
ServerOptions OtherOptionsOf(const MakeStream& stream);
ServerOptions OtherOptionsOf(const MakeConsumer& consumer);

}  // namespace atrest::scenario
