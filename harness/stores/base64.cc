#include "harness/stores/base64.h"

#include <openssl/evp.h>

#include <algorithm>

namespace atrest::stores {

void AppendBase64(ByteView bytes, std::string& to) {
  const size_t begin = to.size();
  to.resize_and_overwrite(begin + (bytes.size() + 2) / 3 * 4 + 1, [&](char* text, size_t) {
    return begin +
           static_cast<size_t>(EVP_EncodeBlock(reinterpret_cast<uint8_t*>(text + begin),
                                               bytes.data(), static_cast<int>(bytes.size())));
  });
}

std::string ToBase64(ByteView bytes) {
  std::string text;
  AppendBase64(bytes, text);
  return text;
}

std::string ForUrls(std::string text) {
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  std::erase(text, '=');
  return text;
}

std::optional<Bytes> FromBase64(const std::string& text) {
  Bytes bytes(text.size() / 4 * 3);
  const int size =
      EVP_DecodeBlock(bytes.data(), AsBytes(text).data(), static_cast<int>(text.size()));
  if (size < 0 || text.size() % 4 != 0) return std::nullopt;
  const size_t padding = text.size() - std::min(text.find('='), text.size());
  if (padding > 2) return std::nullopt;
  bytes.resize(static_cast<size_t>(size) - padding);
  if (ToBase64(bytes) != text) return std::nullopt;
  return bytes;
}

}  // namespace atrest::stores
