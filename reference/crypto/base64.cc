#include "reference/crypto/base64.h"

#include <botan/base64.h>
#include <botan/exceptn.h>

#include <algorithm>

namespace atrest::crypto {

std::string ToBase64(ByteView bytes) { return Botan::base64_encode(bytes.data(), bytes.size()); }

std::optional<Bytes> FromBase64(std::string_view text) {
  // Botan accepts padding that is missing or misplaced, and Go does not.
  const std::string_view padding = text.substr(std::min(text.find('='), text.size()));
  if (text.size() % 4 != 0 || !std::string_view("==").starts_with(padding)) return std::nullopt;
  try {
    const auto bytes = Botan::base64_decode(text.data(), text.size(), /*ignore_ws=*/false);
    return Bytes(bytes.begin(), bytes.end());
  } catch (const Botan::Invalid_Argument&) {
    return std::nullopt;
  }
}

}  // namespace atrest::crypto
