// TCP ports on the loopback interface for the servers that atrest starts.
// A port is chosen outside the range that the kernel gives to outgoing connections, and no other
// ReservedPort in any process gets it while this one exists. The port itself is not bound, so a
// server can listen on it, stop, and listen again.
// Ownership: the reservation ends with the object, or with the process however it ends.
// Errors: kIo if no port is free.
// Threads: one at a time for each object.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/drivers/process/descriptor.h"
#include "reference/base/status.h"

namespace atrest::driver {

// Both ends are included.
struct PortRange {
  uint16_t first = 0;
  uint16_t last = 0;

  bool operator==(const PortRange&) const = default;
};

// Returns the ports to choose from, given the text of the kernel's ip_local_port_range.
PortRange PortsOutside(std::string_view ephemeral_range);

// Whether a server could listen on the port at this moment.
bool IsFreePort(uint16_t port);

class ReservedPort {
 public:
  // Holds no port; its number is 0.
  ReservedPort() = default;

  // Reserves any free port.
  static Result<ReservedPort> Reserve();
  // Returns nullopt if the port is reserved or in use.
  static std::optional<ReservedPort> TryReserve(uint16_t port);

  uint16_t number() const { return number_; }

 private:
  ReservedPort(uint16_t number, descriptor::Fd lock) : number_(number), lock_(std::move(lock)) {}

  uint16_t number_ = 0;
  descriptor::Fd lock_;
};

}  // namespace atrest::driver
