#include "harness/embedded/reserved_port.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace atrest::embedded {

ReservedPort::~ReservedPort() {
  if (socket_ >= 0) ::close(socket_);
}

Result<uint16_t> ReservedPort::Get() {
  if (port_ != 0) return port_;
  if (socket_ < 0) socket_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  auto* const generic = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  const int on = 1;
  // The option comes after bind, so that the port is not one that another socket shares.
  if (socket_ < 0 || ::bind(socket_, generic, size) != 0 ||
      ::setsockopt(socket_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
      ::getsockname(socket_, generic, &size) != 0) {
    return Status(Code::kIo, "cannot reserve a port: " + std::generic_category().message(errno));
  }
  port_ = ntohs(address.sin_port);
  return port_;
}

}  // namespace atrest::embedded
