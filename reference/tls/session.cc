// Botan 2 and 3 differ in their callbacks and in who owns them. This file hides the difference.
#include "reference/tls/session.h"

#include <botan/credentials_manager.h>
#include <botan/tls_callbacks.h>
#include <botan/tls_client.h>
#include <botan/tls_exceptn.h>
#include <botan/tls_policy.h>
#include <botan/tls_server.h>
#if BOTAN_VERSION_MAJOR >= 3
#include <botan/tls_session_manager_noop.h>
#endif

#include <algorithm>
#include <exception>
#include <utility>

#include "reference/tls/context.h"
#include "reference/tls/rsa_signature.h"

namespace atrest::tls {
namespace {

namespace engine = Botan::TLS;

#if BOTAN_VERSION_MAJOR >= 3
using TextArgument = std::string_view;
using OcspResponses = std::vector<std::optional<Botan::OCSP::Response>>;
constexpr auto kBadCertificate = engine::Alert::BadCertificate;
constexpr auto kCloseNotify = engine::Alert::CloseNotify;

// The pointer owns nothing: a session outlives its channel.
template <typename T>
std::shared_ptr<T> Lend(T& object) {
  return std::shared_ptr<T>(std::shared_ptr<T>(), &object);
}
#else
using TextArgument = const std::string&;
using OcspResponses = std::vector<std::shared_ptr<const Botan::OCSP::Response>>;
constexpr auto kBadCertificate = engine::Alert::BAD_CERTIFICATE;
constexpr auto kCloseNotify = engine::Alert::CLOSE_NOTIFY;

template <typename T>
T& Lend(T& object) {
  return object;
}
#endif

constexpr uint8_t kAlertRecord = 0x15;
constexpr size_t kHandshakeBytesMax = 256 << 10;
constexpr size_t kRecordBytes = 16 << 10;
constexpr size_t kRecordOverheadMax = 96;
constexpr char kNoCertificate[] = "tls: client didn't provide a certificate";

// Both versions of Botan get TLS 1.2 only, so that the reference behaves the same with either.
class NatsPolicy : public engine::Policy {
 public:
  explicit NatsPolicy(const Settings& settings) : settings_(settings) {}

#if BOTAN_VERSION_MAJOR >= 3
  bool allow_tls13() const override { return false; }
  std::vector<uint16_t> ciphersuite_list(engine::Protocol_Version) const override {
    return OfferedCipherSuites(settings_);
  }
#else
  bool allow_tls10() const override { return false; }
  bool allow_tls11() const override { return false; }
  std::vector<uint16_t> ciphersuite_list(engine::Protocol_Version, bool) const override {
    return OfferedCipherSuites(settings_);
  }
#endif
  bool acceptable_ciphersuite(const engine::Ciphersuite& suite) const override {
    return std::ranges::count(OfferedCipherSuites(settings_), suite.ciphersuite_code()) > 0;
  }
  std::vector<engine::Group_Params> key_exchange_groups() const override {
    std::vector<engine::Group_Params> groups;
    for (const uint16_t code : OfferedCurves(settings_)) {
      groups.push_back(static_cast<engine::Group_Params>(code));
    }
    return groups;
  }
  // RSA-PSS is absent because SignWithRsa lacks it.
  std::vector<engine::Signature_Scheme> allowed_signature_schemes() const override {
    using Scheme = engine::Signature_Scheme;
    return {Scheme::ECDSA_SHA256,     Scheme::ECDSA_SHA384,     Scheme::ECDSA_SHA512,
            Scheme::RSA_PKCS1_SHA256, Scheme::RSA_PKCS1_SHA384, Scheme::RSA_PKCS1_SHA512};
  }
  size_t minimum_rsa_bits() const override { return 1024; }
  bool include_time_in_hello_random() const override { return false; }
  bool support_cert_status_message() const override { return false; }
  bool abort_connection_on_undesired_renegotiation() const override { return true; }
  bool request_client_certificate_authentication() const override { return settings_.verify; }

 private:
  const Settings& settings_;
};

class OwnCredentials : public Botan::Credentials_Manager {
 public:
  explicit OwnCredentials(ContextState& context) : context_(context) {}

  // A server asks for a certificate whenever this names an authority.
  std::vector<Botan::Certificate_Store*> trusted_certificate_authorities(
      const std::string&, const std::string&) override {
    if (!context_.settings.verify) return {};
    return {&context_.announced};
  }

  Certificates find_cert_chain(const std::vector<std::string>& key_types,
#if BOTAN_VERSION_MAJOR >= 3
                               const std::vector<Botan::AlgorithmIdentifier>&,
#endif
                               const std::vector<Botan::X509_DN>&, const std::string&,
                               const std::string&) override {
    const KeyPair& own = context_.own;
    const bool fits = own.key && std::ranges::count(key_types, own.key->algo_name()) > 0;
    return fits ? own.chain : Certificates();
  }

#if BOTAN_VERSION_MAJOR >= 3
  using Botan::Credentials_Manager::private_key_for;
  std::shared_ptr<Botan::Private_Key> private_key_for(const Certificate&, const std::string&,
                                                      const std::string&) override {
    return context_.own.key;
  }
#else
  Botan::Private_Key* private_key_for(const Certificate&, const std::string&,
                                      const std::string&) override {
    return context_.own.key.get();
  }
#endif

 private:
  ContextState& context_;
};

class BotanSession final : public Session, public engine::Callbacks {
 public:
  BotanSession(std::shared_ptr<ContextState> context, Purpose peer_purpose, std::string host)
      : context_(std::move(context)),
        peer_purpose_(peer_purpose),
        host_(std::move(host)),
        policy_(context_->settings),
        credentials_(*context_) {}

  void Open() {
    Guarded([this] {
      if (peer_purpose_ == Purpose::kClient) {
        channel_ =
            std::make_unique<engine::Server>(Lend(*this), Lend(sessions_), Lend(credentials_),
                                             Lend(policy_), Lend(*context_->random));
        return;
      }
      const std::string& given = context_->settings.server_name;
      const std::string& name = given.empty() ? host_ : given;
      channel_ = std::make_unique<engine::Client>(
          Lend(*this), Lend(sessions_), Lend(credentials_), Lend(policy_), Lend(*context_->random),
          engine::Server_Information(AddressBytes(name) ? "" : name),
          engine::Protocol_Version::TLS_V12);
    });
  }

  Status Receive(ByteView bytes, Bytes& plaintext) override {
    if (bytes.empty()) return failure_;
    if (received_ == 0 && bytes[0] != kHandshakeRecord && bytes[0] != kAlertRecord) {
      Fail(Status(Code::kInvalid, kNotAHandshake));
    }
    if (!is_established_ && received_ > kHandshakeBytesMax) {
      Fail(Status(Code::kInvalid, "tls: the handshake is too long"));
    }
    received_ += bytes.size();
    plaintext_ = &plaintext;
    Guarded([&] { channel_->received_data(bytes.data(), bytes.size()); });
    plaintext_ = nullptr;
    return failure_;
  }

  void Send(ByteView plaintext) override {
    if (!is_established_) return;
    const size_t records = plaintext.size() / kRecordBytes + 1;
    output_.reserve(output_.size() + plaintext.size() + records * kRecordOverheadMax);
    Guarded([&] { channel_->send(plaintext.data(), plaintext.size()); });
  }

  void Close() override {
    if (is_established_) Guarded([this] { channel_->close(); });
  }

  Bytes TakeOutput() override { return std::exchange(output_, {}); }
  bool is_established() const override { return is_established_; }
  const std::string& peer() const override { return peer_; }

#if BOTAN_VERSION_MAJOR >= 3
  void tls_emit_data(ByteView data) override { Append(output_, data); }
  void tls_record_received(uint64_t, ByteView data) override { OnData(data); }
  void tls_session_established(const engine::Session_Summary&) override { RequireCertificate(); }
  bool tls_should_persist_resumption_information(const engine::Session&) override { return false; }
#else
  void tls_emit_data(const uint8_t* data, size_t size) override { Append(output_, {data, size}); }
  void tls_record_received(uint64_t, const uint8_t* data, size_t size) override {
    OnData({data, size});
  }
  bool tls_session_established(const engine::Session&) override {
    RequireCertificate();
    return false;  // Sessions are not resumed.
  }
#endif

  void tls_session_activated() override {
    RequireCertificate();
    is_established_ = failure_.ok();
  }

  void tls_alert(engine::Alert alert) override {
    if (alert.type() == kCloseNotify) return Fail(Status(Code::kIo, "EOF"));
    std::string text = alert.type_string();
    std::ranges::replace(text, '_', ' ');
    if (alert.is_fatal()) Fail(Status(Code::kIo, "remote error: tls: " + text));
  }

  void tls_verify_cert_chain(const Certificates& chain, const OcspResponses&,
                             const std::vector<Botan::Certificate_Store*>&, Botan::Usage_Type,
                             TextArgument, const engine::Policy&) override {
    if (chain.empty()) Reject(Status(Code::kInvalid, kNoCertificate));
    const Status trusted = context_->CheckPeer(chain, peer_purpose_, host_);
    if (!trusted.ok()) Reject(trusted);
    has_checked_peer_ = true;
    peer_ = context_->NameOfPeer(chain[0]);
  }

  Bytes tls_sign_message(const Botan::Private_Key& key, Botan::RandomNumberGenerator& random,
                         TextArgument padding, Botan::Signature_Format format,
                         const Bytes& message) override {
    if (key.algo_name() == "RSA") return SignWithRsa(key, padding, message, random);
    return engine::Callbacks::tls_sign_message(key, random, padding, format, message);
  }

 private:
  template <typename Call>
  void Guarded(const Call& call) {
    try {
      if (failure_.ok()) call();
    } catch (const std::exception& error) {
      Fail(Status(Code::kUnsupported, std::string("tls: ") + error.what()));
    }
  }

  // The text reaches the log, and may quote the peer.
  void Fail(const Status& status) {
    std::string text = status.message();
    std::ranges::replace_if(
        text, [](char c) { return c < ' ' || c > '~'; }, '?');
    if (failure_.ok()) failure_ = Status(status.code(), text);
  }

  // Botan answers the exception with an alert.
  [[noreturn]] void Reject(const Status& status) {
    Fail(status);
    throw engine::TLS_Exception(kBadCertificate, status.message());
  }

  void RequireCertificate() {
    if (has_checked_peer_) return;
    const Settings& settings = context_->settings;
    if (settings.verify || peer_purpose_ == Purpose::kServer) {
      Reject(Status(Code::kInvalid, kNoCertificate));
    }
    if (!settings.pinned_keys.empty()) Reject(Status(Code::kInvalid, kNotPinned));
  }

  void OnData(ByteView data) {
    if (is_established_ && failure_.ok()) Append(*plaintext_, data);
  }

  const std::shared_ptr<ContextState> context_;
  const Purpose peer_purpose_;
  const std::string host_;
  NatsPolicy policy_;
  OwnCredentials credentials_;
  engine::Session_Manager_Noop sessions_;
  Bytes output_;
  Bytes* plaintext_ = nullptr;  // This is set during Receive.
  size_t received_ = 0;
  bool has_checked_peer_ = false;
  bool is_established_ = false;
  std::string peer_;
  Status failure_;
  std::unique_ptr<engine::Channel> channel_;
};

}  // namespace

std::unique_ptr<Session> Context::Accept() const {
  auto session = std::make_unique<BotanSession>(state_, Purpose::kClient, "");
  session->Open();
  return session;
}

std::unique_ptr<Session> Context::Connect(const std::string& host) const {
  auto session = std::make_unique<BotanSession>(state_, Purpose::kServer, host);
  session->Open();
  return session;
}

Status ShakeHands(Session& client, Session& server) {
  constexpr int kRoundTrips = 2;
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
