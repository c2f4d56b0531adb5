// Tries the faults that only a crash reveals, with the workloads of `atrest crash`. A fault counts
// as found if a workload has a finding with it that it does not have without it. The name of the
// fault says under which persistence model that must first happen.
// Ownership: borrows the suite and the file system.
// Errors: a Status if a workload cannot be explored, or if a fault shows under another model.
// Threads: none shared. Try each fault in a process of its own.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/testing/prove/stage.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "reference/env/env.h"

namespace atrest::prove {

class CrashTrial : public FaultTrial {
 public:
  // MAKE_DRIVER makes the reference server, and WORKLOADS are for it.
  CrashTrial(const suite::Suite& suite, env::FileSystem& files, driver::DriverFactory make_driver,
             std::vector<scenario::Scenario> workloads)
      : suite_(suite),
        files_(files),
        make_driver_(std::move(make_driver)),
        workloads_(std::move(workloads)) {}

  Result<bool> Run(const std::string& fault, const std::string& trace, const Stage& stage,
                   Evidence& evidence) const override;
  std::vector<std::string> Checks() const override;
  void BeginPiece(unsigned seconds) const override;

 private:
  const suite::Suite& suite_;
  env::FileSystem& files_;
  const driver::DriverFactory make_driver_;
  const std::vector<scenario::Scenario> workloads_;
};

}  // namespace atrest::prove
