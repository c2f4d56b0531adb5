// The NATS server between the nodes of a cluster or the members of a group, with the security
// settings of their target.
// Ownership: the process, which ends with this.
// Errors: refusals as in harness/drivers/client/access.h; kIo if it does not start.
// Threads: one, which lives as long as this (child_process.h).
#pragma once

#include <memory>
#include <string>

#include "harness/drivers/client/endpoint.h"
#include "harness/drivers/process/child_process.h"
#include "harness/drivers/process/reserved_port.h"
#include "harness/drivers/server/target_file.h"

namespace atrest::driver {

class Hub {
 public:
  // Its configuration is written into `scratch`. REQUIRES: the target has a cluster.
  Status Start(const TargetFile& target, const std::string& scratch, int patience);
  bool has_started() const { return process_ != nullptr; }
  const client::Endpoint& endpoint() const { return endpoint_; }

 private:
  ReservedPort port_;
  client::Endpoint endpoint_;
  std::unique_ptr<ChildProcess> process_;
};

}  // namespace atrest::driver
