// Turns the overlaps of a NATS Streaming scenario into plain publishes, which the models know.
//
// An acknowledgement has no sequence there, so only the next whole read of a channel shows in which
// order its messages were stored. Until then, the overlap and the steps after it are held back.
// That read is checked against each connection's order and against what the readers have received.
// The models then find any message that is lost, repeated or altered.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/finding.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::judge {

class OverlapOrder {
 public:
  using MessageSet = std::set<std::pair<std::string, std::string>>;  // Channels and payloads.
  struct Step {
    size_t index = 0;
    scenario::Action action;
    verdict::Observation seen;
  };
  struct Released {
    std::vector<Step> steps;  // None of them is an overlap.
    std::vector<verdict::Finding> findings;
  };

  // Whether the step has to pass through Follow.
  bool Concerns(const scenario::Action& action) const;
  // Returns what can be judged now. After the last step, nothing is held back.
  Released Follow(Step step, bool is_last);

  bool holds_steps() const { return !held_.empty(); }
  // Whether some step has not been judged, because no read has shown the order in time.
  bool has_missed() const { return has_missed_ || holds_steps(); }

 private:
  using Deliveries = std::vector<verdict::Delivery>;
  struct Held {
    Step step;
    std::map<std::string, Deliveries> reads = {};  // Those that show an overlap's order.
  };

  void Learn(const Step& step);
  bool KnowsEveryOrder() const;
  void Serialise(Held& held, Released& released);
  bool ShowsUnplaced(const Step& step) const;

  std::vector<Held> held_;
  MessageSet unplaced_;    // The messages whose sequences had to be guessed.
  MessageSet unanswered_;  // Those of them that a kill has left without an answer.
  bool has_missed_ = false;
};

}  // namespace atrest::judge
