// Compares the state and the later behaviour of a copy with those of its source.
// Threads: pure functions.
#pragma once

#include "harness/conformance/testing/crosscheck/properties.h"

namespace atrest::crosscheck {

// Returns what the source would show without `messages`.
Truth WithoutMessages(Truth truth, const MessageIds& messages);

// Returns the streams of `output` whose last sequence has risen without a reason.
Changes RaisedSequences(const Truth& truth, const Served& output);

// Returns how the streams of `output` behave differently from those of the source in later use. A
// stream is skipped if it differs from the beginning, which JudgeRewrite has to excuse, if the
// server changes it by itself, or if the source does not survive its own restarts. `set_aside` are
// the messages that were taken out of `truth`.
Changes ChangesInUse(const Truth& truth, const MessageIds& set_aside, const Starts& output,
                     UseCounts& counts);

}  // namespace atrest::crosscheck
