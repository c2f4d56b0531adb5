#include "harness/drivers/client/control_channel.h"

#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "reference/env/socket_path.h"

namespace atrest::driver {
namespace {

constexpr timeval kAnswerMax{10, 0};  // of each call, a connect included
constexpr size_t kLineMax = 4096;

}  // namespace

Result<std::unique_ptr<ControlChannel>> ControlChannel::Open(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const auto usable = env::SocketPath::Of(path);
  if (!usable.ok()) return usable.status().WithPrefix("control channel: ");
  std::memcpy(address.sun_path, usable.value().path().data(), usable.value().path().size());
  const int fd = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return Status(Code::kIo, "no socket for the control channel");
  ::setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &kAnswerMax, sizeof kAnswerMax);
  ::setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &kAnswerMax, sizeof kAnswerMax);
  if (::connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    ::close(fd);
    return Status(Code::kIo, "control channel " + path + ": " + std::strerror(errno));
  }
  return std::unique_ptr<ControlChannel>(new ControlChannel(fd));
}

ControlChannel::~ControlChannel() { ::close(fd_); }

Status ControlChannel::Ask(const std::string& line) {
  const std::string request = line + "\n";
  if (::send(fd_, request.data(), request.size(), MSG_NOSIGNAL) !=
      static_cast<ssize_t>(request.size())) {
    return Status(Code::kIo, "the control channel is closed");
  }
  std::string answer;
  while (answer.empty() || answer.back() != '\n') {
    char byte = 0;
    const ssize_t n = ::recv(fd_, &byte, 1, 0);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0 && errno == EAGAIN)
      return Status(Code::kIo, "no answer to \"" + line + "\" on the control channel");
    if (n != 1 || answer.size() > kLineMax)
      return Status(Code::kIo, "the control channel is closed");
    answer += byte;
  }
  if (answer.starts_with("ok")) return Status();
  return Status(Code::kIo, "control channel: " + answer.substr(0, answer.size() - 1));
}

}  // namespace atrest::driver
