#include "harness/drivers/client/library_socket.h"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <future>

namespace atrest::client {
namespace {

TEST(LibrarySocketTest, AHandshakeThatTimesOutSparesTheConnectionOfAnotherThread) {
  // From 3.8 on, the library limits its handshake by itself.
  if (nats_GetVersionNumber() >= 0x030800) GTEST_SKIP() << "this libnats needs no watchdog";
  constexpr int kWaitMaxMs = 60'000;
  const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
  auto* const name = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  ASSERT_EQ(::bind(listener, name, size), 0);
  ASSERT_EQ(::listen(listener, 2), 0);
  ASSERT_EQ(::getsockname(listener, name, &size), 0);
  const uint16_t port = ntohs(address.sin_port);
  pollfd stalled{::socket(AF_INET, SOCK_STREAM, 0), POLLRDHUP, 0};
  pollfd other{::socket(AF_INET, SOCK_STREAM, 0), POLLRDHUP, 0};
  const auto connect_other = [&] {
    return ConnectWithin(port, {std::chrono::milliseconds(kWaitMaxMs)}, [&] {
      return ::connect(other.fd, name, size) == 0 ? NATS_OK : NATS_IO_ERROR;
    });
  };
  ConnectWithin(port, {std::chrono::milliseconds(1)}, [&] {
    EXPECT_EQ(::connect(stalled.fd, name, size), 0);
    EXPECT_EQ(std::async(std::launch::async, connect_other).get(), NATS_OK);
    EXPECT_EQ(::poll(&stalled, 1, kWaitMaxMs), 1);
    return NATS_PROTOCOL_ERROR;
  });
  EXPECT_EQ(::poll(&other, 1, 0), 0);
  for (const int fd : {listener, stalled.fd, other.fd}) ::close(fd);
}

}  // namespace
}  // namespace atrest::client
