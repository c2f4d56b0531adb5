#include "reference/tls/settings.h"

#include <arpa/inet.h>

#include <algorithm>
#include <span>

namespace atrest::tls {
namespace {

struct NamedAlgorithm {
  std::string_view name;
  uint16_t code;
  std::string_view in_openssl;  // This is empty for RC4, 3DES and the suites of TLS 1.3.
};

// The defaults come first, and the fastest of them leads.
constexpr size_t kDefaultCipherSuites = 6;
constexpr NamedAlgorithm kCipherSuites[] = {
    {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", 0xC02B, "ECDHE-ECDSA-AES128-GCM-SHA256"},
    {"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", 0xC02F, "ECDHE-RSA-AES128-GCM-SHA256"},
    {"TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", 0xC02C, "ECDHE-ECDSA-AES256-GCM-SHA384"},
    {"TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", 0xC030, "ECDHE-RSA-AES256-GCM-SHA384"},
    {"TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", 0xCCA9, "ECDHE-ECDSA-CHACHA20-POLY1305"},
    {"TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", 0xCCA8, "ECDHE-RSA-CHACHA20-POLY1305"},
    {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", 0xC009, "ECDHE-ECDSA-AES128-SHA"},
    {"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA", 0xC013, "ECDHE-RSA-AES128-SHA"},
    {"TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA", 0xC00A, "ECDHE-ECDSA-AES256-SHA"},
    {"TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA", 0xC014, "ECDHE-RSA-AES256-SHA"},
    {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", 0xC023, "ECDHE-ECDSA-AES128-SHA256"},
    {"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256", 0xC027, "ECDHE-RSA-AES128-SHA256"},
    {"TLS_RSA_WITH_AES_256_GCM_SHA384", 0x009D, "AES256-GCM-SHA384"},
    {"TLS_RSA_WITH_AES_128_CBC_SHA", 0x002F, "AES128-SHA"},
    {"TLS_RSA_WITH_AES_256_CBC_SHA", 0x0035, "AES256-SHA"},
    {"TLS_RSA_WITH_AES_128_CBC_SHA256", 0x003C, "AES128-SHA256"},
    {"TLS_ECDHE_ECDSA_WITH_RC4_128_SHA", 0xC007, ""},
    {"TLS_ECDHE_RSA_WITH_RC4_128_SHA", 0xC011, ""},
    {"TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA", 0xC012, ""},
    {"TLS_RSA_WITH_RC4_128_SHA", 0x0005, ""},
    {"TLS_RSA_WITH_3DES_EDE_CBC_SHA", 0x000A, ""},
    {"TLS_AES_128_GCM_SHA256", 0x1301, ""},
    {"TLS_AES_256_GCM_SHA384", 0x1302, ""},
    {"TLS_CHACHA20_POLY1305_SHA256", 0x1303, ""},
};

constexpr NamedAlgorithm kCurves[] = {
    {"X25519", 29, "X25519"},
    {"CurveP256", 23, "P-256"},
    {"CurveP384", 24, "P-384"},
    {"CurveP521", 25, "P-521"},
};

std::optional<uint16_t> CodeIn(std::span<const NamedAlgorithm> table, std::string_view name) {
  const auto found = std::ranges::find(table, name, &NamedAlgorithm::name);
  return found == table.end() ? std::nullopt : std::optional(found->code);
}

std::string OpensslList(std::span<const NamedAlgorithm> table, size_t defaults,
                        const std::vector<uint16_t>& configured) {
  std::string list;
  for (const NamedAlgorithm& row : configured.empty() ? table.first(defaults) : table) {
    const bool is_wanted = configured.empty() || std::ranges::contains(configured, row.code);
    if (is_wanted && !row.in_openssl.empty())
      list.append(list.empty() ? "" : ":").append(row.in_openssl);
  }
  return list;
}

}  // namespace

std::optional<uint16_t> CipherSuiteNamed(std::string_view name) {
  return CodeIn(kCipherSuites, name);
}

std::optional<uint16_t> CurveNamed(std::string_view name) { return CodeIn(kCurves, name); }

std::vector<uint16_t> AllCipherSuites() {
  std::vector<uint16_t> codes;
  for (const NamedAlgorithm& row : kCipherSuites) codes.push_back(row.code);
  return codes;
}

std::string Tls12CipherList(const Settings& settings) {
  return OpensslList(kCipherSuites, kDefaultCipherSuites, settings.cipher_suites);
}

std::string CurveList(const Settings& settings) {
  return OpensslList(kCurves, std::size(kCurves), settings.curves);
}

std::optional<std::string> AddressBytes(const std::string& host) {
  char bytes[16];
  if (::inet_pton(AF_INET, host.c_str(), bytes) == 1) return std::string(bytes, 4);
  if (::inet_pton(AF_INET6, host.c_str(), bytes) == 1) return std::string(bytes, 16);
  return std::nullopt;
}

}  // namespace atrest::tls
