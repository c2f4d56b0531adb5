// Gives the NATS server between the nodes of a cluster the security settings of their target.
// Errors: refusals as in harness/drivers/client/access.h; kIo if the file cannot be written.
// Threads: one.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/client/access.h"
#include "harness/drivers/process/child_process.h"
#include "harness/drivers/server/target_file.h"

namespace atrest::driver {

// Writes the server's configuration into `scratch`, and names it in `arguments`. Clients of `port`
// log in for as long as the result lives.
Result<std::unique_ptr<client::AccessEntry>> SecureHub(const TargetFile& target,
                                                       const std::string& scratch, uint16_t port,
                                                       std::vector<std::string>& arguments);

// Fails if the target is secured, since its settings are then probably why `hub` has ended.
Status CheckFailedHub(const TargetFile& target, ChildProcess& hub);

}  // namespace atrest::driver
