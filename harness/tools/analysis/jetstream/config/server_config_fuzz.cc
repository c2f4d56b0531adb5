// Reads the input as each text that an operator gives to the store tools: a configuration of
// nats-server, a key file, an account JWT, and the claims of a correctly signed JWT.
#include <cstddef>
#include <cstdint>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "harness/stores/keys/key_readings.h"
#include "harness/tools/analysis/jetstream/config/account_jwt.h"
#include "harness/tools/analysis/jetstream/config/jwt.h"
#include "reference/env/temporary_directory.h"

namespace atrest::analysis {
namespace {

void ReadAsConfiguration(const std::string& text) {
  static const env::TemporaryDirectory kFolder;
  const std::string path = kFolder.path() + "/nats.conf";
  std::ofstream(path, std::ios::binary) << text;
  const auto config = ReadServerConfig({}, path);
  if (!config.ok()) return;
  ATREST_CHECK(config.value().refusal.empty() || !config.value().RefusalBy(10).empty());
  (void)config.value().AccountNamed(kGlobalAccount);
}

void ReadAsJwt(const std::string& token) {
  const AccountJwt jwt = ReadAccountJwt("A", token);
  ATREST_CHECK(jwt.is_decoded || !jwt.defect.empty());
  ATREST_CHECK(jwt.reserved_disk >= 0 && jwt.reserved_memory >= 0);
}

void ReadAsClaims(const std::string& text) {
  static const auto kIssuer = client::NkeyPair::Generate(client::NkeyKind::kOperator);
  const auto claims = nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
  if (claims.is_object()) ReadAsJwt(IssueJwt(claims, kIssuer.value()).value());
}

}  // namespace
}  // namespace atrest::analysis

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const atrest::ByteView bytes(data, size);
  const std::string text(atrest::AsText(bytes));
  atrest::analysis::ReadAsConfiguration(text);
  atrest::analysis::ReadAsJwt(text);
  atrest::analysis::ReadAsClaims(text);
  for (const auto& reading : atrest::keys::OtherReadings(atrest::stores::Secret(bytes)))
    ATREST_CHECK(!reading.key.empty());
  return 0;
}
