// Accidents between a copy of a store and the end of its history: changes of settings, purges, and
// streams or consumers that are deleted and created again. Each stream has one accident, with
// workers that finish and retry jobs before and after it.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/conformance/fuzz/generate/jetstream/features.h"
#include "harness/conformance/testing/crosscheck/properties.h"
#include "harness/scenario/scenario.h"
#include "reference/base/random.h"

namespace atrest::crosscheck {

struct AccidentSteps {
  std::vector<scenario::Step> before_copy = {};
  std::vector<scenario::Step> after_copy = {};
};
AccidentSteps DrawAccidents(const generate::Release& release, uint64_t replicas, Random& random);

// Whether STEPS include those of DrawAccidents.
bool HasAccidents(const std::vector<scenario::Step>& steps);

// Returns the messages of OLDER, which a server serves from the copy, that an accident has taken.
// No worker among STEPS has finished them, and the server at the end (TODAY) lacks them.
Served TakenByAccidents(const std::vector<scenario::Step>& steps, Served older,
                        const Served& today);

// A merge that lacks a message of TAKEN must exit with another code than 0, and name its stream.
Disagreements JudgeAccidents(const Served& taken, const Rewritten& report, const Served& merged);
// MERGED must have every message of WANTED that cannot have expired, under whatever sequence.
Disagreements JudgePresence(const Served& wanted, const Served& merged);

}  // namespace atrest::crosscheck
