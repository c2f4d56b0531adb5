// Reduces the message of a finding to what identifies the defect, so that one defect is recognised
// in every scenario, stream and run.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/scenario/verdict/finding.h"

namespace atrest::verdict {

// MESSAGE with a `*` in place of numbers, quoted text, and the names of nodes, accounts, streams,
// consumers, channels and keys. As a glob pattern, the result matches MESSAGE.
std::string MessagePattern(const std::string& message);

// Whether one entry of a list would be written for both.
bool IsSameDefect(const Finding& one, const Finding& other);

}  // namespace atrest::verdict
