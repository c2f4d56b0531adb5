// Endings for the history of a single server. They leave states that matter to the store tools and
// that a random cut rarely reaches, because they last for seconds or need two files to be lost.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/fuzz/generate/jetstream/features.h"
#include "harness/scenario/scenario.h"
#include "reference/base/random.h"

namespace atrest::crosscheck {

// Returns steps for a running server that fill a new stream in `account`. They end with a stop or a
// kill, which damage may follow.
std::vector<scenario::Step> ChooseEnding(const generate::Release& release,
                                         const std::string& account, Random& random);

}  // namespace atrest::crosscheck
