// One of the two targets that a case is performed on: does the case's steps, says what was seen as
// facts, and shows its stores.
// Ownership: owns the driver; the rest is borrowed.
// Threads: one.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/oracles/peer/facts.h"
#include "harness/conformance/oracles/peer/normaliser.h"
#include "harness/conformance/oracles/peer/result_facts.h"
#include "harness/conformance/execute/perform.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "reference/base/status.h"

namespace atrest::compare {

class Side {
 public:
  using Seen = std::vector<verdict::Observation>;  // of each node that a step was done to

  Side(const scenario::Scenario& scenario, std::unique_ptr<driver::Driver> driver,
       const suite::Suite& suite, env::FileSystem& fixtures);

  // Whether its files are those of NATS Streaming, whose records can be compared.
  bool HasKnownRecords() const;
  bool KnowsKeyRules() const;
  // From now on, its facts are only the results of its steps (result_facts.h).
  void KeepToResults(bool is_dense);

  driver::Driver& driver() { return *driver_; }
  Result<Seen> Perform(const scenario::Step& step) {
    return Take(step, performer_.Perform(step, {}));
  }
  // The executor has performed the step.
  Result<Seen> Take(const scenario::Step& step, Result<Seen> performed);
  // A server program without a clock of its own: while one waits, the other's time passes too.
  bool LivesInRealTime() const;

  Facts FactsOf(const Seen& seen, const std::string& channel);
  // The records of its store, or of those of all its nodes. Checksums are right under one of
  // POLYNOMIALS.
  Result<Facts> FactsOnDisk(const std::vector<uint32_t>& polynomials);

  // The case publishes PAYLOAD.
  void Know(const std::string& payload) { normaliser_.Know(payload); }
  // Each gets the other's store, and with it what is known of its bytes.
  static Status ExchangeStores(Side& left, Side& right);

 private:
  Facts FactsOfOne(const verdict::Observation& seen, const std::string& channel);

  std::unique_ptr<driver::Driver> driver_;
  runner::Performer performer_;
  Normaliser normaliser_;
  std::optional<ResultFacts> results_;
  const scenario::Scenario& scenario_;
};

}  // namespace atrest::compare
