// Compares what a server served after a crash with what it owed.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/conformance/oracles/crash/owed.h"
#include "harness/conformance/oracles/crash/recovery.h"

namespace atrest::crash {

struct Symptom {
  // The gravest first.
  enum class Kind {
    kNoService,
    kWrongPayload,
    kStreamAbsent,
    kMessagesLost,
    kKeyLost,
    kSequenceReused,
    kConsumerAbsent,
    kConsumerRewound,
    kNewMessageRefused,
    kNewMessageLost,
    kNewMessageUndelivered,
    kBackgroundStopped,
    kWrongNumber,
    kSettingChanged,
  };

  Kind kind = Kind::kNoService;
  std::string text = {};    // It names no stream and no sequence, so that findings can be grouped.
  std::string stream = {};  // Empty if the whole server is affected.
  std::string consumer = {};
  std::vector<uint64_t> lost = {};  // The digests of the owed messages that are not served.
  verdict::Impact impact = {};

  // Whether it rests on Recovery::readings, and not on what was owed.
  bool is_of_state() const { return kind >= Kind::kNewMessageUndelivered; }
};

// The gravest symptom of each stream and of each consumer, the gravest of all first.
// CANDIDATES are those of the plan that gave RECOVERY. Only the impacts need WORKLOAD.
std::vector<Symptom> SymptomsOf(const Recovery& recovery, const Owed& owed, const Owed& candidates,
                                const scenario::Scenario& workload = {});

// The id of the requirement that SYMPTOM breaks. RESTS_ON_ACKS says whether the data was owed
// because the running server had acknowledged it, and not because it was safe before.
const char* RequirementOf(const Symptom& symptom, bool rests_on_acks);

}  // namespace atrest::crash
