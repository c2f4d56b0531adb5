// NKeys of users: Ed25519 keys in NATS's text form, and the files that hold them (secured.md 3).
// Errors: kInvalid with the Go client's text, which never quotes a file.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "reference/base/bytes.h"
#include "reference/base/status.h"
#include "reference/crypto/secret.h"

namespace atrest::crypto {

bool IsUserNkey(std::string_view text);
// SIGNATURE is in base64, with either alphabet.
bool VerifyNkey(std::string_view public_key, std::string_view nonce, std::string_view signature);

// Returns the 32 bytes of the user's seed in a seed file or a credentials file.
Result<Secret> ReadNkeySeed(std::string_view file);
// Returns the JWT in a credentials file, or "".
std::string ReadUserJwt(std::string_view file);

// SEED comes from ReadNkeySeed.
std::string PublicNkey(const Secret& seed);
std::string SignNonce(const Secret& seed, std::string_view nonce);

// Encodes without padding.
std::string Base64Url(ByteView bytes);

}  // namespace atrest::crypto
