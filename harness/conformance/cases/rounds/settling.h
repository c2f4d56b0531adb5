// What must stand between two steps so that a correct target cannot answer in two ways: a
// subscription that acks by itself, or that has just been opened or acked, is received to the end
// before anything else is done, since messages and acks travel on connections of their own (wire.md
// 2.2), twice where it acks by itself: the second time finds the acks of the first processed; and
// where a queue member leaves others behind, time passes until its messages have been dealt out
// (wire.md 2.7, 100 ms), as it does behind a request of no client of ours.
// Threads: one.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/scenario/step_order.h"
#include "harness/scenario/scenario.h"

namespace atrest::compare {

class Settling {
 public:
  // Whether two correct targets may differ behind STEP whatever stands in between: where one is cut
  // off depends on how it groups its writes, and a kill behind an ack that a subscription sent by
  // itself loses it or not. The same holds for the state of a JetStream consumer, which is written
  // in the background.
  bool IsEquivocal(const scenario::Step& step) const;

  // STEP has been done: what is to be done before any other. It need not be told of here.
  std::vector<scenario::Action> Take(const scenario::Step& step);

 private:
  using Open = std::map<std::string, scenario::Subscribe>;

  bool MayDealOut(const scenario::ClientStep& step, const Open& before);
  std::vector<scenario::Action> BehindPublish(const scenario::Publish& publish) const;
  std::vector<scenario::Action> BehindStepOfClient(const scenario::ClientStep& step) const;

  scenario::Order order_;
  std::set<std::string> left_behind_;  // clients whose subscriptions the server may still have
  bool queues_used_ = false;
  // Since the start, a publish was acked by a subscription by itself: before or behind the flush of
  // that publish (wire.md 2.6).
  bool acks_by_itself_ = false;
  bool has_consumer_ = false;
};

// Whether two correct targets do the same in SCENARIO.
bool IsUnequivocal(const scenario::Scenario& scenario);

}  // namespace atrest::compare
