// Reserves a free TCP port of the loopback interface with a socket that is bound but does not
// listen. A server that sets SO_REUSEADDR can listen on the port, and the kernel assigns it to no
// other socket while that server is stopped.
//
// Errors: a Status. Threads: one.
#pragma once

#include <cstdint>

#include "reference/base/status.h"

namespace atrest::embedded {

class ReservedPort {
 public:
  ReservedPort() = default;
  ReservedPort(const ReservedPort&) = delete;
  ReservedPort& operator=(const ReservedPort&) = delete;
  ~ReservedPort();

  // Reserves a port at the first call, and returns the same one afterwards.
  Result<uint16_t> Get();

 private:
  int socket_ = -1;
  uint16_t port_ = 0;
};

}  // namespace atrest::embedded
