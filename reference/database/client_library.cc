#include "reference/database/client_library.h"

#include <dlfcn.h>
#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <climits>

namespace atrest::database {

ClientLibrary::ClientLibrary(const char* file, const char* package)
    : file_(file), package_(package), handle_(dlopen(file, RTLD_NOW | RTLD_LOCAL)) {
  if (handle_ == nullptr) Fail();
}

void* ClientLibrary::Symbol(const char* name) {
  if (!status_.ok()) return nullptr;
  void* symbol = dlsym(handle_, name);
  if (symbol == nullptr) Fail();
  return symbol;
}

void ClientLibrary::Fail() {
  const char* why = dlerror();
  status_ = Status(Code::kUnsupported, "cannot load " + file_ + "; install the package " +
                                           package_ + " (" + (why != nullptr ? why : "") + ")");
}

bool WaitFor(int descriptor, short events, int64_t timeout_ms) {
  // A signal restarts the wait, so their number is limited too.
  constexpr int kInterruptionsMax = 1000;
  pollfd watched{.fd = descriptor, .events = events, .revents = 0};
  for (int i = 0; i < kInterruptionsMax; ++i) {
    const int ready = poll(&watched, 1, static_cast<int>(std::min<int64_t>(timeout_ms, INT_MAX)));
    if (ready >= 0 || errno != EINTR) return ready > 0;
  }
  return false;
}

std::string DialError(const DataSource& source, const std::string& socket, const std::string& why) {
  const std::string address =
      source.host.starts_with('/') ? "unix " + socket : "tcp " + source.host + ":" + source.port;
  return "dial " + address + ": connect: " + why;
}

}  // namespace atrest::database
