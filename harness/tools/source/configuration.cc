#include "harness/tools/source/configuration.h"

#include <cstdlib>
#include <set>

#include "harness/base/text.h"
#include "harness/tools/analysis/jetstream/config/config_text.h"
#include "harness/tools/analysis/jetstream/config/key_variables.h"
#include "harness/tools/analysis/jetstream/node_servers.h"
#include "harness/tools/source/node_configs.h"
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

bool IsLenient(const Request& request) {
  return request.releases && request.releases->last < release::kRefusesLoneKey;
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
    return RefusedConfiguration({config.file}, config.refusal);
  const std::string unset = UnsetKeyVariables(config);
  if (!has_own_keys && !unset.empty()) return KeyVariableIsUnset(unset);
  if (!request.syncs_always.value_or(false)) request.syncs_always = config.syncs_always;
  if (!request.jetstream_config)
    request.jetstream_config = std::make_shared<const analysis::ServerConfig>(config);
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
  if (!choice.refusal.empty()) return RefusedConfiguration({file}, choice.refusal);
  if (request.crc_polynomial == stores::Checksum::kIeee)
    request.crc_polynomial = static_cast<uint32_t>(choice.options.file_crc_polynomial);
  const std::string key = StanKeyOf(choice);
  if (key.empty() && choice.options.encrypt && request.keys.empty())
    return KeyVariableIsUnset(kStanKeyVariable);
  AddConfiguredKey(key, file, request);
  return Status();
}

}  // namespace

std::optional<std::string> ExceededLimitIn(const std::vector<std::string>& files) {
  for (const std::string& file : files) {
    std::vector<analysis::UnsetVariable> unset;
    const Status read = analysis::ReadConfigFile(file, unset).status();
    if (read.code() == Code::kUnsupported) return read.message();
  }
  return std::nullopt;
}

bool NamesConfigFile(const std::string& word) {
  const std::string name = word.substr(0, word.find('=')).substr(word.starts_with("--") ? 1 : 0);
  return name == "-c" || name == "-config" || name == "-sc" || name == "-stan_config";
}

std::vector<std::string> ConfigFilesOf(const Request& request) {
  if (!request.node_configs.empty()) return request.node_configs;
  const std::vector<std::string>& words = request.server_options;
  std::vector<std::string> files;
  for (size_t i = 0; i < words.size(); ++i) {
    if (!NamesConfigFile(words[i])) continue;
    if (const size_t sign = words[i].find('='); sign != std::string::npos) {
      files.push_back(words[i].substr(sign + 1));
    } else if (i + 1 < words.size()) {
      files.push_back(words[i + 1]);
    }
  }
  return files;
}

Status RefusedConfiguration(const std::vector<std::string>& files, const std::string& refusal) {
  for (const std::string& file : files) {
    if (const auto key = analysis::UnparsableKeyOf(file, analysis::ConfigSyntax::kOldest))
      return {Code::kInvalid, key->refusal + ". " + key->advice};
  }
  return {Code::kInvalid, refusal};
}

std::vector<std::string> JetStreamNodesIn(const stores::StoreToRead& store) {
  std::set<std::string> names;
  for (const stores::jetstream::StreamFolder& folder : stores::jetstream::FoldersOf(store))
    names.insert(analysis::jetstream::NodeNameOf(folder));
  return {names.begin(), names.end()};
}

Status ConfigureJetStream(const Source& source, const stores::StoreToRead& store,
                          const Request& request, analysis::jetstream::Request& asked) {
  if (request.server_options.empty()) return Status();
  if (request.node_configs.empty()) {
    ATREST_ASSIGN(asked.config,
                  analysis::ReadServerConfig(request.server_options, "", IsLenient(request)));
    return Status();
  }
  const std::vector<std::string> names = JetStreamNodesIn(store);
  std::vector<std::string> directories;
  directories.reserve(names.size());
  for (const std::string& name : names) directories.push_back(source.name + "/" + name);
  ATREST_ASSIGN(const std::vector<Request> nodes, ForEachNode(request, directories));
  for (size_t i = 0; i < names.size(); ++i) {
    ATREST_ASSIGN(asked.node_configs[names[i]],
                  analysis::ReadServerConfig(nodes[i].server_options, "", IsLenient(request)));
  }
  return Status();
}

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
  ATREST_ASSIGN(const auto config, analysis::ReadServerConfig({}, file, IsLenient(request)));
  const bool is_jetstream = config.has_jetstream || config.encryption.has_key();
  const Status applied =
      is_jetstream ? ApplyJetStreamFile(config, request) : ApplyStanFile(file, request);
  if (!applied.ok()) return applied.WithPrefix(file + ": ");
  return Configured{is_jetstream, config.is_operator_mode};
}

}  // namespace atrest::source
