#include "reference/broker/tcp_host.h"

#include <algorithm>
#include <array>
#include <boost/asio/connect.hpp>
#include <boost/asio/post.hpp>
#include <chrono>
#include <deque>
#include <utility>

#include "reference/base/check.h"
#include "reference/base/host_port.h"
#include "reference/broker/listener.h"

namespace atrest::broker {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using Error = boost::system::error_code;

constexpr int64_t kWaitNsMax = 3'600'000'000'000;
constexpr size_t kBuffersPerWrite = 16;
constexpr size_t kShareWhileBusy = 8;

// IPv4 in its own form, also where it came through a socket of IPv6.
std::string AddressText(const asio::ip::address& address) {
  if (address.is_v6() && address.to_v6().is_v4_mapped()) {
    return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6()).to_string();
  }
  return address.to_string();
}

// The addresses of HOST, IPv4 first as Go prefers it. Empty if the name cannot be resolved.
std::vector<tcp::endpoint> EndpointsOf(asio::io_context& io, const std::string& host,
                                       uint16_t port) {
  Error error;
  const auto address = asio::ip::make_address(host, error);
  if (!error) return {{address, port}};
  std::vector<tcp::endpoint> endpoints;
  for (const auto& entry : tcp::resolver(io).resolve(host, std::to_string(port), error))
    endpoints.push_back(entry.endpoint());
  const auto is_v4 = [](const tcp::endpoint& endpoint) { return endpoint.protocol() == tcp::v4(); };
  std::stable_partition(endpoints.begin(), endpoints.end(), is_v4);
  return endpoints;
}

}  // namespace

struct TcpHost::Connection {
  explicit Connection(ConnectionId given, tcp::socket opened)
      : id(given), socket(std::move(opened)) {}

  ConnectionId id;
  tcp::socket socket;
  std::deque<Bytes> queue;
  size_t offset = 0;     // what is written of the first in the queue
  bool waiting = false;  // for the socket to take more
  bool closing = false;
  bool dead = false;
  std::optional<asio::steady_timer> timer;  // of dialing or closing
};

TcpHost::TcpHost(TcpEvents& events, const TcpLimits& limits)
    : events_(events),
      limits_(limits),
      work_(asio::make_work_guard(io_)),
      accept_timer_(io_),
      incoming_(io_),
      buffer_(limits.read_bytes_max) {}

TcpHost::~TcpHost() = default;

TcpHost::ConnectionPtr TcpHost::Find(ConnectionId id) const {
  const auto found = connections_.find(id);
  return found == connections_.end() ? nullptr : found->second;
}

Result<uint16_t> TcpHost::Listen(const std::string& host, int64_t port) {
  ATREST_CHECK(!acceptor_);
  auto opened = OpenListener(io_, host, port);
  if (!opened.ok()) return opened.status();
  acceptor_.emplace(std::move(opened).value());
  Error error;
  const uint16_t actual = acceptor_->local_endpoint(error).port();
  listen_name_ = JoinHostPort(host, actual);
  Accept();
  return actual;
}

Result<uint16_t> TcpHost::ListenForRoutes(const std::string& host, int64_t port) {
  ATREST_CHECK(!route_acceptor_);
  auto opened = OpenListener(io_, host, port);
  if (!opened.ok()) return opened.status();
  route_acceptor_.emplace(std::move(opened).value());
  Error error;
  const uint16_t actual = route_acceptor_->local_endpoint(error).port();
  AcceptRoute();
  return actual;
}

// Servers are few: one that cannot be accepted dials again.
void TcpHost::AcceptRoute() {
  route_acceptor_->async_accept([this](const Error& error, tcp::socket socket) {
    if (error == asio::error::operation_aborted || !route_acceptor_) return;
    if (!error) {
      const auto connection = std::make_shared<Connection>(next_id_++, std::move(socket));
      connections_[connection->id] = connection;
      Prepare(*connection);
      events_.OnRouteAccepted(connection->id);
      WaitRead(connection);
    }
    AcceptRoute();
  });
}

std::string TcpHost::PeerAddress(ConnectionId id) const {
  const auto found = connections_.find(id);
  if (found == connections_.end()) return "";
  Error error;
  const tcp::endpoint peer = found->second->socket.remote_endpoint(error);
  return error ? "" : AddressText(peer.address());
}

void TcpHost::StopListening() {
  Error ignored;
  if (route_acceptor_) route_acceptor_->close(ignored);
  route_acceptor_.reset();
  if (!acceptor_) return;
  acceptor_->close(ignored);
  acceptor_.reset();
  accept_timer_.cancel();
  accept_later_ = false;
}

void TcpHost::Accept() {
  if (!acceptor_) return;
  Error ignored;
  if (incoming_.is_open()) incoming_.close(ignored);
  acceptor_->async_accept(incoming_, incoming_endpoint_, [this](const Error& error) {
    if (error == asio::error::operation_aborted) return;
    OnAccept(error);
  });
}

void TcpHost::OnAccept(const Error& error) {
  if (!acceptor_) return;
  if (error) {
    // Out of file descriptors, say: trying at once would find the same, and nothing else would run.
    const int64_t doubled = std::max(accept_retry_ns_ * 2, limits_.accept_retry_ns);
    accept_retry_ns_ = std::min(doubled, limits_.accept_retry_ns_max);
    accept_timer_.expires_after(std::chrono::nanoseconds(accept_retry_ns_));
    accept_timer_.async_wait([this](const Error& stopped) {
      if (!stopped) Accept();
    });
    events_.OnAcceptFailed("accept tcp " + listen_name_ + ": accept4: " + GoErrorText(error),
                           accept_retry_ns_);
    return;
  }
  accept_retry_ns_ = 0;
  const auto connection = std::make_shared<Connection>(next_id_++, std::move(incoming_));
  incoming_ = tcp::socket(io_);
  connections_[connection->id] = connection;
  Prepare(*connection);
  events_.OnAccepted(connection->id, AddressText(incoming_endpoint_.address()),
                     incoming_endpoint_.port());
  WaitRead(connection);
  accept_later_ = ++accepts_ >= limits_.accepts_max;
  if (!accept_later_) Accept();
}

void TcpHost::Prepare(Connection& connection) {
  Error ignored;
  connection.socket.non_blocking(true, ignored);
  connection.socket.set_option(tcp::no_delay(true), ignored);
  connection.socket.set_option(asio::socket_base::keep_alive(true), ignored);
}

ConnectionId TcpHost::Dial(const std::string& host, uint16_t port) {
  const auto connection = std::make_shared<Connection>(next_id_++, tcp::socket(io_));
  connections_[connection->id] = connection;
  const std::vector<tcp::endpoint> endpoints = EndpointsOf(io_, host, port);
  StartTimer(connection, limits_.dial_timeout_ns);
  if (endpoints.empty()) {
    asio::post(io_, [this, connection, host] {
      if (!connection->dead) FailDial(connection, "dial tcp: lookup " + host + ": no such host");
    });
  } else {
    Connect(connection, endpoints, JoinHostPort(host, port));
  }
  return connection->id;
}

void TcpHost::Connect(const ConnectionPtr& connection, const std::vector<tcp::endpoint>& endpoints,
                      const std::string& name) {
  asio::async_connect(connection->socket, endpoints,
                      [this, connection, name](const Error& error, const tcp::endpoint&) {
                        OnConnect(connection, error, name);
                      });
}

void TcpHost::OnConnect(const ConnectionPtr& connection, const Error& error,
                        const std::string& name) {
  if (connection->dead) return;
  if (error) return FailDial(connection, "dial tcp " + name + ": connect: " + GoErrorText(error));
  connection->timer.reset();
  Prepare(*connection);
  events_.OnDialed(connection->id);
  WaitRead(connection);
  TryWrite(connection);
}

void TcpHost::FailDial(const ConnectionPtr& connection, const std::string& text) {
  Forget(connection);
  events_.OnDialFailed(connection->id, text);
}

// Of a dial or of a close, of which only the latter has been opened before.
void TcpHost::StartTimer(const ConnectionPtr& connection, int64_t wait_ns) {
  connection->timer.emplace(io_, std::chrono::nanoseconds(wait_ns));
  connection->timer->async_wait([this, connection](const Error& stopped) {
    if (stopped || connection->dead) return;
    if (connection->closing) return CloseLater(connection);
    FailDial(connection, "dial tcp: i/o timeout");
  });
}

void TcpHost::WaitRead(const ConnectionPtr& connection) {
  if (connection->dead || connection->closing) return;
  connection->socket.async_wait(tcp::socket::wait_read,
                                [this, connection](const Error&) { Read(connection); });
}

// An error of the wait shows in the read as well.
void TcpHost::Read(const ConnectionPtr& connection) {
  to_read_.push_back(connection);
  for (bool is_first = true; !connection->dead && !connection->closing; is_first = false) {
    Error error;
    const size_t size = connection->socket.read_some(asio::buffer(buffer_), error);
    // An end behind bytes is met again in the next Poll, when they have been answered.
    if (is_first && error && error != asio::error::would_block &&
        error != asio::error::interrupted) {
      return CloseLater(connection);
    }
    if (size > 0) events_.OnReceived(connection->id, ByteView(buffer_).first(size));
    if (size < buffer_.size() || burst_left_ < size) return;
    burst_left_ -= size;
  }
}

void TcpHost::Write(ConnectionId id, Bytes bytes) {
  const ConnectionPtr connection = Find(id);
  if (!connection || connection->dead || connection->closing || bytes.empty()) return;
  connection->queue.push_back(std::move(bytes));
  const bool is_dialing = connection->timer.has_value();
  if (!connection->waiting && !is_dialing) TryWrite(connection);
}

void TcpHost::TryWrite(const ConnectionPtr& connection) {
  while (!connection->queue.empty()) {
    std::array<asio::const_buffer, kBuffersPerWrite> buffers;
    size_t count = 0;
    for (const Bytes& bytes : connection->queue) {
      if (count == buffers.size()) break;
      const size_t skipped = count == 0 ? connection->offset : 0;
      buffers[count++] = asio::buffer(bytes.data() + skipped, bytes.size() - skipped);
    }
    Error error;
    const size_t size = connection->socket.write_some(buffers, error);
    if (error == asio::error::would_block) {
      connection->waiting = true;
      connection->socket.async_wait(tcp::socket::wait_write, [this, connection](const Error&) {
        connection->waiting = false;
        if (!connection->dead) TryWrite(connection);
      });
      return;
    }
    if (error && error != asio::error::interrupted) return CloseLater(connection);
    TakeWritten(*connection, size);
  }
  if (connection->closing) CloseLater(connection);
}

void TcpHost::TakeWritten(Connection& connection, size_t size) {
  if (size == 0) return;
  if (!written_.empty() && written_.back().first == connection.id) {
    written_.back().second += size;
  } else {
    written_.emplace_back(connection.id, size);
  }
  while (size > 0) {
    const size_t rest = connection.queue.front().size() - connection.offset;
    const size_t taken = std::min(rest, size);
    size -= taken;
    connection.offset += taken;
    if (taken < rest) return;
    connection.queue.pop_front();
    connection.offset = 0;
  }
}

void TcpHost::CloseSocket(Connection& connection) {
  Error ignored;
  connection.dead = true;
  connection.timer.reset();
  connection.queue.clear();
  if (!connection.socket.is_open()) return;
  connection.socket.shutdown(tcp::socket::shutdown_both, ignored);
  connection.socket.close(ignored);
}

void TcpHost::Forget(const ConnectionPtr& connection) {
  CloseSocket(*connection);
  connections_.erase(connection->id);
}

void TcpHost::CloseLater(const ConnectionPtr& connection) {
  CloseSocket(*connection);
  to_close_.push_back(connection);
}

void TcpHost::CloseWhenWritten(ConnectionId id) {
  const ConnectionPtr connection = Find(id);
  if (!connection || connection->dead || connection->closing) return;
  connection->closing = true;
  if (connection->queue.empty()) return CloseLater(connection);
  StartTimer(connection, limits_.close_timeout_ns);
}

void TcpHost::Abort(ConnectionId id) {
  if (const ConnectionPtr connection = Find(id)) Forget(connection);
}

// Tells what happened to writes and closes since the last time. True if there was something.
bool TcpHost::Announce() {
  const auto written = std::exchange(written_, {});
  for (const auto& [id, size] : written) {
    if (connections_.contains(id)) events_.OnWritten(id, size);
  }
  const auto closed = std::exchange(to_close_, {});
  for (const ConnectionPtr& connection : closed) {
    // Aborted meanwhile, it is not spoken of again.
    if (connections_.erase(connection->id) == 1) events_.OnClosed(connection->id);
  }
  return !closed.empty();
}

void TcpHost::Poll(int64_t max_wait_ns) {
  accepts_ = 0;
  burst_left_ = limits_.burst_bytes_max / (max_wait_ns > 0 ? 1 : kShareWhileBusy);
  if (std::exchange(accept_later_, false)) Accept();
  for (const ConnectionPtr& connection : std::exchange(to_read_, {})) WaitRead(connection);
  const bool closed_some = Announce();
  const int64_t wait_ns = closed_some ? 0 : std::clamp<int64_t>(max_wait_ns, 0, kWaitNsMax);
  size_t handled =
      wait_ns > 0 ? io_.run_one_for(std::chrono::nanoseconds(wait_ns)) : io_.poll_one();
  while (handled > 0 && handled < limits_.handlers_max && io_.poll_one() > 0) ++handled;
  Announce();
}

}  // namespace atrest::broker
