// Describes each step of a scenario in words such as "key_change" or "compressed". The signatures
// of known defects use these words, and docs/reference/known-defects.md defines them.
// Threads: pure functions.
#pragma once

#include <cstdint>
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

// The name of a stream in a scope and in an event.
std::string QualifiedStream(const std::string& account, const std::string& stream);

// The stream and the consumer to which a file of a JetStream store belongs, if any.
verdict::Scope ScopeOfFile(const std::string& path);

// The most that a block of the stream holds, unless one message is larger.
uint64_t BlockBytesMax(const MakeStream& config);

}  // namespace atrest::scenario
