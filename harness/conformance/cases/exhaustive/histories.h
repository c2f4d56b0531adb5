// Every history of one stream or channel up to a number of steps, and the steps that a target has
// for them (docs/reference/short-histories.md).
// Threads: values and pure functions.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/cases/exhaustive/factors.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/check.h"

namespace atrest::enumeration {

inline constexpr int64_t kHourInSeconds = 3'600;
inline constexpr int64_t kLapseMs = 1'000;

// Where a step can stand in a short history.
enum class StepRole {
  kAny,
  kWrites,
  kNeeds,     // It does nothing unless an earlier step has written.
  kEndsRun,   // It writes messages that expire while the server is down, so only a restart follows.
  kPrepares,  // It occurs only among the steps with which a kind of stream begins.
};

// What a step of a short history is for (oracles/exhaustive/effects.h).
enum class StepEffect {
  kStores,
  kClosesBlock,
  kShrinksBlock,
  kTrims,
  kLapses,
  kIsAccepted,
  kRestarts,
  // The others need an earlier message.
  kReplaces,
  kRemoves,
  kEvicts,
  kDelivers,
  kAcknowledges,
};
inline bool NeedsMessage(StepEffect effect) { return effect >= StepEffect::kReplaces; }

// A step that restarts the server is one of all histories in a store.
enum class Restart { kNone, kPlain, kWithLimit, kWithExpiry };

struct ShortStep {
  std::string name;
  StepRole role = StepRole::kAny;
  StepEffect effect = StepEffect::kIsAccepted;
  Restart restart = Restart::kNone;
  bool is_timed = false;      // What it leaves depends on how fast the machine is.
  bool is_enumerated = true;  // Otherwise it occurs only in pairs.
  Traits uses = 0;
  Traits forbids = 0;
  std::string why_lacking = {};  // It is empty if the target has it.
};

struct ShortKind {
  std::string name;
  scenario::Settings settings = {};  // What the server needs for it, besides its encryption.
  // A kind that is in use begins with these steps. Beyond a bound of one, they count as one step.
  std::vector<size_t> prelude = {};
  size_t steps_max = SIZE_MAX;  // Of those that follow the prelude.
  bool is_unread = false;       // No client touches it until the start after the change.
};

struct ValueInUse {
  size_t value;
  // The position of the step that must take effect. If there is none, the stream need only exist.
  std::optional<size_t> confirmed_by = {};
};

struct ShortHistory {
  std::string name;                // Of its stream or channel. It does not depend on the bound.
  size_t kind = 0;                 // The indices are those of a Vocabulary.
  std::vector<size_t> steps = {};  // They begin with the prelude of its kind.
  // The remaining members are those of a history that pairs values (pairs.h).
  // So many steps are taken before the change, and so many before the second start.
  std::array<size_t, 2> phase_ends = {SIZE_MAX, SIZE_MAX};
  std::vector<ValueInUse> values = {};
  std::vector<ValuePair> owed = {};  // No other history is meant to cover these.

  bool is_paired() const { return !values.empty(); }
  bool MeetsOnlyChange() const { return !owed.empty() && owed[0].first == owed[0].second; }
  // Phase 0 comes before the change, 1 is the first start that is read, and 2 is the second.
  size_t EndOfPhase(size_t phase) const {
    return phase < phase_ends.size() ? std::min(phase_ends[phase], steps.size()) : steps.size();
  }
};

// Writes what one history does, in the order in which it is asked.
class HistoryScript {
 public:
  using Actions = std::vector<scenario::Action>;

  virtual ~HistoryScript() = default;
  virtual std::unique_ptr<HistoryScript> Clone() const = 0;
  virtual void BeginPayloadsWith(const std::string& text) = 0;
  virtual Actions Begin() = 0;
  virtual Actions Take(size_t step) = 0;
  // It only observes what the steps so far have left, and is no part of the history.
  virtual Actions Gauge() = 0;
  virtual Actions BeforeEnd() = 0;
  virtual Actions AfterStart() = 0;
  // These follow each start that is compared.
  virtual Actions Read() = 0;
  virtual Actions Write() = 0;
  virtual Actions Consume() = 0;
};

struct Vocabulary {
  std::vector<ShortKind> kinds;
  std::vector<ShortStep> steps;
  std::vector<FactorValue> values;  // In the order of their factors.
  // What the scenario language has, but no value uses, with the reason.
  std::map<std::string, std::string> unpaired;
  std::vector<size_t> filling;    // They store the first messages, unless a size is chosen.
  std::vector<size_t> refilling;  // They precede a step that may find no message otherwise.
  std::unique_ptr<HistoryScript> (*script_of)(const ShortHistory&, const Vocabulary&) = nullptr;
  uint64_t replicas = 1;
  // A start costs more than in proportion to the streams, and large payloads are held in memory.
  size_t histories_per_store = 180;
  // These two are done once for all histories.
  std::vector<scenario::Action> after_start = {};
  std::vector<scenario::Action> before_end = {};
  // After this pause before a stop, the model demands that acknowledgements are kept.
  int64_t settling_ms = 0;

  // The indices of those of the steps that the target has.
  std::vector<size_t> StepsNamed(const std::vector<std::string>& names) const;
  // Null if the history has no value of that factor.
  const FactorValue* ValueIn(const ShortHistory& history, Factor factor) const;
};
Vocabulary StreamVocabulary(const driver::TargetInfo& target, uint64_t replicas);
Vocabulary ChannelVocabulary(const driver::TargetInfo& target, bool is_cluster = false);

std::string WhyLacking(const std::string& capability);

// Visits the shortest first, until `visit` returns false. A history is left out if one of its steps
// can do nothing, since a shorter one then stands for it.
void ForEachHistory(const Vocabulary& words, size_t depth,
                    const std::function<bool(ShortHistory)>& visit);

// Examples are "queue: many, purge" and "stream.compressed, purge during the change".
std::string Describe(const ShortHistory& history, const Vocabulary& words);

}  // namespace atrest::enumeration
