// The reasons for a skipped scenario. Saved runs hold those of drivers as text, so their wording
// must stay the same.
// Threads: pure functions.
#pragma once

#include <string>

namespace atrest::verdict {

// The beginning of the reason if the target cannot perform a step.
inline constexpr char kUnimplemented[] = "unimplemented: ";
// What follows it if a JetStream server is too old to rotate its key.
inline constexpr char kWhyNoPreviousKey[] = "the server knows no previous key";
// What follows it if a store refuses to start with another cipher, and loses nothing by that.
inline constexpr char kWhyNoCipherSwitch[] = "the store refuses to switch its cipher: ";

// The beginning of the reason if a scenario has this need and the target does not meet it.
inline std::string LacksCapability(const std::string& need) {
  return "the target lacks the capability \"" + need + "\"";
}

// The key of the uncovered pairs that an exhaustive test has lost to this known defect.
inline std::string KeepsClusterFromStarting(const std::string& defect) {
  return defect + " keeps the cluster from starting";
}

}  // namespace atrest::verdict
