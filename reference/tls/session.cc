#include "reference/tls/session.h"

#include <openssl/err.h>

#include <algorithm>
#include <utility>

#include "reference/tls/context.h"

namespace atrest::tls {
namespace {

constexpr uint8_t kAlertRecord = 0x15;
constexpr size_t kRecordBytes = 16 << 10;
constexpr size_t kRecordOverheadMax = 96;

Status FirstOpensslError() {
  const unsigned long error = ERR_peek_error();
  const int reason = ERR_GET_LIB(error) == ERR_LIB_SSL ? ERR_GET_REASON(error) : 0;
  if (reason == SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE)
    return {Code::kInvalid, "tls: client didn't provide a certificate"};
  const char* const known = ERR_reason_error_string(error);
  const std::string text = known != nullptr ? known : "unknown error";
  // The text for a peer's alert has the form "tlsv1 alert unknown ca".
  constexpr std::string_view kAlert = " alert ";
  const size_t alert = text.find(kAlert);
  if (alert == std::string::npos) return {Code::kUnsupported, "tls: " + text};
  return {Code::kIo, "remote error: tls: " + text.substr(alert + kAlert.size())};
}

// Go's client withholds its certificate if the server names other authorities.
bool IsRequested(const Certificates& chain, const STACK_OF(X509_NAME) * authorities) {
  for (int i = 0; i < sk_X509_NAME_num(authorities); ++i) {
    for (const Owned<X509>& it : chain) {
      if (IsSameName(X509_get_issuer_name(it.get()), sk_X509_NAME_value(authorities, i)))
        return true;
    }
  }
  return sk_X509_NAME_num(authorities) <= 0;
}

class OpensslSession final : public Session {
 public:
  OpensslSession(std::shared_ptr<ContextState> context, Purpose peer_purpose, std::string host)
      : context_(std::move(context)),
        peer_purpose_(peer_purpose),
        host_(std::move(host)),
        ssl_(SSL_new(context_->engine.get())),
        received_(BIO_new(BIO_s_mem())),
        to_send_(BIO_new(BIO_s_mem())) {
    ATREST_CHECK(ssl_ && received_ != nullptr && to_send_ != nullptr);
    SSL* const ssl = ssl_.get();
    SSL_set_bio(ssl, received_, to_send_);
    SSL_set_app_data(ssl, this);
    SSL_set_cert_cb(ssl, OnOwnCertificate, this);
    SSL_CTX_set_cert_verify_callback(context_->engine.get(), OnPeerChain, nullptr);
    const Settings& settings = context_->settings;
    const bool is_client = peer_purpose_ == Purpose::kServer;
    const int required = SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
    SSL_set_verify(ssl, is_client || settings.verify ? required : SSL_VERIFY_NONE, nullptr);
    if (!is_client) {
      SSL_set_accept_state(ssl);
      return;
    }
    const std::string& name = settings.server_name.empty() ? host_ : settings.server_name;
    if (!AddressBytes(name)) SSL_set_tlsext_host_name(ssl, name.c_str());
    SSL_set_connect_state(ssl);
    ContinueHandshake();
  }

  Status Receive(ByteView bytes, Bytes& plaintext) override {
    if (bytes.empty()) return failure_;
    if (!std::exchange(has_received_, true) && bytes[0] != kHandshakeRecord &&
        bytes[0] != kAlertRecord)
      Fail(Status(Code::kInvalid, kNotAHandshake));
    if (!failure_.ok()) return failure_;
    size_t size = 0;
    ATREST_CHECK(BIO_write_ex(received_, bytes.data(), bytes.size(), &size) == 1);
    if (!is_established_) ContinueHandshake();
    uint8_t record[kRecordBytes];
    const auto read = [&] { return SSL_read_ex(ssl_.get(), record, sizeof record, &size); };
    while (is_established_ && Call(read)) Append(plaintext, ByteView(record, size));
    return failure_;
  }

  // Each record leaves the BIO at once, which would otherwise keep its largest size for ever.
  void Send(ByteView plaintext) override {
    if (!is_established_) return;
    const size_t records = plaintext.size() / kRecordBytes + 1;
    output_.reserve(output_.size() + plaintext.size() + records * kRecordOverheadMax);
    size_t size = 0;
    const auto write = [&] {
      return SSL_write_ex(ssl_.get(), plaintext.data(), std::min(plaintext.size(), kRecordBytes),
                          &size);
    };
    while (!plaintext.empty() && Call(write)) plaintext = plaintext.subspan(size);
  }

  void Close() override {
    // The result 0 only means that the peer has not closed yet.
    if (is_established_) Call([this] { return SSL_shutdown(ssl_.get()) < 0 ? -1 : 1; });
  }

  Bytes TakeOutput() override { return std::exchange(output_, {}); }
  bool is_established() const override { return is_established_; }
  const std::string& peer() const override { return peer_; }

 private:
  // Runs an operation of OpenSSL, and collects its output. Returns false if the operation needs
  // more input or the session has failed.
  template <typename Operation>
  bool Call(const Operation& operation) {
    if (!failure_.ok() && !is_closed_by_peer_) return false;
    ERR_clear_error();
    const int result = operation();
    const int error = SSL_get_error(ssl_.get(), result);
    if (error != SSL_ERROR_NONE && error != SSL_ERROR_WANT_READ) {
      is_closed_by_peer_ = error == SSL_ERROR_ZERO_RETURN;
      Fail(is_closed_by_peer_ ? Status(Code::kIo, "EOF") : FirstOpensslError());
      ERR_clear_error();
    }
    char* bytes = nullptr;
    if (const long size = BIO_get_mem_data(to_send_, &bytes); size > 0) {
      Append(output_, AsBytes({bytes, static_cast<size_t>(size)}));
      (void)BIO_reset(to_send_);
    }
    return error == SSL_ERROR_NONE;
  }

  void ContinueHandshake() {
    if (!Call([this] { return SSL_do_handshake(ssl_.get()); })) return;
    if (!context_->settings.pinned_keys.empty() && SSL_get0_peer_certificate(ssl_.get()) == nullptr)
      Fail(Status(Code::kInvalid, kNotPinned));
    is_established_ = failure_.ok();
  }

  // The text reaches the log, and may quote the peer.
  void Fail(const Status& status) {
    std::string text = status.message();
    std::ranges::replace_if(text, [](char c) { return c < ' ' || c > '~'; }, '?');
    if (failure_.ok()) failure_ = Status(status.code(), text);
  }

  static int OnOwnCertificate(SSL* ssl, void* session) {
    auto& self = *static_cast<OpensslSession*>(session);
    const KeyPair& own = self.context_->own;
    if (SSL_is_server(ssl) == 0 && !IsRequested(own.chain, SSL_get0_peer_CA_list(ssl))) {
      SSL_certs_clear(ssl);
    } else if (!own.flaw.ok()) {
      self.Fail(own.flaw.WithPrefix("tls: the own certificate cannot be used: "));
    }
    return self.failure_.ok() ? 1 : 0;
  }

  static int OnPeerChain(X509_STORE_CTX* store, void*) {
    const auto* const ssl =
        static_cast<SSL*>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
    auto& self = *static_cast<OpensslSession*>(SSL_get_app_data(ssl));
    const STACK_OF(X509)* const presented = X509_STORE_CTX_get0_untrusted(store);
    Certificates chain;
    for (int i = 0; i < sk_X509_num(presented); ++i)
      X509_up_ref(chain.emplace_back(sk_X509_value(presented, i)).get());
    const Status trusted = self.context_->CheckPeer(chain, self.peer_purpose_, self.host_);
    if (trusted.ok()) {
      self.peer_ = self.context_->NameOfPeer(chain[0].get());
    } else {
      self.Fail(trusted);
      X509_STORE_CTX_set_error(store, X509_V_ERR_CERT_REJECTED);  // This chooses the alert.
    }
    ERR_clear_error();  // The errors of discarded issuers would look like those of the handshake.
    return trusted.ok() ? 1 : 0;
  }

  const std::shared_ptr<ContextState> context_;
  const Purpose peer_purpose_;
  const std::string host_;
  const Owned<SSL> ssl_;  // It owns both BIOs.
  BIO* const received_;
  BIO* const to_send_;
  Bytes output_;
  bool has_received_ = false;
  bool is_established_ = false;
  bool is_closed_by_peer_ = false;  // The session can still send, and answer the close_notify.
  std::string peer_;
  Status failure_;
};

}  // namespace

std::unique_ptr<Session> Context::Accept() const {
  return std::make_unique<OpensslSession>(state_, Purpose::kClient, "");
}

std::unique_ptr<Session> Context::Connect(const std::string& host) const {
  return std::make_unique<OpensslSession>(state_, Purpose::kServer, host);
}

Status ShakeHands(Session& client, Session& server) {
  constexpr int kRoundTrips = 3;  // The third is needed if the server asks for another curve.
  Bytes plaintext;
  for (int trip = 0; trip < kRoundTrips; ++trip) {
    const Status accepted = server.Receive(client.TakeOutput(), plaintext);
    if (!accepted.ok()) return accepted.WithPrefix("remote error: ");
    ATREST_TRY(client.Receive(server.TakeOutput(), plaintext));
  }
  if (client.is_established() && server.is_established()) return Status();
  return Status(Code::kUnsupported, "tls: the handshake did not finish");
}

}  // namespace atrest::tls
