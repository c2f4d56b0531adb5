#include "harness/tools/source/configuration.h"

#include <cstdlib>

#include "harness/base/text.h"
#include "harness/tools/analysis/jetstream/config/server_config.h"
#include "reference/base/assign.h"

namespace atrest::source {
namespace {

constexpr char kStanKeyVariable[] = "NATS_STREAMING_ENCRYPTION_KEY";

keys::GivenKey KeyOfConfigFile(const std::string& key, const std::string& file) {
  return {stores::Secret(AsBytes(key)), "--config " + file};
}

void AddConfiguredKey(const std::string& key, const std::string& file, Request& request) {
  if (key.empty()) return;
  request.keys.push_back(KeyOfConfigFile(key, file));
  request.has_configured_key = true;
}

Status KeyVariableIsUnset(const std::string& name) {
  return {Code::kInvalid, "the key is in the environment variable " + name +
                              ", which is not set here; set it, or add --key-file"};
}

Status ApplyJetStreamFile(const analysis::ServerConfig& config, Request& request) {
  const bool has_own_keys = !request.keys.empty();
  if (config.has_tpm_key && !has_own_keys)
    return {Code::kInvalid, "the server gets its key from a TPM; add --key-file"};
  if (!config.refusal.empty() && !config.encryption.has_key())
    return {Code::kInvalid, config.refusal};
  const std::string unset = UnsetKeyVariables(config);
  if (!has_own_keys && !unset.empty()) return KeyVariableIsUnset(unset);
  const analysis::EncryptionConfig& it = config.encryption;
  if (it.key || it.cipher)
    request.jetstream_cipher = it.cipher == "aes" ? stores::Cipher::kAes : stores::Cipher::kChaCha;
  // The previous key must not become the last one, with which a new store is encrypted.
  const std::string previous = it.previous_key.value_or("");
  if (!previous.empty() && (it.has_key() || has_own_keys)) {
    request.keys.insert(it.has_key() ? request.keys.end() : request.keys.begin(),
                        KeyOfConfigFile(previous, config.file));
  }
  AddConfiguredKey(it.key.value_or(""), config.file, request);
  return Status();
}

Status ApplyStanFile(const std::string& file, Request& request) {
  const forecast::Choice choice = forecast::ChooseServer(".", StartedHere({"-sc", file}));
  if (!choice.refusal.empty()) return {Code::kInvalid, choice.refusal};
  if (request.crc_polynomial == stores::Checksum::kIeee)
    request.crc_polynomial = static_cast<uint32_t>(choice.options.file_crc_polynomial);
  const std::string key = StanKeyOf(choice);
  if (key.empty() && choice.options.encrypt && request.keys.empty())
    return KeyVariableIsUnset(kStanKeyVariable);
  AddConfiguredKey(key, file, request);
  return Status();
}

}  // namespace

std::string UnsetKeyVariables(const analysis::ServerConfig& config) {
  // A key whose variable is not set reads as an empty one.
  if (config.encryption.key != "" && config.encryption.previous_key != "") return "";
  std::vector<std::string> unset;
  for (const analysis::UnsetVariable& variable : config.unset_variables) {
    if (variable.reach == analysis::UnsetVariable::Reach::kSettings) unset.push_back(variable.name);
  }
  return Join(unset, " or ");
}

std::string StanKeyOf(const forecast::Choice& server) {
  const std::string key = server.options.config_key.value_or(server.options.command_line_key);
  if (key.empty() && !server.options.encrypt) return "";
  // As in the server, the variable takes precedence over the options.
  const char* const variable = std::getenv(kStanKeyVariable);
  return variable != nullptr && *variable != '\0' ? variable : key;
}

std::optional<keys::GivenKey> ConfiguredStanKey(const Request& request) {
  if (request.config_file.empty()) return std::nullopt;
  const forecast::Choice server = forecast::ChooseServer(".", StartedHere(request.server_options));
  const std::string key = StanKeyOf(server);
  if (key.empty()) return std::nullopt;
  if (key == server.options.config_key) return KeyOfConfigFile(key, request.config_file);
  const bool is_option = key == server.options.command_line_key;
  return keys::GivenKey{stores::Secret(AsBytes(key)),
                        is_option ? "--key" : std::string("--key-env ") + kStanKeyVariable};
}

Result<Configured> ApplyConfiguration(const std::string& file, Request& request) {
  ATREST_ASSIGN(const auto config, analysis::ReadServerConfig({}, file));
  const bool is_jetstream = config.has_jetstream || config.encryption.has_key();
  const Status applied =
      is_jetstream ? ApplyJetStreamFile(config, request) : ApplyStanFile(file, request);
  if (!applied.ok()) return applied.WithPrefix(file + ": ");
  return Configured{is_jetstream, config.is_operator_mode};
}

}  // namespace atrest::source
