// Reads `tls` blocks, and combines them with the flags. Every key of nats-server 2.9 either takes
// effect or is refused.
#include <algorithm>
#include <utility>

#include "reference/base/bytes.h"
#include "reference/base/go_quote.h"
#include "reference/base/utf8.h"
#include "reference/options/go_values.h"
#include "reference/options/nats_config_reader.h"
#include "reference/options/option_table.h"

namespace atrest::server {
namespace {

constexpr std::pair<std::string_view, std::string tls::Settings::*> kTlsFiles[] = {
    {"cert_file", &tls::Settings::cert_file},
    {"key_file", &tls::Settings::key_file},
    {"ca_file", &tls::Settings::ca_file},
};

constexpr std::pair<std::string_view, bool tls::Settings::*> kTlsSwitches[] = {
    {"insecure", &tls::Settings::insecure},
    {"verify", &tls::Settings::verify},
    {"verify_and_map", &tls::Settings::maps_users},
    {"verify_cert_and_check_known_urls", &tls::Settings::checks_known_urls},
};

// Reads one member of a block.
class TlsKeyReader {
 public:
  TlsKeyReader(const ConfigMember& member, NatsConfigReader& reader)
      : member_(member), key_(ToLower(member.key)), reader_(reader) {}

  void ReadInto(tls::Settings& settings) {
    for (const auto& [key, file] : kTlsFiles) {
      if (key == key_) return Scalar(settings.*file, "filename");
    }
    for (const auto& [key, flag] : kTlsSwitches) {
      if (key == key_) return Scalar(settings.*flag, "a boolean");
    }
    if (key_ == "timeout") {
      settings.timeout_ns = Timeout();
    } else if (key_ == "cipher_suites") {
      settings.cipher_suites = Algorithms(tls::CipherSuiteNamed, "cipher");
    } else if (key_ == "curve_preferences") {
      settings.curves = Algorithms(tls::CurveNamed, "curve preference");
    } else if (key_ == "pinned_certs") {
      settings.pinned_keys = PinnedKeys();
    } else if (HasWord("connection_rate_limit ocsp_peer cert_store cert_match cert_match_by",
                       key_)) {
      if (!IsOff()) reader_.Refuse(member_);
    } else {
      Fail("unknown field [" + GoQuote(member_.key) + "]");
    }
  }

 private:
  void Fail(const std::string& text) { reader_.Fail(member_, "error parsing tls config, " + text); }

  template <typename T>
  void Scalar(T& target, const char* expected) {
    const T* value = std::get_if<T>(&member_.value.data);
    if (value == nullptr) return Fail("expected '" + key_ + "' to be " + expected);
    target = *value;
  }

  bool IsOff() const {
    const auto* truth = std::get_if<bool>(&member_.value.data);
    const auto* number = std::get_if<int64_t>(&member_.value.data);
    return (key_ == "ocsp_peer" && truth != nullptr && !*truth) ||
           (key_ == "connection_rate_limit" && number != nullptr && *number <= 0);
  }

  int64_t Timeout() {
    constexpr int64_t kLongestNs = 300'000'000'000'000'000;  // A deadline must not overflow.
    std::optional<int64_t> timeout = SecondsIn(member_.value);
    if (const auto* text = std::get_if<std::string>(&member_.value.data)) {
      const auto duration = ParseGoDuration(*text);
      if (!duration.ok()) Fail("'timeout' " + duration.status().message());
      timeout = duration.ok() ? duration.value() : 0;
    }
    if (!timeout) Fail("'timeout' wrong type");
    return timeout.value_or(0) == 0 ? tls::kDefaultTimeoutNs : std::min(*timeout, kLongestNs);
  }

  std::vector<uint16_t> Algorithms(std::optional<uint16_t> (*lookup)(std::string_view),
                                   const std::string& kind) {
    const auto* list = std::get_if<ConfigArray>(&member_.value.data);
    if (list != nullptr && list->empty()) Fail("'" + key_ + "' cannot be empty");
    std::vector<uint16_t> codes;
    for (const std::string& name : reader_.Strings(member_)) {
      if (const auto code = lookup(name)) {
        codes.push_back(*code);
      } else {
        reader_.Fail(member_, "unrecognized " + kind + " " + name);
      }
    }
    return codes;
  }

  std::vector<std::string> PinnedKeys() {
    std::vector<std::string> keys = reader_.Strings(member_);
    for (std::string& key : keys) {
      key = ToLower(key);
      if (key.size() == 64 && FromHex(key)) continue;
      Fail("'pinned_certs' key " + key +
           " does not look like hex-encoded sha256 of DER encoded SubjectPublicKeyInfo");
    }
    return keys;
  }

  const ConfigMember& member_;
  const std::string key_;
  NatsConfigReader& reader_;
};

}  // namespace

tls::Settings ReadTlsBlock(const ConfigMember& block, NatsConfigReader& reader) {
  tls::Settings settings;
  settings.origin = reader.At(block);
  const auto* map = reader.As<ConfigMap>(block);
  if (map == nullptr) return settings;
  for (const ConfigMember& member : *map) TlsKeyReader(member, reader).ReadInto(settings);
  settings.verify = settings.verify || settings.maps_users;
  return settings;
}

std::optional<tls::Settings> ServerTlsOf(const Options& options) {
  if (!options.has_tls_flag) return options.tls;
  // These flags turn TLS on even beside -tls=false.
  if ((options.tls_cert + options.tls_key + options.tls_ca).empty() && !options.tls_verify) {
    return std::nullopt;
  }
  tls::Settings settings;
  settings.cert_file = options.tls_cert;
  settings.key_file = options.tls_key;
  settings.ca_file = options.tls_ca;
  settings.verify = options.tls_verify;
  if (options.tls) {
    settings.timeout_ns = options.tls->timeout_ns;
    settings.maps_users = options.tls->maps_users;
    settings.pinned_keys = options.tls->pinned_keys;
  }
  return settings;
}

}  // namespace atrest::server
