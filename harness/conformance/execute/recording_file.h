// The file in which a kept run holds the recorded calls of one step: one line of JSON that lists
// the calls, followed by their data.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/scenario/verdict/recording.h"

namespace atrest::runner {

std::string EncodeRecording(const verdict::Recording& recording);

}  // namespace atrest::runner
