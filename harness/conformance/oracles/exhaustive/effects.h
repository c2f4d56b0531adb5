// Confirms that each step of a short history has done what it is for. A history whose steps have
// done nothing could not have shown harm, so the bound of a category does not count it.
// Threads: pure functions.
#pragma once

#include <optional>

#include "harness/conformance/oracles/exhaustive/course_recorder.h"
#include "harness/conformance/oracles/exhaustive/pair_count.h"
#include "harness/scenario/verdict/enumeration.h"

namespace atrest::enumeration {

// What was seen of one step.
struct StepEvidence {
  bool is_accepted = true;  // The server has refused none of its requests.
  bool has_delivered = false;
  bool is_gauged = false;  // A channel cannot be listed, so its answers must suffice.
  Gauge before = {};
  Gauge after = {};
  bool has_lost_messages = false;  // They were gone after the next start, as the step intends.
};

// It is empty if the target hides the fact.
std::optional<bool> HasTakenEffect(StepEffect effect, const StepEvidence& evidence);

// Adds the histories of a store. REQUIRES: the record has all their steps.
void CountEffects(const StoreBench& store, const CourseRecord& record, verdict::Effects& effects,
                  PairCount& pairs);

}  // namespace atrest::enumeration
