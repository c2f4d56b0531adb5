#include <map>

#include "harness/conformance/oracles/cluster/documented_outcomes.h"
#include "harness/conformance/oracles/cluster/run_checkers.h"

namespace atrest::cluster {
namespace {

class LeaderChecker : public Checker {
 public:
  const char* name() const override { return "one-leader"; }
  void OnNodeDown(const History& history, size_t /*node*/, std::vector<Violation>& found) override {
    Look(history, found);
  }
  void AtRest(const History& history, std::vector<Violation>& found) override {
    Look(history, found);
  }

 private:
  void Look(const History& history, std::vector<Violation>& found) {
    for (; seen_ < history.led.size(); ++seen_) {
      const Led& led = history.led[seen_];
      const auto [known, added] = leaders_.insert({led.term, led});
      const Led& first = known->second;
      if (added || first.node == led.node) continue;
      if (HasSpread(history, &Leeway::votes_forgotten, first.event, led.event)) continue;
      found.push_back({name(), history.nodes[led.node].id, "K-one-leader",
                       "leads in term " + std::to_string(led.term) + ", in which " +
                           history.nodes[first.node].id + " led"});
    }
  }

  size_t seen_ = 0;
  std::map<uint64_t, Led> leaders_;  // the first of each term
};

}  // namespace

std::unique_ptr<Checker> MakeLeaderChecker() { return std::make_unique<LeaderChecker>(); }

}  // namespace atrest::cluster
