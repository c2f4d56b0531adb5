// Reads any bytes as PEM, as a certificate, as a user's name and as the start of a handshake.
// Nothing may crash, nothing is trusted without an authority, and no data precedes a handshake.
#include <botan/base64.h>

#include <algorithm>
#include <string>

#include "reference/base/check.h"
#include "reference/tls/chain.h"
#include "reference/tls/names.h"
#include "reference/tls/pem.h"
#include "reference/tls/session.h"

namespace atrest::tls {
namespace {

constexpr int64_t kNowNs = 2'000'000'000'000'000'000;

void ReadAsChain(const std::string& pem, const std::string& user) {
  (void)ReadKeyPair(pem, pem);
  const Certificates chain = ReadAuthorities(pem);
  if (chain.empty()) return;
  ATREST_CHECK(!VerifyChain(chain, {}, Purpose::kClient, kNowNs).ok());
  (void)VerifyChain(chain, {chain.back()}, Purpose::kServer, kNowNs);
  ATREST_CHECK(!CheckHost(chain[0], "").ok());
  for (const char* host : {"::1", "b.a.test"}) (void)CheckHost(chain[0], host);
  const std::string mapped = MappedUser(chain[0], {user});
  ATREST_CHECK(mapped.empty() || mapped == user);
}

void ReadAsHandshake(ByteView bytes) {
  const Context context({}, {[](std::span<uint8_t> into) { std::ranges::fill(into, 1); },
                             [] { return kNowNs; }, [] { return std::string(); }});
  for (const auto& session : {context.Accept(), context.Connect("a.test")}) {
    Bytes plaintext;
    (void)session->Receive(bytes, plaintext);
    ATREST_CHECK(plaintext.empty() && !session->is_established());
  }
}

}  // namespace
}  // namespace atrest::tls

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string text(atrest::AsText({data, size}));
  const std::string first_line = text.substr(0, text.find('\n'));
  atrest::tls::ReadAsChain(text, first_line);
  atrest::tls::ReadAsChain("-----BEGIN CERTIFICATE-----\n" + Botan::base64_encode(data, size) +
                               "\n-----END CERTIFICATE-----\n",
                           "CN=leaf,O=Test");
  atrest::tls::ReadAsHandshake({data, size});
  return 0;
}
