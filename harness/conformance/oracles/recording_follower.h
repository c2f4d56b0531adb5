// Follows the recorded file system calls of a scenario. It has them searched for secrets
// (disk/write_search.h), and reports what the recording could not cover.
// Ownership: the driver is borrowed.
// Threads: none shared.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/oracles/disk/write_search.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::judge {

class RecordingFollower {
 public:
  // What the disk oracle knows after a step.
  struct Secrets {
    const disktruth::CanaryCheck* canaries = nullptr;  // It is null if the oracle is silent.
    bool is_encrypting = false;
    const char* payload_requirement = "D-01";
  };

  explicit RecordingFollower(driver::Driver& driver);

  // Appends to FINDINGS, which are those of the disk oracle for this step. Returns sentences about
  // what could not be checked.
  std::vector<std::string> Observe(const scenario::Step& step, const verdict::Observation& seen,
                                   const Secrets& secrets, disktruth::Findings& findings);

  // Another process has written the store, so a run that only reads it is no sign of a container.
  void AssumeWrittenStore() { are_files_explained_ = true; }

 private:
  bool HasStoredFiles() const;

  driver::Driver& driver_;
  disktruth::WriteSearch search_;
  bool are_files_explained_ = false;  // By a recorded call, a gap, or a step of the harness.
};

}  // namespace atrest::judge
