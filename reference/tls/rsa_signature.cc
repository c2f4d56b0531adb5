#include "reference/tls/rsa_signature.h"

#include <botan/numthry.h>
#include <botan/reducer.h>
#include <botan/rsa.h>

#include <algorithm>
#include <string>
#include <utility>

namespace atrest::tls {
namespace {

using Botan::BigInt;

// Each hash, and the DER bytes that precede its digest.
constexpr std::pair<const char*, const char*> kDigestInfos[] = {
    {"SHA-256", "3031300d060960864801650304020105000420"},
    {"SHA-384", "3041300d060960864801650304020205000430"},
    {"SHA-512", "3051300d060960864801650304020305000440"},
};

BigInt PaddedDigest(std::string_view padding, ByteView message, size_t size) {
  constexpr size_t kPaddingMin = 11;
  for (const auto& [name, prefix] : kDigestInfos) {
    if (!padding.ends_with("(" + std::string(name) + ")")) continue;
    Bytes digest = *FromHex(prefix);
    Append(digest,
           Botan::HashFunction::create_or_throw(name)->process(message.data(), message.size()));
    if (digest.size() + kPaddingMin > size) break;
    Bytes padded(size - digest.size(), 0xFF);
    padded[0] = padded.back() = 0;
    padded[1] = 1;
    Append(padded, digest);
    return BigInt(padded.data(), padded.size());
  }
  throw Botan::Invalid_Argument("the RSA key cannot sign with " + std::string(padding));
}

}  // namespace

// Botan 3 deprecates two functions whose replacements Botan 2 lacks.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
Bytes SignWithRsa(const Botan::Private_Key& key, std::string_view padding, ByteView message,
                  Botan::RandomNumberGenerator& random) {
  const auto& rsa = dynamic_cast<const Botan::RSA_PrivateKey&>(key);
  const BigInt& n = rsa.get_n();
  const BigInt& p = rsa.get_p();
  const BigInt& q = rsa.get_q();
  const Botan::Modular_Reducer mod_n(n);
  const Botan::Modular_Reducer mod_p(p);
  const Botan::Modular_Reducer mod_q(q);
  const BigInt digest = PaddedDigest(padding, message, n.bytes());

  // Blinding makes the operands of the private operation independent of the message.
  const BigInt mask = BigInt::random_integer(random, BigInt(2), n);
  const BigInt blinded = mod_n.multiply(digest, Botan::power_mod(mask, rsa.get_e(), n));
  const BigInt in_p = Botan::power_mod(mod_p.reduce(blinded), rsa.get_d1(), p);
  const BigInt in_q = Botan::power_mod(mod_q.reduce(blinded), rsa.get_d2(), q);
  const BigInt difference = mod_p.reduce(in_p + p - mod_p.reduce(in_q));
  const BigInt combined = in_q + q * mod_p.multiply(difference, rsa.get_c());
  const BigInt signature = mod_n.multiply(combined, Botan::inverse_mod(mask, n));

  // A signature that is wrong modulo one prime would reveal the other.
  if (Botan::power_mod(signature, rsa.get_e(), n) != digest) {
    throw Botan::Invalid_Argument("the RSA key is inconsistent");
  }
  Bytes bytes(n.bytes());
  signature.binary_encode(bytes.data(), bytes.size());
  return bytes;
}
#pragma GCC diagnostic pop

}  // namespace atrest::tls
