// Which step may follow which, in one place for whoever reads, makes, shrinks or compares
// scenarios. It follows the steps as they come, and knows of the server only what they say: whether
// it runs, who is connected, what is subscribed to. Of a cluster, who runs is known only when a
// step is done: there it judges each step by itself.
// Not for what a target can do: that is needs.h.
// Threads: one.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/scenario/scenario.h"

namespace atrest::scenario {

class Order {
 public:
  // Of a server that stands alone.
  Order() = default;
  // Of what SCENARIO is about; borrows it. Starts that it expects to be refused do not run.
  explicit Order(const Scenario& scenario) : scenario_(&scenario) {}

  // Why STEP cannot come next, for its author; "" if it can.
  std::string WhyNot(const Step& step) const;
  // Whether STEP would do nothing: of a client or a subscription that is not there, one that is
  // there already, no change, no time.
  bool IsIdle(const Action& action) const;
  // STEP comes next.
  void Take(const Step& step);

  bool has_begun() const { return has_begun_; }
  bool is_running() const { return is_running_; }
  bool is_interrupted() const { return is_interrupted_; }
  // By an interrupt at any time, or by an overlap: only a kill ends the run.
  bool is_killed() const { return is_killed_ || awaits_kill_; }
  const std::set<std::string>& clients() const { return clients_; }
  const std::map<std::string, Subscribe>& subscriptions() const { return subscriptions_; }

 private:
  std::string WhyNotInCluster(const Step& step) const;
  void TakeOfClient(const ClientStep& step);
  void End();

  const Scenario* scenario_ = nullptr;
  bool has_begun_ = false;
  bool is_running_ = false;
  bool is_interrupted_ = false;
  bool is_killed_ = false;
  bool awaits_kill_ = false;  // The previous step was an overlap that ends in a kill.
  std::set<std::string> clients_;
  std::map<std::string, Subscribe> subscriptions_;  // by their names
};

}  // namespace atrest::scenario
