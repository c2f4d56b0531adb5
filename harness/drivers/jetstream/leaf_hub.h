// A second process of the target's program, without JetStream, to which the server under test
// connects as a leaf node.
// Ownership: the process, which ends with this.
// Errors: as in server_process.h. It is kUnsupported if the target cannot play either part.
// Threads: one.
#pragma once

#include <memory>
#include <string>

#include "harness/drivers/process/reserved_port.h"
#include "harness/drivers/server/server_process.h"
#include "harness/drivers/server/target_file.h"

namespace atrest::driver {

class LeafHub {
 public:
  // `place` is that of the leaf node.
  Status Start(const TargetFile& target, const Place& place);
  // The text that makes a server connect to this one.
  std::string ConfigurationOfLeaf() const;
  Status AwaitLeaf(ChildProcess::Duration limit);

 private:
  TargetFile target_;  // The process borrows it.
  ReservedPort port_;
  std::unique_ptr<Server> process_;
};

}  // namespace atrest::driver
