// How much two servers have been compared in a campaign.
// Threads: a value.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

namespace atrest::campaign {

struct Compared {
  uint64_t performed = 0;  // Cases and rounds.
  uint64_t cases = 0;
  uint64_t equal = 0;
  uint64_t stored = 0;  // The equal cases in which the servers have stored something.
  uint64_t histories = 0;
  uint64_t steps = 0;
  uint64_t compared = 0;          // Of the steps.
  uint64_t unreached = 0;         // The steps after the early end of a round.
  uint64_t unfinished = 0;        // Rounds that had not ended when the time was over.
  uint64_t unsteady = 0;          // Differences that were chance.
  uint64_t unexamined = 0;        // Differences that were left once the outcome was certain.
  std::string inconclusive = {};  // Why a case is so; empty if none is.
  std::string idle = {};          // Why nothing was stored in a case.
  std::set<std::string> notices = {};
  std::set<std::string> accepted = {};  // The kinds of differences that the user has accepted.
  std::map<uint64_t, std::vector<std::string>> trace = {};  // By seed.

  void Add(const Compared& other);
  // Why the campaign cannot pass even without a failure; empty if it can.
  std::string WhyInconclusive() const;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Compared, performed, cases, equal, stored, histories, steps,
                                   compared, unreached, unfinished, unsteady, unexamined,
                                   inconclusive, idle, notices, accepted, trace)

}  // namespace atrest::campaign
