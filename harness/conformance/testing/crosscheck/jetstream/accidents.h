// Accidents between a copy of a store and the end of its history: changes of settings, purges,
// deleted keys and objects, and streams or consumers that are deleted and created again. Each
// stream has one accident, with workers that finish and retry jobs before and after it. Two work
// queues and a bucket beside them have none. recovery.h judges what a merge makes of all this.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/jetstream/features.h"
#include "harness/scenario/scenario.h"
#include "reference/base/random.h"

namespace atrest::crosscheck {

// A recovery in this account is judged on a server that requires `max_bytes` of every stream.
inline constexpr char kStrictAccount[] = "STRICT";

// The names of the streams with an accident contain this, and those of the healthy ones do not.
inline constexpr char kAccidentMark[] = "ACCIDENT_";
// The bucket whose TTL is lowered, so that the server replaces its keys by markers.
inline constexpr char kExpiredBucket[] = "KV_ACCIDENT_TTL";
// The stream in which a purge of kPurgedSubject also takes messages that are newer than the copy.
// A message with kErasedSubject may be erased as well.
inline constexpr char kFreshStream[] = "ACCIDENT_FRESH";
inline constexpr char kPurgedSubject[] = "ACCIDENT_FRESH.a";
inline constexpr char kErasedSubject[] = "ACCIDENT_FRESH.erased";
// The label of a step that acknowledges jobs of the older copy begins with this.
inline constexpr char kFinishedLabel[] = "finished_";

struct AccidentSteps {
  std::vector<scenario::Step> before_copy = {};
  std::vector<scenario::Step> after_copy = {};
};
AccidentSteps DrawAccidents(const generate::Release& release, uint64_t replicas,
                            const std::string& account, Random& random);

// Returns the streams to which `steps` give an accident, without their account.
std::vector<std::string> StreamsWithAccidents(const std::vector<scenario::Step>& steps);

}  // namespace atrest::crosscheck
