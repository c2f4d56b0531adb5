#include "harness/drivers/client/credentials.h"

#include <openssl/evp.h>

#include <cstdint>
#include <memory>
#include <sstream>

#include "harness/stores/keys/text_peeling.h"
#include "reference/base/assign.h"
#include "reference/base/bytes.h"

namespace atrest::client {
namespace {

// An NKey is the base32 form of a prefix, an Ed25519 key and a little-endian CRC-16 of both.
constexpr std::string_view kBase32Digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
constexpr size_t kNkeyBytes = 32;
constexpr size_t kSeedPrefixBytes = 2;
constexpr size_t kSeedDigits = 58;
constexpr uint8_t kUserPrefix = 20 << 3;  // The letter U.

// Requires that TEXT has only base32 digits.
Bytes FromBase32(std::string_view text) {
  Bytes bytes;
  uint32_t bits = 0;
  uint32_t count = 0;
  for (const char digit : text) {
    bits = bits << 5 | static_cast<uint32_t>(kBase32Digits.find(digit));
    count += 5;
    if (count < 8) continue;
    count -= 8;
    bytes.push_back(static_cast<uint8_t>(bits >> count));
  }
  return bytes;
}

// Requires a multiple of five bytes.
std::string ToBase32(const Bytes& bytes) {
  std::string text;
  uint32_t bits = 0;
  uint32_t count = 0;
  for (const uint8_t byte : bytes) {
    bits = bits << 8 | byte;
    for (count += 8; count >= 5; count -= 5) text += kBase32Digits[bits >> (count - 5) & 31];
  }
  return text;
}

// The checksum is CRC-16/XMODEM.
Bytes WithCrc16(Bytes bytes) {
  uint32_t crc = 0;
  for (const uint8_t byte : bytes) {
    crc ^= uint32_t{byte} << 8;
    for (int bit = 0; bit < 8; ++bit) crc = crc << 1 ^ ((crc & 0x8000) != 0 ? 0x1021U : 0U);
  }
  bytes.push_back(static_cast<uint8_t>(crc));
  bytes.push_back(static_cast<uint8_t>(crc >> 8));
  return bytes;
}

Result<std::string> PublicKeyOf(const std::string& seed) {
  const Status damaged(Code::kInvalid, "the NKey seed is incomplete or mistyped");
  if (seed.size() != kSeedDigits) return damaged;
  const Bytes bytes = FromBase32(seed);
  if (WithCrc16(Bytes(bytes.begin(), bytes.end() - 2)) != bytes) return damaged;
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, &bytes[kSeedPrefixBytes], kNkeyBytes),
      EVP_PKEY_free);
  Bytes public_key(1 + kNkeyBytes, kUserPrefix);
  size_t size = kNkeyBytes;
  if (!key || EVP_PKEY_get_raw_public_key(key.get(), &public_key[1], &size) != 1) return damaged;
  return ToBase32(WithCrc16(public_key));
}

}  // namespace

Result<Credentials> ParseCredentials(std::string_view text) {
  std::string plain = keys::FromUtf16(text).value_or(std::string(text));
  plain = keys::WithoutBom(plain).value_or(plain);
  Credentials credentials;
  std::istringstream words(plain);
  for (std::string word; words >> word;) {
    const bool is_seed = word.starts_with("SU") && word.size() > kSeedDigits / 2 &&
                         word.find_first_not_of(kBase32Digits) == std::string::npos;
    if (is_seed && credentials.seed.empty()) credentials.seed = word;
    // A JWT begins with the base64 form of a JSON object.
    if (word.starts_with("eyJ") && credentials.jwt.empty()) credentials.jwt = word;
  }
  if (credentials.seed.empty())
    return Status(Code::kInvalid, "the file has no NKey seed of a user, which begins with SU");
  ATREST_ASSIGN(credentials.public_key, PublicKeyOf(credentials.seed));
  return credentials;
}

}  // namespace atrest::client
