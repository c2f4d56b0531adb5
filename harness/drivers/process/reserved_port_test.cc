// A reserved port is given to nobody else, and a server can still listen on it.
#include "harness/drivers/process/reserved_port.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <set>
#include <utility>
#include <vector>

namespace atrest::driver {
namespace {

TEST(ReservedPortTest, ChoosesOutsideTheEphemeralRange) {
  EXPECT_EQ(PortsOutside("32768\t60999"), (PortRange{61'000, 65'535}));
  EXPECT_EQ(PortsOutside("49152 65535"), (PortRange{10'000, 49'151}));
  EXPECT_EQ(PortsOutside("1024 5000"), (PortRange{10'000, 65'535}));
}

TEST(ReservedPortTest, ChoosesSomePortsIfTheRangeIsEverythingOrUnknown) {
  EXPECT_EQ(PortsOutside("1024 65535"), (PortRange{10'000, 65'535}));
  EXPECT_EQ(PortsOutside(""), (PortRange{61'000, 65'535}));
  EXPECT_EQ(PortsOutside("9 70000"), (PortRange{61'000, 65'535}));
}

// Without reservations, 300 random choices among 4,536 ports would almost surely collide.
TEST(ReservedPortTest, NoPortIsReservedTwice) {
  constexpr size_t kCount = 300;
  std::vector<ReservedPort> ports;
  std::set<uint16_t> numbers;
  for (size_t i = 0; i < kCount; ++i) {
    auto port = ReservedPort::Reserve();
    ASSERT_TRUE(port.ok()) << port.status().message();
    numbers.insert(port.value().number());
    ports.push_back(std::move(port).value());
  }
  EXPECT_EQ(numbers.size(), kCount);
}

TEST(ReservedPortTest, AnotherProcessCannotReserveIt) {
  const auto port = ReservedPort::Reserve();
  ASSERT_TRUE(port.ok()) << port.status().message();
  const pid_t child = ::fork();
  if (child == 0) std::_Exit(ReservedPort::TryReserve(port.value().number()) ? 1 : 0);
  int status = -1;
  ASSERT_EQ(::waitpid(child, &status, 0), child);
  EXPECT_EQ(status, 0);
}

TEST(ReservedPortTest, AServerCanListenOnItAndThenItIsNotFree) {
  auto port = ReservedPort::Reserve();
  ASSERT_TRUE(port.ok()) << port.status().message();
  const uint16_t number = port.value().number();
  const descriptor::Fd server(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;
  ASSERT_EQ(::setsockopt(server.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on), 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(number);
  ASSERT_EQ(::bind(server.get(), reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  ASSERT_EQ(::listen(server.get(), 1), 0);
  port.value() = ReservedPort();
  EXPECT_FALSE(ReservedPort::TryReserve(number));
}

}  // namespace
}  // namespace atrest::driver
