#include "harness/drivers/client/library_socket.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <climits>
#include <cstdlib>
#include <future>
#include <map>
#include <mutex>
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

std::mutex& TurnToConnect(uint16_t server_port) {
  static std::mutex guard;
  static std::map<uint16_t, std::mutex> turns;
  const std::lock_guard lock(guard);
  return turns[server_port];
}

// Shuts down the socket that appears after `has_turn`, unless `returned` is ready within `limit`.
// The library itself limits the time until it has a socket.
void WatchHandshake(uint16_t server_port, std::chrono::milliseconds limit,
                    std::promise<void> has_turn, const std::future<void>& returned) {
  constexpr std::chrono::milliseconds kSearchInterval(20);
  std::unique_lock turn(TurnToConnect(server_port));
  const auto earlier = SocketsConnectedTo(server_port);
  has_turn.set_value();
  std::map<int, int> own;
  while (own.empty()) {
    if (returned.wait_for(kSearchInterval) == std::future_status::ready) return;
    own = SocketsConnectedTo(server_port);
    std::erase_if(own, [&](const auto& socket) { return earlier.contains(socket.first); });
  }
  turn.unlock();
  if (returned.wait_for(limit) == std::future_status::ready) return;
  for (const auto& [local_port, fd] : SocketsConnectedTo(server_port)) {
    if (own.contains(local_port)) ::shutdown(fd, SHUT_RDWR);
  }
}

}  // namespace

natsStatus ConnectWithin(uint16_t server_port, const ConnectLimits& limits,
                         const std::function<natsStatus()>& connect) {
  if (nats_GetVersionNumber() >= kFirstLibraryWithBoundedHandshake) return connect();
  std::promise<void> has_turn;
  std::promise<void> returned;
  const std::future<void> turn = has_turn.get_future();
  std::thread watchdog(WatchHandshake, server_port,
                       limits.handshake + limits.after_handshake + kConnectGrace,
                       std::move(has_turn), returned.get_future());
  turn.wait();
  const auto began = std::chrono::steady_clock::now();
  const natsStatus status = connect();
  returned.set_value();
  watchdog.join();
  // The library takes each failed read for a byte of the answer. Its clock has whole milliseconds.
  const auto spent = std::chrono::steady_clock::now() - began + std::chrono::milliseconds(1);
  return status == NATS_PROTOCOL_ERROR && spent >= limits.handshake ? NATS_TIMEOUT : status;
}

bool LimitStalledWrites(natsConnection* connection, uint16_t server_port,
                        std::chrono::milliseconds limit) {
  const int limit_ms = static_cast<int>(std::min<int64_t>(limit.count(), INT_MAX));
  const auto fd = SocketOfConnection(connection, server_port);
  // A connection without a socket has ended already.
  return !fd || ::setsockopt(*fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &limit_ms, sizeof limit_ms) == 0;
}

bool CutConnection(natsConnection* connection, uint16_t server_port) {
  const auto fd = SocketOfConnection(connection, server_port);
  if (fd) ::shutdown(*fd, SHUT_RDWR);
  return fd.has_value();
}

}  // namespace atrest::client
