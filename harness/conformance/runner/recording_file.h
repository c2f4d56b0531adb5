// The file in which a kept run holds the recorded calls of one step: one line of JSON that lists
// the calls, followed by their data.
// Errors: kInvalid for contents that are not such a file.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "harness/scenario/verdict/recording.h"
#include "reference/base/status.h"

namespace atrest::runner {

std::string EncodeRecording(const verdict::Recording& recording);
Result<verdict::Recording> DecodeRecording(std::string_view contents);

}  // namespace atrest::runner
