#include "reference/tls/settings.h"

#include <arpa/inet.h>

#include <algorithm>
#include <span>

namespace atrest::tls {
namespace {

enum class Offer { kByDefault, kOnRequest, kNever };

struct NamedAlgorithm {
  std::string_view name;
  uint16_t code;
  Offer offer;
};

constexpr NamedAlgorithm kCipherSuites[] = {
    {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", 0xC02B, Offer::kByDefault},
    {"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", 0xC02F, Offer::kByDefault},
    {"TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", 0xC02C, Offer::kByDefault},
    {"TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", 0xC030, Offer::kByDefault},
    {"TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", 0xCCA9, Offer::kByDefault},
    {"TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", 0xCCA8, Offer::kByDefault},
    {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", 0xC009, Offer::kOnRequest},
    {"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA", 0xC013, Offer::kOnRequest},
    {"TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA", 0xC00A, Offer::kOnRequest},
    {"TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA", 0xC014, Offer::kOnRequest},
    {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", 0xC023, Offer::kOnRequest},
    {"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256", 0xC027, Offer::kOnRequest},
    {"TLS_ECDHE_ECDSA_WITH_RC4_128_SHA", 0xC007, Offer::kNever},
    {"TLS_ECDHE_RSA_WITH_RC4_128_SHA", 0xC011, Offer::kNever},
    {"TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA", 0xC012, Offer::kNever},
    {"TLS_RSA_WITH_RC4_128_SHA", 0x0005, Offer::kNever},
    {"TLS_RSA_WITH_3DES_EDE_CBC_SHA", 0x000A, Offer::kNever},
    {"TLS_RSA_WITH_AES_128_CBC_SHA", 0x002F, Offer::kNever},
    {"TLS_RSA_WITH_AES_256_CBC_SHA", 0x0035, Offer::kNever},
    {"TLS_RSA_WITH_AES_128_CBC_SHA256", 0x003C, Offer::kNever},
    {"TLS_RSA_WITH_AES_256_GCM_SHA384", 0x009D, Offer::kNever},
    {"TLS_AES_128_GCM_SHA256", 0x1301, Offer::kNever},
    {"TLS_AES_256_GCM_SHA384", 0x1302, Offer::kNever},
    {"TLS_CHACHA20_POLY1305_SHA256", 0x1303, Offer::kNever},
};

constexpr NamedAlgorithm kCurves[] = {
    {"X25519", 29, Offer::kByDefault},
    {"CurveP256", 23, Offer::kByDefault},
    {"CurveP384", 24, Offer::kByDefault},
    {"CurveP521", 25, Offer::kByDefault},
};

std::optional<uint16_t> CodeIn(std::span<const NamedAlgorithm> table, std::string_view name) {
  const auto found = std::ranges::find(table, name, &NamedAlgorithm::name);
  return found == table.end() ? std::nullopt : std::optional(found->code);
}

std::vector<uint16_t> Offered(std::span<const NamedAlgorithm> table,
                              const std::vector<uint16_t>& configured) {
  std::vector<uint16_t> codes;
  for (const NamedAlgorithm& row : table) {
    const bool is_wanted = configured.empty() ? row.offer == Offer::kByDefault
                                              : std::ranges::count(configured, row.code) > 0;
    if (is_wanted && row.offer != Offer::kNever) codes.push_back(row.code);
  }
  return codes;
}

}  // namespace

std::optional<uint16_t> CipherSuiteNamed(std::string_view name) {
  return CodeIn(kCipherSuites, name);
}

std::optional<uint16_t> CurveNamed(std::string_view name) { return CodeIn(kCurves, name); }

std::vector<uint16_t> OfferedCipherSuites(const Settings& settings) {
  return Offered(kCipherSuites, settings.cipher_suites);
}

std::vector<uint16_t> ImplementedCipherSuites() {
  std::vector<uint16_t> codes;
  for (const NamedAlgorithm& row : kCipherSuites) codes.push_back(row.code);
  return Offered(kCipherSuites, codes);
}

std::vector<uint16_t> OfferedCurves(const Settings& settings) {
  return settings.curves.empty() ? Offered(kCurves, {}) : settings.curves;
}

std::optional<std::string> AddressBytes(const std::string& host) {
  char bytes[16];
  if (::inet_pton(AF_INET, host.c_str(), bytes) == 1) return std::string(bytes, 4);
  if (::inet_pton(AF_INET6, host.c_str(), bytes) == 1) return std::string(bytes, 16);
  return std::nullopt;
}

}  // namespace atrest::tls
