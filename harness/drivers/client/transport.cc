#include "harness/drivers/client/transport.h"

#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstring>
#include <memory>

#include "harness/drivers/client/connection.h"
#include "reference/base/utf8.h"

namespace atrest::client {
namespace {

constexpr size_t kTlsReadAheadBytes = size_t{128} << 10;

// Describes the first of OpenSSL's errors. Without one, the connection has merely broken.
Status TlsFailure(const std::string& what) {
  const auto error = ERR_get_error();
  ERR_clear_error();
  const int code = ERR_GET_REASON(error);
  const bool is_reset = ERR_SYSTEM_ERROR(error) && (code == EPIPE || code == ECONNRESET);
  if (error == 0 || is_reset || code == SSL_R_UNEXPECTED_EOF_WHILE_READING)
    return Status(Code::kIo, what + ": the connection was closed or timed out");
  const char* const reason =
      ERR_SYSTEM_ERROR(error) ? std::strerror(code) : ERR_reason_error_string(error);
  return Status(Code::kInvalid, what + ": " + (reason == nullptr ? "unknown error" : reason));
}

int TlsCallSize(size_t size) { return static_cast<int>(std::min<size_t>(size, INT_MAX)); }

// Both are in lower case. As in Go, a wildcard stands for exactly the whole first label.
bool NameCovers(const std::string& name, std::string host) {
  if (name == host) return true;
  if (host.ends_with('.')) host.pop_back();
  const size_t dot = host.find('.');
  return name == host || (dot > 0 && dot != std::string::npos && name == "*" + host.substr(dot));
}

// OpenSSL's own check also accepts a common name and a partial wildcard, and refuses *.DOMAIN if
// that domain has only one label.
bool NamesHost(const X509* certificate, const std::string& host) {
  const std::unique_ptr<GENERAL_NAMES, void (*)(GENERAL_NAMES*)> names(
      static_cast<GENERAL_NAMES*>(
          X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)),
      GENERAL_NAMES_free);
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    int type = 0;
    const auto* name = static_cast<const ASN1_STRING*>(
        GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), i), &type));
    if (type != GEN_DNS) continue;
    const ByteView text(ASN1_STRING_get0_data(name), static_cast<size_t>(ASN1_STRING_length(name)));
    if (NameCovers(ToLower(AsText(text)), ToLower(host))) return true;
  }
  return false;
}

// The name of the host is the one that the session has asked the server for.
int VerifyHostName(int is_valid, X509_STORE_CTX* store) {
  if (is_valid != 1 || X509_STORE_CTX_get_error_depth(store) != 0) return is_valid;
  const auto* session =
      static_cast<SSL*>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
  const char* const host = SSL_get_servername(session, TLSEXT_NAMETYPE_host_name);
  if (host != nullptr && NamesHost(X509_STORE_CTX_get0_cert(store), host)) return 1;
  X509_STORE_CTX_set_error(store, X509_V_ERR_HOSTNAME_MISMATCH);
  return 0;
}

}  // namespace

Result<TlsContext> LoadTlsContext(const ServerAddress& address) {
  ERR_clear_error();
  TlsContext owned(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  SSL_CTX* const context = owned.get();
  if (context == nullptr) return TlsFailure("TLS is not available");
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  // As in Go, an intermediate authority can be trusted without its root.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_CTX_set_read_ahead(context, 1);
  SSL_CTX_set_default_read_buffer_len(context, kTlsReadAheadBytes);
  // An encrypted key is an error, because workers cannot ask for its passphrase.
  SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return -1; });
  const int trusts = address.trusted.empty()
                         ? SSL_CTX_set_default_verify_paths(context)
                         : SSL_CTX_load_verify_file(context, address.trusted.c_str());
  if (trusts != 1) return TlsFailure(address.trusted);
  if (address.certificate.empty()) return owned;
  if (SSL_CTX_use_certificate_chain_file(context, address.certificate.c_str()) != 1)
    return TlsFailure(address.certificate);
  if (SSL_CTX_use_PrivateKey_file(context, address.private_key.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(context) != 1)
    return TlsFailure(address.private_key);
  return owned;
}

Transport::~Transport() {
  SSL_free(session_);
  ::close(fd_);
}

Status Transport::StartTls(const TlsContext& context, std::string host,
                           std::chrono::milliseconds limit) {
  // OpenSSL writes without MSG_NOSIGNAL. libnats ignores the signal for the same reason.
  (void)std::signal(SIGPIPE, SIG_IGN);
  ::fcntl(fd_, F_SETFL, O_NONBLOCK);
  session_ = SSL_new(context.get());
  if (session_ == nullptr || SSL_set_fd(session_, fd_) != 1) return TlsFailure("TLS failed");
  if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(session_), host.c_str()) != 1) {
    SSL_set_verify(session_, SSL_get_verify_mode(session_), VerifyHostName);
    SSL_ctrl(session_, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host.data());
  }
  const auto until = std::chrono::steady_clock::now() + limit;
  for (;;) {
    ERR_clear_error();
    const int error = SSL_get_error(session_, SSL_connect(session_));
    if (error == SSL_ERROR_NONE) return Status();
    if (error != SSL_ERROR_WANT_READ && error != SSL_ERROR_WANT_WRITE) break;
    if (!Await(error == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT, until))
      return Status(Code::kTimeout, "the server did not finish the TLS handshake in time");
  }
  tls_failure_ = TlsFailure("TLS failed");
  if (DistrustsServer()) {
    const std::string reason = X509_verify_cert_error_string(SSL_get_verify_result(session_));
    tls_failure_ = Status(Code::kInvalid, "TLS failed: " + reason);
  }
  return tls_failure_;
}

ssize_t Transport::Read(void* buffer, size_t size) {
  if (session_ == nullptr) return ::recv(fd_, buffer, size, MSG_DONTWAIT);
  ERR_clear_error();
  return AsSocketResult(SSL_read(session_, buffer, TlsCallSize(size)));
}

ssize_t Transport::Write(const void* bytes, size_t size) {
  if (session_ == nullptr) return ::send(fd_, bytes, size, MSG_NOSIGNAL | MSG_DONTWAIT);
  ERR_clear_error();
  const ssize_t count = AsSocketResult(SSL_write(session_, bytes, TlsCallSize(size)));
  if (count != 0) return count;
  // The server may have sent an alert before it closed the connection.
  char byte = 0;
  (void)AsSocketResult(SSL_peek(session_, &byte, 1));
  errno = EPIPE;
  return -1;
}

ssize_t Transport::AsSocketResult(int count) {
  if (count > 0) return count;
  const int error = SSL_get_error(session_, count);
  if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) {
    errno = EAGAIN;
    return -1;
  }
  // Calls on a broken session add errors of their own, so only the server's alerts count.
  const int reason = ERR_GET_REASON(ERR_peek_error());
  const bool is_alert = reason > SSL_AD_REASON_OFFSET && reason <= SSL_AD_REASON_OFFSET + UINT8_MAX;
  if (!is_alert) ERR_clear_error();
  if (is_alert || tls_failure_.ok()) tls_failure_ = TlsFailure("TLS failed");
  return 0;
}

bool Transport::Await(int events, std::chrono::steady_clock::time_point until) const {
  for (;;) {
    const auto left = std::chrono::ceil<Duration>(until - std::chrono::steady_clock::now()).count();
    pollfd waiting{fd_, static_cast<int16_t>(events), 0};
    const int ready = ::poll(&waiting, 1, static_cast<int>(std::clamp<int64_t>(left, 0, INT_MAX)));
    if (ready >= 0 || errno != EINTR) return ready > 0;
  }
}

bool Transport::HasBufferedInput() const {
  return session_ != nullptr && SSL_has_pending(session_) == 1;
}

bool Transport::DistrustsServer() const {
  return session_ != nullptr && SSL_get_verify_result(session_) != X509_V_OK;
}

}  // namespace atrest::client
