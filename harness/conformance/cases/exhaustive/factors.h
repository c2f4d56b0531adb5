// The factors that the exhaustive tests pair with each change of encryption, and with each other.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::enumeration {

// In the order in which they act on a stream or a channel.
enum class Factor { kSetting, kConsumer, kSize, kWay, kBefore, kDuring, kAfter };
inline constexpr size_t kFactors = 7;

// What a value does. A value of an earlier factor may rule that out.
using Traits = uint32_t;
enum Trait : Traits {
  kStoresMessages = 1U << 0,
  kStoresMuch = 1U << 1,
  kSendsInstructions = 1U << 2,  // In headers, or as a batch.
  kSendsAtomicBatch = 1U << 3,
  kRepeatsMessage = 1U << 4,
  kSchedulesMessage = 1U << 5,
  kDeletesMessages = 1U << 6,
  kPurgesMessages = 1U << 7,
  kExpiresMessages = 1U << 8,
  kUpdatesStream = 1U << 9,
  kLimitsCount = 1U << 10,
  kReplacesStream = 1U << 11,
  kCopiesStream = 1U << 12,
  kReadsSelectively = 1U << 13,  // A consumer skips messages, or does not acknowledge each.
  kRepliesToMessage = 1U << 14,
  kResetsConsumer = 1U << 15,
  kNeedsOldMessages = 1U << 16,
  kChangesLimits = 1U << 17,
  kFollowsRestart = 1U << 18,
  // What it stores under a wrong key would be unreadable with the right one, even on a correct
  // server.
  kLeavesStateUnderKey = 1U << 19,
  kMovesLeader = 1U << 20,
  // Only one server or only a cluster has such a value.
  kNeedsOneServer = 1U << 21,
  kNeedsCluster = 1U << 22,
};

struct FactorValue {
  Factor factor;
  std::string name;
  size_t index = 0;  // Of its step, or in the vocabulary's own table of that factor.
  Traits uses = 0;
  Traits forbids = 0;
  std::string why_lacking = {};  // It is empty if the target has it.
  // The steps that it needs before and after the first messages. Those of a size store them.
  std::vector<size_t> opening = {};
  std::vector<size_t> closing = {};
  // A way to run the server changes each start of a scenario.
  std::function<void(scenario::Scenario&)> put_in_way = {};
};

// Two indices of values. If they are equal, that value is paired only with the change.
struct ValuePair {
  size_t first;
  size_t second;
};

}  // namespace atrest::enumeration
