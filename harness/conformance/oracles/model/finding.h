// What an oracle has against an observation.
#pragma once

#include <string>

#include "harness/scenario/verdict/finding.h"

namespace atrest::oracle {

using verdict::Finding;
using verdict::Oracle;

// An oracle returns this among its findings when it could not make a check. It fails nothing, and
// the reports show SENTENCE once, with the number of scenarios.
inline Finding Unchecked(const std::string& sentence) {
  return {Oracle::kUnchecked, verdict::Check::kNote, "", verdict::Level::kInfo, sentence};
}

// A payload for messages: text as it is, other bytes as hex, long ones cut.
std::string Show(const std::string& payload);

}  // namespace atrest::oracle
