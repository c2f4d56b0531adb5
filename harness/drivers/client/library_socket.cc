#include "harness/drivers/client/library_socket.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <climits>
#include <cstdlib>
#include <future>
#include <map>
#include <optional>
#include <thread>

#include "harness/drivers/process/open_descriptors.h"

namespace atrest::client {
namespace {

constexpr uint32_t kFirstLibraryWithBoundedHandshake = 0x030800;
// The library's own limits start a little later than ours, and should decide if they can.
constexpr std::chrono::milliseconds kConnectGrace(500);

// Returns the port of one end of the connection, or 0 if the descriptor has none.
uint16_t PortOfSocket(int fd, int (*get_name)(int, sockaddr*, socklen_t*)) {
  sockaddr_in6 address{};  // An IPv4 address has its family and its port at the same offsets.
  socklen_t size = sizeof address;
  const bool is_named = get_name(fd, reinterpret_cast<sockaddr*>(&address), &size) == 0;
  const bool has_port = address.sin6_family == AF_INET || address.sin6_family == AF_INET6;
  return is_named && has_port ? ntohs(address.sin6_port) : 0;
}

// Returns the descriptors by their local port.
std::map<int, int> SocketsConnectedTo(uint16_t server_port) {
  std::map<int, int> sockets;
  for (const int fd : driver::OpenDescriptors()) {
    if (PortOfSocket(fd, ::getpeername) == server_port)
      sockets[PortOfSocket(fd, ::getsockname)] = fd;
  }
  return sockets;
}

std::optional<int> SocketOfConnection(natsConnection* connection, uint16_t server_port) {
  char* ip = nullptr;
  int local_port = 0;
  if (natsConnection_GetLocalIPAndPort(connection, &ip, &local_port) != NATS_OK)
    return std::nullopt;
  std::free(ip);
  const auto sockets = SocketsConnectedTo(server_port);
  const auto found = sockets.find(local_port);
  return found == sockets.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace

natsStatus ConnectWithin(uint16_t server_port, const ConnectLimits& limits,
                         const std::function<natsStatus()>& connect) {
  if (nats_GetVersionNumber() >= kFirstLibraryWithBoundedHandshake) return connect();
  const auto earlier = SocketsConnectedTo(server_port);
  const auto began = std::chrono::steady_clock::now();
  std::promise<void> returned;
  std::thread watchdog([&, has_returned = returned.get_future()] {
    const auto until = began + limits.handshake + limits.after_handshake + kConnectGrace;
    // On a busy machine, the library may open its socket only after the limits.
    for (auto next = until; has_returned.wait_until(next) != std::future_status::ready;
         next += limits.handshake + kConnectGrace) {
      for (const auto& [local_port, fd] : SocketsConnectedTo(server_port)) {
        if (!earlier.contains(local_port)) ::shutdown(fd, SHUT_RDWR);
      }
    }
  });
  const natsStatus status = connect();
  returned.set_value();
  watchdog.join();
  // The library takes each failed read for a byte of the answer. Its clock has whole milliseconds.
  const auto spent = std::chrono::steady_clock::now() - began + std::chrono::milliseconds(1);
  return status == NATS_PROTOCOL_ERROR && spent >= limits.handshake ? NATS_TIMEOUT : status;
}

void LimitStalledWrites(natsConnection* connection, uint16_t server_port,
                        std::chrono::milliseconds limit) {
  const int limit_ms = static_cast<int>(std::min<int64_t>(limit.count(), INT_MAX));
  if (const auto fd = SocketOfConnection(connection, server_port))
    ::setsockopt(*fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &limit_ms, sizeof limit_ms);
}

bool CutConnection(natsConnection* connection, uint16_t server_port) {
  const auto fd = SocketOfConnection(connection, server_port);
  if (fd) ::shutdown(*fd, SHUT_RDWR);
  return fd.has_value();
}

}  // namespace atrest::client
