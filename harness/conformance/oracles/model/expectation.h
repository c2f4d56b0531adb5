// Judges one step by what its scenario expects: exact deliveries, refusals, log lines, bytes on
// disk. How the suites compatibility (what 0.25.6 was measured to do) and hardening are judged.
// They were measured on amd64: of a message that was published without a choice of the cipher, AES
// stands for the one that the target's own platform chooses.
// Threads: pure functions.
#pragma once

#include <vector>

#include "harness/conformance/oracles/model/finding.h"
#include "harness/conformance/oracles/model/listed_answer.h"
#include "harness/conformance/oracles/model/model.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::oracle {

// What was before the step that is judged, as far as an expectation about tampering needs it.
struct Past {
  const History& history;  // what was published
  bool reported = false;   // since the last start or tampering, this step included: anything logged
                           // as a warning or worse
};

// What EXPECTATION has against SEEN, the observation of the step it names.
std::vector<Finding> Judge(const scenario::Expectation& expectation, const scenario::Action& action,
                           const verdict::Observation& seen, const Past& past);

// Whether the expectation demands that its step is refused.
bool ListsRefusal(const scenario::Expectation& expectation);

// What `expectations` list of the answer to `step`, if every node in `seen` has answered so.
ListedAnswer ListedAnswerOf(const std::vector<scenario::Expectation>& expectations,
                            const scenario::Step& step,
                            const std::vector<verdict::Observation>& seen, const History& history);

// How tampering with a store ended, for a reader of a channel from its first message.
enum class TamperingOutcome {
  kDetected,          // nothing false was delivered, and whatever is missing was reported
  kAcceptedSilently,  // something was delivered that was never published so
  kDataLost,          // something published is missing and nothing was reported
};
TamperingOutcome OutcomeOfTampering(const scenario::Read& read, const verdict::Read& seen,
                                    const Past& past);

}  // namespace atrest::oracle
