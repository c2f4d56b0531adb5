// The table of all kinds of findings. Code that treats several kinds alike asks for a trait here,
// and never examines the spelling of an id. samples_test.py has an input for each row.
// Threads: constants and pure functions.
#pragma once

#include "harness/tools/analysis/finding.h"

namespace atrest::analysis {

enum Trait : unsigned {
  kNoTrait = 0,
  kDamage = 1U << 0,             // Stored bytes are damaged, even if nothing is lost by it.
  kOnlySubscriptions = 1U << 1,  // It affects the subscriptions of NATS Streaming, but no message.
  kReportedByReading = 1U << 2,  // The Store interface reports the same loss as Unread.
  kUselessKey = 1U << 3,         // No key decrypts the store in the form that it was given in.
  kAnyMessageMayGo = 1U << 4,    // A server may drop any message of the stream.
  kInherited = 1U << 5,          // A copy of the SQL store lacks the same data, but looks complete.
  kClusterMetadata = 1U << 6,    // It concerns the metadata of a JetStream cluster.
  kInStanReport = 1U << 7,       // The report on a NATS Streaming store has its own text for it.
  kAsksForInput = 1U << 8,       // The analysis needs more from the user, such as a key.
  kHidesChannel = 1U << 9,       // The store has the channel, but clients may not reach it.
  kNotRehearsed = 1U << 10,      // It concerns settings that a rehearsal server does not get.
  kLosesNothing = 1U << 11,      // A server serves something wrongly, but keeps every message.
  kExposes = 1U << 12,           // It concerns data that the current key does not protect.
};

bool Has(const Finding& finding, Trait trait);
bool AnyHas(const Findings& findings, Trait trait);

}  // namespace atrest::analysis
