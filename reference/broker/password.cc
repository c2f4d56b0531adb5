#include "reference/broker/password.h"

#include <crypt.h>

#include <memory>
#include <string_view>

#include "reference/crypto/secret.h"

namespace atrest::broker {

bool IsBcrypt(const std::string& configured) {
  constexpr std::string_view kVersions = "abxy";
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  return configured.size() >= 7 && configured.starts_with("$2") &&
         kVersions.find(configured[2]) != std::string_view::npos && configured[3] == '$' &&
         is_digit(configured[4]) && is_digit(configured[5]) && configured[6] == '$';
}

bool PasswordMatches(const std::string& configured, const std::string& given) {
  if (!IsBcrypt(configured)) {
    // Secrets are compared in constant time.
    return crypto::Secret(AsBytes(configured)) == crypto::Secret(AsBytes(given));
  }
  if (given.find('\0') != std::string::npos) return false;
  const auto data = std::make_unique<crypt_data>();
  const char* const hash = crypt_r(given.c_str(), configured.c_str(), data.get());
  return hash != nullptr && configured == hash;
}

bool MayEnter(const Credentials& configured, const Credentials& given) {
  if (!configured.token.empty()) return PasswordMatches(configured.token, given.token);
  if (configured.user.empty()) return true;
  return configured.user == given.user && PasswordMatches(configured.password, given.password);
}

}  // namespace atrest::broker
