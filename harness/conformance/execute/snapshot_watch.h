// Looks for the snapshot from which a node of a variant is meant to return. In any format, the sign
// of one is that word in the node's log, or in the path of a file that its start has changed.
// Errors: a file that cannot be read is no sign. Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

class SnapshotWatch {
 public:
  SnapshotWatch(const scenario::Scenario& scenario, driver::Driver& driver);

  void Observe(const scenario::Step& step, const verdict::Observation& seen);
  void Conclude(verdict::Verdict& verdict) const;

 private:
  std::map<std::string, uint64_t> SnapshotSizes() const;

  driver::Driver& driver_;
  bool is_awaited_;
  bool has_returned_ = false;
  std::string absent_;                      // The first node that has ended alone.
  std::map<std::string, uint64_t> before_;  // Its snapshots at that time.
};

}  // namespace atrest::runner
