#include "harness/drivers/client/tls_tunnel.h"

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <string>
#include <thread>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "reference/base/assign.h"

namespace atrest::client {
namespace {

constexpr size_t kGreetingBytesMax = size_t{1} << 20;
constexpr size_t kRelayBytes = size_t{64} << 10;
constexpr int kStopCheckMs = 50;
constexpr int kOwnDescriptorsMax = 1 << 16;

class TunnelSocket {
 public:
  TunnelSocket() = default;
  ~TunnelSocket() { Reset(-1); }
  TunnelSocket(const TunnelSocket&) = delete;
  TunnelSocket& operator=(const TunnelSocket&) = delete;

  void Reset(int fd) {
    if (fd_ >= 0) ::close(fd_);
    fd_ = fd;
    const int on = 1;
    if (fd_ >= 0) ::setsockopt(fd_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
  }
  int fd() const { return fd_; }

 private:
  int fd_ = -1;
};

sockaddr* AsGeneric(sockaddr_in& address) { return reinterpret_cast<sockaddr*>(&address); }

// Whether a socket of this process has the local address PEER.
bool IsOwnSocket(const sockaddr_in& peer) {
  for (int fd = 0; fd < kOwnDescriptorsMax; ++fd) {
    sockaddr_in local = {};
    socklen_t size = sizeof(local);
    if (::getsockname(fd, AsGeneric(local), &size) == 0 && local.sin_family == AF_INET &&
        local.sin_port == peer.sin_port && local.sin_addr.s_addr == peer.sin_addr.s_addr)
      return true;
  }
  return false;
}

// Describes the first of OpenSSL's errors. Without one, the connection has merely broken.
Status TlsFailure(const std::string& what) {
  const auto error = ERR_get_error();
  ERR_clear_error();
  if (error == 0 || ERR_GET_REASON(error) == SSL_R_UNEXPECTED_EOF_WHILE_READING)
    return Status(Code::kIo, what + ": the connection was closed or timed out");
  const char* const reason = ERR_SYSTEM_ERROR(error) ? std::strerror(ERR_GET_REASON(error))
                                                     : ERR_reason_error_string(error);
  return Status(Code::kInvalid, what + ": " + (reason == nullptr ? "unknown error" : reason));
}

class OpenSslTunnel : public TlsTunnel {
 public:
  OpenSslTunnel() = default;
  ~OpenSslTunnel() override {
    is_stopping_ = true;
    if (thread_.joinable()) thread_.join();
  }
  OpenSslTunnel(const OpenSslTunnel&) = delete;
  OpenSslTunnel& operator=(const OpenSslTunnel&) = delete;

  uint16_t port() const override { return port_; }

  Status Start(const ServerUrl& url, const ServerAddress& address, Duration wait_max) {
    // OpenSSL writes without MSG_NOSIGNAL. libnats ignores the signal for the same reason.
    (void)std::signal(SIGPIPE, SIG_IGN);
    ATREST_TRY(LoadCertificates(address));
    ATREST_TRY(Dial(url, wait_max));
    ATREST_TRY(ShakeHands(url.host()));
    ATREST_TRY(ReadGreeting());
    ATREST_TRY(Listen());
    thread_ = std::thread([this] {
      if (Accept()) Relay();
      client_.Reset(-1);
    });
    return Status();
  }

 private:
  Status LoadCertificates(const ServerAddress& address) {
    SSL_CTX* const context = context_.get();
    if (context == nullptr) return TlsFailure("TLS is not available");
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    const int trusts = address.trusted.empty()
                           ? SSL_CTX_set_default_verify_paths(context)
                           : SSL_CTX_load_verify_file(context, address.trusted.c_str());
    if (trusts != 1) return TlsFailure(address.trusted);
    if (address.certificate.empty()) return Status();
    if (SSL_CTX_use_certificate_chain_file(context, address.certificate.c_str()) != 1)
      return TlsFailure(address.certificate);
    if (SSL_CTX_use_PrivateKey_file(context, address.private_key.c_str(), SSL_FILETYPE_PEM) != 1)
      return TlsFailure(address.private_key);
    return Status();
  }

  Status Dial(const ServerUrl& url, Duration wait_max) {
    addrinfo hints = {};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    const int error = ::getaddrinfo(url.host().c_str(), url.port().c_str(), &hints, &found);
    if (error != 0) return Status(Code::kIo, ::gai_strerror(error));
    const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owned(found, ::freeaddrinfo);
    const timeval limit = {wait_max.count() / 1000, wait_max.count() % 1000 * 1000};
    for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
      server_.Reset(::socket(one->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
      for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO})
        ::setsockopt(server_.fd(), SOL_SOCKET, option, &limit, sizeof(limit));
      if (::connect(server_.fd(), one->ai_addr, one->ai_addrlen) == 0) return Status();
    }
    return Status(Code::kIo, std::strerror(errno));
  }

  Status ShakeHands(std::string host) {
    session_.reset(SSL_new(context_.get()));
    SSL* const session = session_.get();
    if (session == nullptr || SSL_set_fd(session, server_.fd()) != 1)
      return TlsFailure("TLS failed");
    if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(session), host.c_str()) != 1) {
      if (SSL_set1_host(session, host.c_str()) != 1) return TlsFailure("TLS failed");
      SSL_ctrl(session, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host.data());
    }
    ERR_clear_error();
    if (SSL_connect(session) == 1) return Status();
    const auto verified = SSL_get_verify_result(session);
    if (verified == X509_V_OK) return TlsFailure("TLS failed");
    return Status(Code::kInvalid,
                  std::string("TLS failed: ") + X509_verify_cert_error_string(verified));
  }

  // The INFO is passed on without its demand for TLS, which the tunnel has already met.
  Status ReadGreeting() {
    const std::string verb = "INFO ";
    std::string line;
    while (!line.ends_with('\n') && line.size() < kGreetingBytesMax) {
      char byte = 0;
      if (SSL_read(session_.get(), &byte, 1) != 1) return TlsFailure("TLS failed");
      line += byte;
    }
    auto info = ParseJsonMessage(line.starts_with(verb) ? line.substr(verb.size()) : "");
    if (!info.ok() || !info.value().is_object())
      return Status(Code::kInvalid, "the server is not a NATS server");
    info.value().erase("tls_required");
    to_client_ = verb + JsonText(info.value()) + "\r\n";
    return Status();
  }

  Status Listen() {
    listener_.Reset(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    sockaddr_in local = {};
    local.sin_family = AF_INET;
    local.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof(local);
    if (::bind(listener_.fd(), AsGeneric(local), size) != 0 ||
        ::listen(listener_.fd(), SOMAXCONN) != 0 ||
        ::getsockname(listener_.fd(), AsGeneric(local), &size) != 0)
      return Status(Code::kIo, std::string("cannot open a loopback port: ") + std::strerror(errno));
    port_ = ntohs(local.sin_port);
    return Status();
  }

  bool Accept() {
    while (!is_stopping_) {
      pollfd waiting = {listener_.fd(), POLLIN, 0};
      ::poll(&waiting, 1, kStopCheckMs);
      sockaddr_in peer = {};
      socklen_t size = sizeof(peer);
      client_.Reset(::accept4(waiting.fd, AsGeneric(peer), &size, SOCK_CLOEXEC | SOCK_NONBLOCK));
      if (client_.fd() < 0 || !IsOwnSocket(peer)) continue;
      listener_.Reset(-1);
      return true;
    }
    return false;
  }

  // Each direction reads only when its buffer is empty, so the memory is bounded.
  void Relay() {
    ::fcntl(server_.fd(), F_SETFL, O_NONBLOCK);
    for (bool is_open = true; is_open;) {
      has_moved_ = false;
      waits_ = {{{server_.fd(), 0, 0}, {client_.fd(), 0, 0}}};
      const bool is_last = is_stopping_;
      is_open = PassToClient() && PassToServer() && (has_moved_ || !is_last);
      if (is_open && !has_moved_) ::poll(waits_.data(), waits_.size(), kStopCheckMs);
    }
  }

  bool PassToClient() {
    if (to_client_.empty()) {
      const int count = SSL_read(session_.get(), chunk_.data(), static_cast<int>(chunk_.size()));
      if (!NoteTls(count)) return false;
      if (count <= 0) return true;
      to_client_.assign(chunk_.data(), static_cast<size_t>(count));
    }
    const ssize_t sent = ::send(client_.fd(), to_client_.data(), to_client_.size(), MSG_NOSIGNAL);
    if (sent > 0) to_client_.erase(0, static_cast<size_t>(sent));
    return NotePlain(sent, POLLOUT);
  }

  bool PassToServer() {
    if (to_server_.empty()) {
      const ssize_t count = ::recv(client_.fd(), chunk_.data(), chunk_.size(), 0);
      if (count <= 0) return NotePlain(count, POLLIN);
      to_server_.assign(chunk_.data(), static_cast<size_t>(count));
    }
    const int sent =
        SSL_write(session_.get(), to_server_.data(), static_cast<int>(to_server_.size()));
    if (sent > 0) to_server_.erase(0, static_cast<size_t>(sent));
    return NoteTls(sent);
  }

  // These two record the result of a read or a write, and return false if the socket has ended.
  bool NoteTls(int count) {
    has_moved_ = has_moved_ || count > 0;
    const int error = SSL_get_error(session_.get(), count);
    if (error == SSL_ERROR_WANT_READ) waits_[0].events |= POLLIN;
    if (error == SSL_ERROR_WANT_WRITE) waits_[0].events |= POLLOUT;
    return count > 0 || error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE;
  }
  bool NotePlain(ssize_t count, int16_t event) {
    has_moved_ = has_moved_ || count > 0;
    waits_[1].events = static_cast<int16_t>(waits_[1].events | event);
    return count > 0 || (count < 0 && (errno == EAGAIN || errno == EINTR));
  }

  std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context_{SSL_CTX_new(TLS_client_method()),
                                                             SSL_CTX_free};
  std::unique_ptr<SSL, decltype(&SSL_free)> session_{nullptr, SSL_free};
  TunnelSocket server_;
  TunnelSocket listener_;
  TunnelSocket client_;
  uint16_t port_ = 0;
  std::string to_client_;
  std::string to_server_;
  std::array<char, kRelayBytes> chunk_ = {};
  std::array<pollfd, 2> waits_ = {};
  bool has_moved_ = false;
  std::atomic<bool> is_stopping_ = false;
  std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<TlsTunnel>> TlsTunnel::Open(const ServerUrl& url,
                                                   const ServerAddress& address,
                                                   Duration wait_max) {
  auto tunnel = std::make_unique<OpenSslTunnel>();
  ATREST_TRY(tunnel->Start(url, address, wait_max));
  return std::unique_ptr<TlsTunnel>(std::move(tunnel));
}

}  // namespace atrest::client
