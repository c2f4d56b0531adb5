// Executes one scenario on one driver: does one step after the other (perform.h), tells observers,
// and has it judged (harness/conformance/oracles). A server is a cluster of one node here: there is
// one way.
// Errors: the target's are in the verdict; so are the harness's own (Kind::kHarnessError).
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "harness/conformance/oracles/judge.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

using Executed = judge::Judged;
using judge::Found;
using suite::Suite;

// Told of each step that is done, by index; a failure ends the scenario as the harness's own.
class StepObserver {
 public:
  virtual ~StepObserver() = default;
  // The target's files are as the step will find them.
  virtual Status Before(size_t, driver::Driver&) { return Status(); }
  // With what it showed on each node that it was done to, or the target as a whole: at least one.
  virtual Status After(size_t, const scenario::Step&, const std::vector<verdict::Observation>&,
                       driver::Driver&) {
    return Status();
  }
};

// A second server as the oracle. It decides which steps two servers can share.
class Peer {
 public:
  virtual ~Peer() = default;
  // Whether the step is performed.
  virtual Result<bool> Admits(size_t index) = 0;
  // Takes what the target has shown, and returns whether the scenario is over.
  virtual Result<bool> Follow(size_t index, Result<std::vector<verdict::Observation>> seen) = 0;
};

struct ExecuteOptions : judge::Options {
  // A fresh reference, which does the same steps: the oracle "reference". nullptr: it is not asked.
  driver::Driver* reference = nullptr;
  Peer* peer = nullptr;  // If it is set, it is the only oracle.
  StepObserver* observer = nullptr;
  bool record = true;  // The target's file system calls are recorded for the disk oracle.
  // After a failure, further steps establish what remains (oracles/survey.h).
  bool surveys = false;
  // Without a failure, they check the state of a server that has recovered.
  bool checks_finally = false;
  // They take the place of the remaining steps as soon as one needs something that is lost.
  bool ends_at_loss = false;
  // Is told of those steps, whose indices follow the scenario's. The files are then put back.
  StepObserver* survey_keeper = nullptr;
};

// What scenarios are executed with. Everything is borrowed.
struct Bench {
  const suite::Suite& suite;
  env::FileSystem& fixtures;  // that SUITE was opened on
  driver::DriverFactory make_driver;
  // The reference, for the oracle of that name. It may be empty.
  driver::DriverFactory make_reference;
  uint64_t seed = 1;  // of the target's entropy
  // If it is set, it removes from a candidate's result the failures that are not looked for.
  std::function<void(const scenario::Scenario&, Executed&)> sift = {};
};

// FIXTURES is the file system that SUITE was opened on. The verdict's replay and seconds are left
// to the caller.
Executed ExecuteWith(const scenario::Scenario& scenario, driver::Driver& driver, const Suite& suite,
                     env::FileSystem& fixtures, ExecuteOptions options);

// The verdict alone, with no options.
verdict::Verdict Execute(const scenario::Scenario& scenario, driver::Driver& driver,
                         const Suite& suite, env::FileSystem& fixtures);

}  // namespace atrest::runner
