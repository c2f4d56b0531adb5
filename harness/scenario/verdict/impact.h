// What a finding has cost, as data: the effect, the stream or consumer, and the sequences. Reports
// show these, and the signatures of known defects match them (docs/reference/known-defects.md).
// Threads: values and pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "harness/scenario/verdict/bound.h"
#include "harness/scenario/verdict/enum_names.h"

namespace atrest::verdict {

enum class Effect {
  kNone,  // The impact says only where the finding lies.
  kStreamLost,
  kStreamUnavailable,  // It is not served, but may still exist.
  kSequenceReused,
  kConsumerLost,
  kConsumerRewound,
  kMessagesLost,
  kMessagesBack,
  kMessagesRepeated,
  kMessagesAltered,
  kMessagesUndelivered,  // By one consumer.
  kMessagesNotFound,     // A request has missed them, and no read has shown whether they are gone.
  kWrongAnswer,          // A request has missed them, but a read has delivered them.
  kWrongNumber,          // The bound says which of the numbers that a server reports is wrong.
};
inline constexpr Named<Effect> kEffects[] = {{Effect::kNone, ""},
                                             {Effect::kStreamLost, "stream_lost"},
                                             {Effect::kStreamUnavailable, "stream_unavailable"},
                                             {Effect::kSequenceReused, "sequence_reused"},
                                             {Effect::kConsumerLost, "consumer_lost"},
                                             {Effect::kConsumerRewound, "consumer_rewound"},
                                             {Effect::kMessagesLost, "messages_lost"},
                                             {Effect::kMessagesBack, "messages_back"},
                                             {Effect::kMessagesRepeated, "messages_repeated"},
                                             {Effect::kMessagesAltered, "messages_altered"},
                                             {Effect::kMessagesUndelivered, "messages_undelivered"},
                                             {Effect::kMessagesNotFound, "messages_not_found"},
                                             {Effect::kWrongAnswer, "wrong_answer"},
                                             {Effect::kWrongNumber, "wrong_number"}};

// Words such as "key_change" (scenario/history_facts.h).
using Facts = std::set<std::string, std::less<>>;

struct Impact {
  Effect effect = Effect::kNone;
  // NAME in the global account, and otherwise ACCOUNT/NAME. It is empty for the whole server.
  std::string stream = {};
  std::string consumer = {};
  std::vector<uint64_t> sequences = {};  // Ascending. There are none if they are unknown.

  Bounds bounds = {};  // Those within which the oracle has shown the harm to lie.
  // The messages were published between these steps.
  size_t first_step = 0;
  size_t last_step = SIZE_MAX;

  // A crash state and a refusal trial have a store of their own. These facts say what was done to
  // it, and hold from `facts_from` to the step of the finding. The server has logged `warnings`.
  Facts facts = {};
  size_t facts_from = 0;
  std::vector<std::string> warnings = {};

  bool may_be_late = false;  // What is missing may yet come, as the answer of a node may.

  bool operator==(const Impact&) const = default;
};

// Adds the bounds that follow from where the impact's sequences lie. `others` are the remaining
// messages of the stream, and `bytes` is at most what the harmed ones take up in a block.
void MeasurePosition(const std::set<uint64_t>& others, uint64_t bytes, uint64_t block_bytes,
                     Impact& impact);

// Whether clients can no longer get what the server had accepted.
bool IsLoss(const Impact& impact);

// What the error of a JetStream request proves to be lost; kNone if it proves nothing.
Effect EffectOfError(const std::string& error);

}  // namespace atrest::verdict
