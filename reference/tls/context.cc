#include "reference/tls/context.h"

#include <openssl/err.h>

#include <algorithm>

#include "reference/base/assign.h"
#include "reference/tls/names.h"

namespace atrest::tls {
namespace {

constexpr char kTls13Suites[] =
    "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256";
constexpr char kSignatureSchemes[] =
    "ECDSA+SHA256:ECDSA+SHA384:ECDSA+SHA512:ed25519:rsa_pss_rsae_sha256:rsa_pss_rsae_sha384:"
    "rsa_pss_rsae_sha512:RSA+SHA256:RSA+SHA384:RSA+SHA512";

// Other users of OpenSSL on this thread must not find our errors in its queue.
struct ErrorQueueCleaner {
  ~ErrorQueueCleaner() { ERR_clear_error(); }
};

// This sets all that the system's openssl.cnf usually changes, so that the file has no effect.
Owned<SSL_CTX> NewEngine(const Settings& settings) {
  // An embedded server may be a static object, which would outlive OpenSSL's cleanup.
  OPENSSL_init_ssl(OPENSSL_INIT_NO_ATEXIT, nullptr);
  Owned<SSL_CTX> engine(SSL_CTX_new(TLS_method()));
  SSL_CTX* const it = engine.get();
  ATREST_CHECK(it != nullptr);
  SSL_CTX_set_security_level(it, 0);  // Go's limits on keys and hashes apply instead.
  const bool has_tls12 = SSL_CTX_set_cipher_list(it, Tls12CipherList(settings).c_str()) == 1;
  SSL_CTX_set_min_proto_version(it, has_tls12 ? TLS1_2_VERSION : TLS1_3_VERSION);
  SSL_CTX_set_max_proto_version(it, TLS1_3_VERSION);
  SSL_CTX_set_ciphersuites(it, kTls13Suites);
  SSL_CTX_set1_sigalgs_list(it, kSignatureSchemes);
  SSL_CTX_set1_groups_list(it, CurveList(settings).c_str());
  SSL_CTX_set_options(it,
                      SSL_OP_CIPHER_SERVER_PREFERENCE | SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET);
  SSL_CTX_set_session_cache_mode(it, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(it, 0);
  SSL_CTX_set_mode(it, SSL_MODE_NO_AUTO_CHAIN);
  return engine;
}

Status CheckServerName(const Settings& settings, const X509* leaf, const std::string& host) {
  if (!settings.server_name.empty()) return CheckHost(leaf, settings.server_name);
  if (AddressBytes(host) && CheckHost(leaf, settings.name_for_addresses).ok()) return Status();
  return CheckHost(leaf, host);
}

bool IsPinned(const Settings& settings, const X509* leaf) {
  if (settings.pinned_keys.empty()) return true;
  uint8_t hash[SHA256_DIGEST_LENGTH];
  return ASN1_item_digest(ASN1_ITEM_rptr(X509_PUBKEY), EVP_sha256(), X509_get_X509_PUBKEY(leaf),
                          hash, nullptr) == 1 &&
         std::ranges::contains(settings.pinned_keys, ToHex(hash));
}

}  // namespace

Status ContextState::CheckPeer(const Certificates& chain, Purpose purpose,
                               const std::string& host) {
  const X509* const leaf = chain[0].get();
  Status valid = CheckSigningKey(leaf, Signed::kHandshake);
  for (const Owned<X509>& certificate : chain) {
    if (valid.ok()) valid = CheckReadable(certificate.get());
  }
  if (!valid.ok()) return valid.WithPrefix("tls: failed to parse certificate: ");
  const bool is_server = purpose == Purpose::kServer;
  if (!is_server || !settings.insecure) {
    if (!trusted) trusted = ReadAuthorities(platform.system_roots());
    if (is_server) valid = CheckServerName(settings, leaf, host);
    if (valid.ok()) valid = CheckTrust(chain, *trusted, purpose, platform.now_ns());
    if (!valid.ok()) return valid.WithPrefix("tls: failed to verify certificate: ");
  }
  return IsPinned(settings, leaf) ? Status() : Status(Code::kInvalid, kNotPinned);
}

std::string ContextState::NameOfPeer(const X509* certificate) const {
  for (const std::string& host : settings.hosts) {
    if (CheckHost(certificate, host).ok()) return host;
  }
  return MappedUser(certificate, settings.users);
}

Context::Context(const Settings& settings, const Platform& platform)
    : state_(std::make_shared<ContextState>()) {
  const ErrorQueueCleaner cleaner;
  state_->settings = settings;
  state_->platform = platform;
  state_->engine = NewEngine(settings);
}

Status Context::SetKeyPair(std::string_view certificate_pem, std::string_view key_pem,
                           KeyTest test) {
  const ErrorQueueCleaner cleaner;
  ATREST_ASSIGN(state_->own, ReadKeyPair(certificate_pem, key_pem, test));
  const Certificates& chain = state_->own.chain;
  if (X509_get_ext_by_NID(chain[0].get(), NID_tlsfeature, -1) >= 0)
    return {Code::kUnsupported, "a certificate that requires OCSP stapling is not supported here"};
  SSL_CTX* const engine = state_->engine.get();
  bool is_loaded = SSL_CTX_use_cert_and_key(engine, chain[0].get(), state_->own.key.get(), nullptr,
                                            /*override=*/1) == 1;
  for (size_t i = 1; i < chain.size(); ++i)
    is_loaded = is_loaded && SSL_CTX_add1_chain_cert(engine, chain[i].get()) == 1;
  return is_loaded ? Status() : Status(Code::kUnsupported, "OpenSSL refuses the certificate");
}

bool Context::SetAuthorities(std::string_view pem) {
  const ErrorQueueCleaner cleaner;
  state_->trusted = ReadAuthorities(pem);
  // A server names these authorities when it asks for a certificate.
  for (const Owned<X509>& authority : *state_->trusted)
    SSL_CTX_add_client_CA(state_->engine.get(), authority.get());
  return !state_->trusted->empty();
}

Status CheckKeyPair(std::string_view certificate_pem, std::string_view key_pem) {
  const ErrorQueueCleaner cleaner;
  return ReadKeyPair(certificate_pem, key_pem, KeyTest::kThorough).status();
}

bool HasAuthority(std::string_view pem) {
  const ErrorQueueCleaner cleaner;
  return !ReadAuthorities(pem).empty();
}

}  // namespace atrest::tls
