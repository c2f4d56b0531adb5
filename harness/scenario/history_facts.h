// Describes each step of a scenario in words such as "key_change" or "compressed". The signatures
// of known defects use these words, and harness/conformance/cases/suite/README.md defines them.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/circumstances.h"

namespace atrest::scenario {

struct StepResult {
  enum class Kind {
    kOmitted,  // No server ran that could perform it.
    kFailed,   // The server answered with an error, or not at all.
    kFaulted,  // It was performed, and the model objects to the answer.
    kRight,
  };
  Kind kind = Kind::kOmitted;
  std::vector<std::string> warnings = {};
};

// These facts are for the matcher, and no signature may use them. Three are followed by a name.
inline constexpr char kCreatedFact[] = "created";
inline constexpr char kIntactFact[] = "intact";
inline constexpr char kIntactConsumerFact[] = "intact:";
inline constexpr char kConsumerFact[] = "consumer:";
inline constexpr char kOriginFact[] = "copies:";

// Has an event for each of `results`, which may be fewer than the steps.
verdict::History FactsOf(const Scenario& scenario, const std::vector<StepResult>& results);

// Whether a signature may use the word.
bool IsFact(std::string_view word);

// The name of a stream in an impact and in an event.
std::string QualifiedStream(const std::string& account, const std::string& stream);

// The stream and the consumer to which a file of a JetStream store belongs, if any.
verdict::Impact OwnerOfFile(const std::string& path);

// "block", "block_key", "index", "configuration", "consumer" or "raft".
std::string RoleOfFile(const std::string& path);

verdict::Facts FactsOfDamage(const std::string& path, bool is_removed);

// Whether the file belongs to the impact's consumer or stream, and to no other consumer.
bool IsFileOf(const std::string& path, const verdict::Impact& impact);

// The most that a block of the stream holds, unless one message is larger.
uint64_t BlockBytesMax(const MakeStream& config);

// Adds the bounds and the steps to a loss of messages, for an oracle without a model of the stream.
// `served` are the sequences that remain, and `is_lost` tells the payloads of the others.
void MeasureLoss(const Scenario& scenario, const std::set<uint64_t>& served,
                 const std::function<bool(const std::string&)>& is_lost, verdict::Impact& impact);

}  // namespace atrest::scenario
