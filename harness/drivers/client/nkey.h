// NKeys, the text form in which NATS writes Ed25519 keys, and signatures made with them.
// Errors: a Status whose message never contains a seed.
// Threads: values and pure functions, except that Generate draws on the system's entropy.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "reference/base/bytes.h"
#include "reference/base/status.h"

namespace atrest::client {

// Each value is the first byte of a public key, which makes its text begin with A, O or U.
enum class NkeyKind : uint8_t { kAccount = 0, kOperator = 14 << 3, kUser = 20 << 3 };

// Whether TEXT consists of base32 digits, as every NKey does.
bool IsBase32(std::string_view text);
bool IsPublicNkey(std::string_view text, NkeyKind kind);
// Returns false also if PUBLIC_KEY is not an NKey.
bool IsSignedBy(std::string_view public_key, std::string_view text, ByteView signature);

struct NkeyPair {
  std::string seed;
  std::string public_key;

  static Result<NkeyPair> FromSeed(const std::string& seed);
  static Result<NkeyPair> Generate(NkeyKind kind);
  Result<Bytes> Sign(std::string_view text) const;
};

}  // namespace atrest::client
