#include "harness/drivers/process/reserved_port.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cstddef>
#include <fstream>
#include <random>
#include <sstream>
#include <string>

namespace atrest::driver {
namespace {

// Services that are not running at the moment often own ports below this one.
constexpr uint32_t kLowestPort = 10'000;
constexpr uint32_t kHighestPort = 65'535;
constexpr uint32_t kEnoughPorts = 1'000;
constexpr uint32_t kDefaultLastEphemeralPort = 60'999;

PortRange RangeOfPorts(uint32_t first, uint32_t last) {
  return {static_cast<uint16_t>(first), static_cast<uint16_t>(last)};
}

PortRange PortsOfThisMachine() {
  std::ifstream file("/proc/sys/net/ipv4/ip_local_port_range");
  std::string text;
  std::getline(file, text);
  return PortsOutside(text);
}

// The lock is a name in the abstract namespace of Unix sockets. Like a port, it is shared by all
// users of a network namespace, and the kernel frees it when its process dies.
std::optional<descriptor::Fd> LockPort(uint16_t port) {
  descriptor::Fd lock(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const std::string name = "atrest-port-" + std::to_string(port);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  name.copy(address.sun_path + 1, name.size());
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
  const bool is_bound = ::bind(lock.get(), reinterpret_cast<sockaddr*>(&address), size) == 0;
  // A sandbox that forbids such sockets leaves the port without a lock, but still usable.
  if (!is_bound && errno == EADDRINUSE) return std::nullopt;
  return lock;
}

}  // namespace

PortRange PortsOutside(std::string_view ephemeral_range) {
  std::istringstream numbers{std::string(ephemeral_range)};
  uint32_t first = 0;
  uint32_t last = 0;
  if (!(numbers >> first >> last) || first > last || last > kHighestPort)
    return RangeOfPorts(kDefaultLastEphemeralPort + 1, kHighestPort);
  if (last >= kLowestPort && kHighestPort - last >= kEnoughPorts)
    return RangeOfPorts(last + 1, kHighestPort);
  if (first >= kLowestPort + kEnoughPorts) return RangeOfPorts(kLowestPort, first - 1);
  return RangeOfPorts(kLowestPort, kHighestPort);
}

bool IsFreePort(uint16_t port) {
  const descriptor::Fd probe(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(port);
  // Servers set this option too, so closed connections in TIME_WAIT do not block the port.
  const int on = 1;
  (void)::setsockopt(probe.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  // A port that a connection uses can sometimes be bound, but not listened on.
  const bool is_free =
      ::bind(probe.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0 &&
      ::listen(probe.get(), 1) == 0;
  // A child that another thread is starting may hold a copy of the socket for a moment.
  ::shutdown(probe.get(), SHUT_RDWR);
  return is_free;
}

std::optional<ReservedPort> ReservedPort::TryReserve(uint16_t port) {
  // The lock comes first, because the probe would briefly take the port away from its owner.
  auto lock = LockPort(port);
  if (!lock || !IsFreePort(port)) return std::nullopt;
  return ReservedPort(port, *std::move(lock));
}

Result<ReservedPort> ReservedPort::Reserve() {
  const PortRange range = PortsOfThisMachine();
  const uint32_t count = uint32_t{range.last} - range.first + 1;
  const uint32_t begin = std::random_device()() % count;
  for (uint32_t i = 0; i < count; ++i) {
    auto reserved = TryReserve(static_cast<uint16_t>(range.first + (begin + i) % count));
    if (reserved) return *std::move(reserved);
  }
  return Status(Code::kIo, "no port from " + std::to_string(range.first) + " to " +
                               std::to_string(range.last) + " is free on 127.0.0.1");
}

}  // namespace atrest::driver
