// Follows a workload with the model of its kind of server (judge/model), and asks the model after
// each step what the server would owe its clients if it were killed at that moment.
// Threads: none shared.
#pragma once

#include <memory>
#include <vector>

#include "harness/conformance/oracles/crash/owed.h"
#include "harness/scenario/known_store.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::crash {

class Ledger {
 public:
  static std::unique_ptr<Ledger> For(const scenario::Scenario& workload);
  virtual ~Ledger() = default;

  // The workload begins with a golden store that holds MESSAGES.
  virtual void Adopt(const std::vector<scenario::KnownMessage>& /*messages*/) {}
  // REQUIRES: SEEN has the outcome of a step like ACTION.
  // Returns whether the model accepts that outcome.
  virtual bool Follow(const scenario::Action& action, const verdict::Observation& seen) = 0;
  virtual Owed OwedNow() const = 0;
  // Whether the model has given up, as it does for settings that it does not understand.
  virtual bool is_silent() const { return false; }
};

// Whether a server with SETTINGS promises to sync a message before it acknowledges it.
bool SyncsBeforeAcks(const scenario::Scenario& workload, const scenario::Settings& settings);

// Whether the step waits so long that a JetStream server with these settings has certainly synced
// what it had acknowledged before: for 20 of its sync intervals, and for two seconds at least.
bool OutlastsSyncInterval(const scenario::Action& action, const scenario::Settings& settings);

}  // namespace atrest::crash
