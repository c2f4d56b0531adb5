// Reads any bytes as a credentials file, a public key and a signature. A seed that is accepted must
// sign for its public key, and for no other text.
#include "reference/base/check.h"
#include "reference/crypto/nkey.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace crypto = atrest::crypto;
  const std::string text(atrest::AsText({data, size}));
  if (crypto::IsUserNkey(text)) ATREST_CHECK(text.size() == 56 && text[0] == 'U');
  const std::string jwt = crypto::ReadUserJwt(text);
  const auto seed = crypto::ReadNkeySeed(text);
  if (!seed.ok()) return 0;
  const std::string key = crypto::PublicNkey(seed.value());
  const std::string signature = crypto::SignNonce(seed.value(), text);
  ATREST_CHECK(crypto::VerifyNkey(key, text, signature));
  ATREST_CHECK(!crypto::VerifyNkey(key, text + "x", signature));
  ATREST_CHECK(!crypto::VerifyNkey(key, text, jwt));
  return 0;
}
