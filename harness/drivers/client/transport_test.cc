#include "harness/drivers/client/transport.h"

#include <gtest/gtest.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>

#include <thread>

#include "reference/base/bytes.h"

namespace atrest::client {
namespace {

// Whether a client accepts, as HOST, a trusted certificate with the common name HOST and these
// alternative NAMES.
bool AcceptsCertificate(const std::string& host, const char* names) {
  constexpr std::chrono::minutes kLimit(1);
  constexpr long kDayInSeconds = 86'400;
  const std::shared_ptr<EVP_PKEY> key(EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519"),
                                      EVP_PKEY_free);
  const std::shared_ptr<X509> certificate(X509_new(), X509_free);
  X509* const own = certificate.get();
  X509_set_version(own, X509_VERSION_3);
  X509_gmtime_adj(X509_getm_notBefore(own), -kDayInSeconds);
  X509_gmtime_adj(X509_getm_notAfter(own), kDayInSeconds);
  X509_NAME_add_entry_by_txt(X509_get_subject_name(own), "CN", MBSTRING_ASC, AsBytes(host).data(),
                             static_cast<int>(host.size()), -1, 0);
  X509_set_issuer_name(own, X509_get_subject_name(own));
  X509_set_pubkey(own, key.get());
  if (names != nullptr) {
    X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, nullptr, NID_subject_alt_name, names);
    X509_add_ext(own, extension, -1);
    X509_EXTENSION_free(extension);
  }
  X509_sign(own, key.get(), nullptr);

  const TlsContext serving(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  SSL_CTX_use_certificate(serving.get(), own);
  SSL_CTX_use_PrivateKey(serving.get(), key.get());
  const TlsContext trusting(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  SSL_CTX_set_verify(trusting.get(), SSL_VERIFY_PEER, nullptr);
  X509_STORE_add_cert(SSL_CTX_get_cert_store(trusting.get()), own);
  int ends[2];
  EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
  Transport transport(ends[0]);
  const Transport server_end(ends[1]);
  std::thread server([&] {
    const std::shared_ptr<SSL> session(SSL_new(serving.get()), SSL_free);
    SSL_set_fd(session.get(), server_end.fd());
    SSL_accept(session.get());
  });
  const bool is_accepted = transport.StartTls(trusting, host, kLimit).ok();
  EXPECT_EQ(transport.DistrustsServer(), !is_accepted) << host;
  ::shutdown(transport.fd(), SHUT_RDWR);
  server.join();
  return is_accepted;
}

TEST(TransportTest, TheCommonNameNeverCounts) {
  for (const char* host : {"nats.test", "127.0.0.1"}) {
    for (const char* names : {static_cast<const char*>(nullptr), "IP:192.0.2.7", "DNS:other.test"})
      EXPECT_FALSE(AcceptsCertificate(host, names)) << host;
  }
  EXPECT_TRUE(AcceptsCertificate("NATS.test", "DNS:other.test,DNS:nats.TEST"));
  EXPECT_TRUE(AcceptsCertificate("nats.test.", "DNS:nats.test"));
}

TEST(TransportTest, AnAddressMatchesOnlyAnAddress) {
  EXPECT_TRUE(AcceptsCertificate("127.0.0.1", "IP:127.0.0.1"));
  EXPECT_TRUE(AcceptsCertificate("::1", "IP:::1"));
  EXPECT_FALSE(AcceptsCertificate("127.0.0.1", "DNS:127.0.0.1,DNS:*.0.0.1"));
  EXPECT_FALSE(AcceptsCertificate("localhost", "IP:127.0.0.1"));
}

TEST(TransportTest, AWildcardStandsForTheWholeFirstLabel) {
  EXPECT_TRUE(AcceptsCertificate("n1.nats.test", "DNS:*.nats.test"));
  EXPECT_TRUE(AcceptsCertificate("n1.test", "DNS:*.test"));
  EXPECT_FALSE(AcceptsCertificate("n1.nats.test", "DNS:n*.nats.test,DNS:n1.*.test,DNS:*.test"));
  EXPECT_FALSE(AcceptsCertificate("nats.test", "DNS:*.nats.test"));
  EXPECT_FALSE(AcceptsCertificate("localhost", "DNS:*"));
}

}  // namespace
}  // namespace atrest::client
