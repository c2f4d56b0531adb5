#include "harness/conformance/tasks/bench/load/event_loop.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <ctime>
#include <utility>

#include "harness/drivers/client/access.h"
#include "reference/base/assign.h"
#include "reference/base/check.h"

namespace atrest::load {
namespace {

constexpr size_t kReadBytes = 256 * 1024;
// So that one busy connection does not keep the others waiting.
constexpr int kReadsARound = 4;
constexpr size_t kKeptShare = 4;
constexpr int kEventsARound = 256;

Status SystemError(const std::string& what) {
  return Status(Code::kIo, what + ": " + std::strerror(errno));
}

// To a port that nobody listens on, if it is one of those that the system gives to connections, it
// may connect SOCKET itself; that would keep a server from the port.
bool IsToItself(int socket) {
  sockaddr_in ours{};
  sockaddr_in theirs{};
  socklen_t size = sizeof ours;
  return ::getsockname(socket, reinterpret_cast<sockaddr*>(&ours), &size) == 0 &&
         ::getpeername(socket, reinterpret_cast<sockaddr*>(&theirs), &size) == 0 &&
         ours.sin_port == theirs.sin_port && ours.sin_addr.s_addr == theirs.sin_addr.s_addr;
}

template <typename Clock>
int64_t NowOf() {
  return std::chrono::nanoseconds(Clock::now().time_since_epoch()).count();
}

}  // namespace

int64_t MonotonicNs() { return NowOf<std::chrono::steady_clock>(); }

int64_t CalendarNs() { return NowOf<std::chrono::system_clock>(); }

void SleepNs(int64_t duration_ns) {
  const timespec wanted{duration_ns / 1'000'000'000, duration_ns % 1'000'000'000};
  ::nanosleep(&wanted, nullptr);
}

EventLoop::EventLoop() : epoll_(::epoll_create1(EPOLL_CLOEXEC)), read_buffer_(kReadBytes) {
  ATREST_CHECK(epoll_ >= 0);
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

EventLoop::~EventLoop() { ::close(epoll_); }

Status EventLoop::Round(int timeout_ms) {
  Flush();
  std::array<epoll_event, kEventsARound> events;
  const int count = ::epoll_wait(epoll_, events.data(), kEventsARound, timeout_ms);
  if (count < 0 && errno != EINTR) return SystemError("epoll_wait");
  for (int i = 0; i < count; ++i) {
    const epoll_event& event = events[static_cast<size_t>(i)];
    static_cast<Connection*>(event.data.ptr)->OnEvents(event.events);
  }
  Flush();
  return Status();
}

void EventLoop::Flush() {
  // Writing may break a connection, whose handler may have something to say on another one.
  while (!dirty_.empty()) {
    for (Connection* connection : std::exchange(dirty_, {})) {
      connection->dirty_ = false;
      connection->Write();
    }
  }
}

Status Connection::Open(const client::Endpoint& server) {
  ATREST_CHECK(!open());
  link_.access = server.access;
  if (link_.access && !link_.access->is_empty()) {
    ATREST_ASSIGN(const auto nats, driver::RawNats::Open(server));
    link_ = nats->Release();
    socket_ = link_.transport->fd();
  } else {
    ATREST_TRY(BeginToConnect(server.host, server.port));
  }
  epoll_event event{};
  event.events = EPOLLIN | EPOLLOUT;
  event.data.ptr = this;
  ATREST_CHECK(::epoll_ctl(loop_.epoll_, EPOLL_CTL_ADD, socket_, &event) == 0);
  watches_writing_ = true;
  return Status();
}

std::string Connection::WithLogin(std::string connect) const {
  return client::WithLogin(std::move(connect), link_.login);
}

void Connection::CheckServerError(std::string_view error) const {
  if (link_.access) (void)link_.access->CheckServerError(error);
}

Status Connection::BeginToConnect(const std::string& host, uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  if (::inet_pton(AF_INET, host.c_str(), &address.sin_addr) != 1) {
    return Status(Code::kInvalid, host + " is no IPv4 address");
  }
  socket_ = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (socket_ < 0) return SystemError("socket");
  link_.transport = std::make_unique<client::Transport>(socket_);
  const int on = 1;
  ::setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  const auto* to = reinterpret_cast<const sockaddr*>(&address);
  if (::connect(socket_, to, sizeof address) != 0 && errno != EINPROGRESS) {
    const Status failed = SystemError("connect");
    Close();
    return failed;
  }
  return Status();
}

Bytes& Connection::Output() {
  if (!dirty_ && open()) {
    dirty_ = true;
    loop_.dirty_.push_back(this);
  }
  return output_;
}

void Connection::Close() {
  if (dirty_) std::erase(loop_.dirty_, this);
  link_ = {};
  socket_ = -1;
  is_greeted_ = connected_ = watches_writing_ = dirty_ = false;
  output_.clear();
  written_ = 0;
}

void Connection::OnEvents(uint32_t events) {
  if (!open()) return;
  if (!link_.greeting.empty()) {
    is_greeted_ = connected_ = true;
    handler_.OnBytes(AsBytes(std::exchange(link_.greeting, {})));
    if (!open()) return;
  }
  if (!connected_ && (events & (EPOLLOUT | EPOLLERR)) != 0) {
    int error = 0;
    socklen_t size = sizeof error;
    ::getsockopt(socket_, SOL_SOCKET, SO_ERROR, &error, &size);
    if (error != 0) return Break(std::strerror(error));
    if (IsToItself(socket_)) {
      const linger none{1, 0};  // the port is free at once
      ::setsockopt(socket_, SOL_SOCKET, SO_LINGER, &none, sizeof none);
      return Break(std::strerror(ECONNREFUSED));
    }
    connected_ = true;
  }
  if ((events & (EPOLLIN | EPOLLHUP | EPOLLERR)) != 0) Read();
  if (open() && (events & EPOLLOUT) != 0) Write();
}

void Connection::Read() {
  // epoll does not report what TLS has already taken from the socket.
  for (int i = 0; open() && (i < kReadsARound || link_.transport->HasBufferedInput()); ++i) {
    const ssize_t got = link_.transport->Read(loop_.read_buffer_.data(), loop_.read_buffer_.size());
    if (got == 0) return Break("closed by the server");
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) return;
    if (got < 0) return Break(std::strerror(errno));
    const auto size = static_cast<size_t>(got);
    const ByteView bytes(loop_.read_buffer_.data(), size);
    if (!std::exchange(is_greeted_, true) && link_.access) {
      const Status agreed = link_.access->NeedsTls(AsText(bytes)).status();
      if (!agreed.ok()) return Break(agreed.message());
    }
    const bool has_more = size == loop_.read_buffer_.size() || link_.transport->HasBufferedInput();
    handler_.OnBytes(bytes);
    if (!has_more) return;
  }
}

void Connection::Write() {
  if (!open() || !connected_) return;
  while (unwritten() > 0) {
    const ssize_t put = link_.transport->Write(output_.data() + written_, unwritten());
    if (put < 0 && errno == EINTR) continue;
    if (put < 0 && errno == EAGAIN) break;
    if (put < 0) return Break(std::strerror(errno));
    written_ += static_cast<size_t>(put);
  }
  // A publisher may never get all of it out.
  if (unwritten() <= written_ / kKeptShare) {
    output_.erase(output_.begin(), output_.begin() + static_cast<ptrdiff_t>(written_));
    written_ = 0;
  }
  Watch(unwritten() > 0);
}

void Connection::Watch(bool for_writing) {
  if (watches_writing_ == for_writing) return;
  watches_writing_ = for_writing;
  epoll_event event{};
  event.events = for_writing ? EPOLLIN | EPOLLOUT : EPOLLIN;
  event.data.ptr = this;
  ATREST_CHECK(::epoll_ctl(loop_.epoll_, EPOLL_CTL_MOD, socket_, &event) == 0);
}

void Connection::Break(const std::string& why) {
  if (link_.access) (void)link_.access->CheckTls(*link_.transport);
  Close();
  handler_.OnClosed(why);
}

}  // namespace atrest::load
