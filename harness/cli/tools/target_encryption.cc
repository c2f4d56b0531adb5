#include "harness/cli/tools/target_encryption.h"

#include "harness/cli/command.h"
#include "harness/cli/tools/source_options.h"
#include "harness/stores/keys/known_key.h"
#include "harness/tools/analysis/jetstream/config/server_config.h"
#include "harness/tools/source/configuration.h"

namespace atrest::cli {
namespace {

// Returns nothing if only the server's own machine has the key.
std::optional<stores::NamedKey> KeyOfTarget(const std::string& file) {
  const std::string option = "--target-config " + file;
  CheckConfigFile(file);
  const analysis::ServerConfig config = ValueOr(analysis::ReadServerConfig({}, file));
  if (!config.refusal.empty())
    Must(source::RefusedConfiguration({file}, config.refusal).WithPrefix(option + ": "));
  const std::optional<std::string>& text = config.encryption.key;
  if (text && !text->empty()) {
    const stores::Secret key(AsBytes(*text));
    Must(keys::CheckIsSecret(key).WithPrefix(option + ": "));
    return stores::NamedKey{"the key of " + file, key};
  }
  if (config.has_tpm_key || (text && !source::UnsetKeyVariables(config).empty())) return {};
  throw CommandError{ExitCode::kUsage,
                     option +
                         " has no JetStream key, so the server would store the encrypted source "
                         "in plaintext. Give the server a key, or use --decrypt instead"};
}

}  // namespace

std::optional<stores::NamedKey> TargetEncryption::CheckForEncryptedSource() const {
  if (may_decrypt) return {};
  if (configs.empty()) {
    throw CommandError{ExitCode::kUsage,
                       "the source is encrypted, and a server without a key would store it in "
                       "plaintext. Name the target's configuration with --target-config FILE, or "
                       "allow plaintext with --decrypt"};
  }
  for (size_t i = 1; i < configs.size(); ++i) KeyOfTarget(configs[i]);
  return KeyOfTarget(configs.front());
}

void AddTargetEncryptionOptions(options::Verb verb, TargetEncryption& target) {
  const options::Option decrypt =
      verb.Flag("--decrypt", target.may_decrypt,
                "Send an encrypted source even if the server may store it in plaintext");
  verb.Take("--target-config", target.configs,
            "The configuration of the server that gets the messages. An encrypted source is sent "
            "only if it has a key. Repeat it if the nodes of a cluster have different files")
      .Called("FILE")
      .OneEach()
      .Excludes(decrypt);
}

}  // namespace atrest::cli
