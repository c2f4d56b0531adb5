#include "harness/drivers/client/nkey.h"

#include <openssl/evp.h>

#include <memory>
#include <optional>

#include "reference/env/posix_env.h"

namespace atrest::client {
namespace {

// An NKey is the base32 form of a prefix, an Ed25519 key and a little-endian CRC-16 of both.
constexpr std::string_view kBase32Digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
constexpr size_t kNkeyBytes = 32;
constexpr size_t kSignatureBytes = 64;
constexpr size_t kPublicDigits = 56;
constexpr size_t kSeedDigits = 58;
// The prefix of a seed has five bits for the letter S, and five for the kind of key.
constexpr size_t kSeedPrefixBytes = 2;
constexpr uint8_t kSeedPrefix = 18 << 3;

using OpensslKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using SignatureContext = std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)>;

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

std::string ToBase32(const Bytes& bytes) {
  std::string text;
  uint32_t bits = 0;
  uint32_t count = 0;
  for (const uint8_t byte : bytes) {
    bits = bits << 8 | byte;
    for (count += 8; count >= 5; count -= 5) text += kBase32Digits[bits >> (count - 5) & 31];
  }
  if (count > 0) text += kBase32Digits[bits << (5 - count) & 31];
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

std::optional<Bytes> DecodeNkey(std::string_view text, size_t digits) {
  if (text.size() != digits || !IsBase32(text)) return std::nullopt;
  Bytes bytes = FromBase32(text);
  if (WithCrc16(Bytes(bytes.begin(), bytes.end() - 2)) != bytes) return std::nullopt;
  return bytes;
}

// Returns null if SEED is damaged.
OpensslKey PrivateKeyOf(const std::string& seed) {
  const auto bytes = DecodeNkey(seed, kSeedDigits);
  if (!bytes) return {nullptr, EVP_PKEY_free};
  return {EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, &(*bytes)[kSeedPrefixBytes],
                                       kNkeyBytes),
          EVP_PKEY_free};
}

}  // namespace

bool IsBase32(std::string_view text) {
  return text.find_first_not_of(kBase32Digits) == std::string_view::npos;
}

bool IsPublicNkey(std::string_view text, NkeyKind kind) {
  const auto bytes = DecodeNkey(text, kPublicDigits);
  return bytes && bytes->front() == static_cast<uint8_t>(kind);
}

bool IsSignedBy(std::string_view public_key, std::string_view text, ByteView signature) {
  const auto bytes = DecodeNkey(public_key, kPublicDigits);
  if (!bytes || signature.size() != kSignatureBytes) return false;
  const OpensslKey key(
      EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, &(*bytes)[1], kNkeyBytes),
      EVP_PKEY_free);
  const SignatureContext context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  return key && context &&
         EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
         EVP_DigestVerify(context.get(), signature.data(), signature.size(), AsBytes(text).data(),
                          text.size()) == 1;
}

Result<NkeyPair> NkeyPair::FromSeed(const std::string& seed) {
  const OpensslKey key = PrivateKeyOf(seed);
  Bytes public_key(1 + kNkeyBytes);
  size_t size = kNkeyBytes;
  if (!key || EVP_PKEY_get_raw_public_key(key.get(), &public_key[1], &size) != 1)
    return Status(Code::kInvalid, "the NKey seed is incomplete or mistyped");
  public_key[0] = static_cast<uint8_t>(kBase32Digits.find(seed[1]) << 3);
  return NkeyPair{seed, ToBase32(WithCrc16(public_key))};
}

Result<NkeyPair> NkeyPair::Generate(NkeyKind kind) {
  Bytes seed(kSeedPrefixBytes + kNkeyBytes);
  env::SystemEntropy().Fill(seed);
  const auto prefix = static_cast<uint8_t>(kind);
  seed[0] = static_cast<uint8_t>(kSeedPrefix | prefix >> 5);
  seed[1] = static_cast<uint8_t>(prefix << 3);
  return FromSeed(ToBase32(WithCrc16(seed)));
}

Result<Bytes> NkeyPair::Sign(std::string_view text) const {
  const OpensslKey key = PrivateKeyOf(seed);
  const SignatureContext context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  Bytes signature(kSignatureBytes);
  size_t size = signature.size();
  if (!key || !context ||
      EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, key.get()) != 1 ||
      EVP_DigestSign(context.get(), signature.data(), &size, AsBytes(text).data(), text.size()) !=
          1)
    return Status(Code::kIo, "OpenSSL could not make an Ed25519 signature");
  return signature;
}

}  // namespace atrest::client
