// The options with which `restore` and `move` learn whether their target encrypts. A server does
// not tell its clients that, so it is taken from its configuration.
// Errors: CommandError. Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/base/options/verb.h"
#include "harness/stores/store.h"

namespace atrest::cli {

struct TargetEncryption {
  std::vector<std::string> configs;
  bool may_decrypt = false;

  // Refuses unless an encrypted source may go to the target. Returns the key of the first
  // configuration, if that is available here.
  std::optional<stores::NamedKey> CheckForEncryptedSource() const;
};

// `target` must live until `verb` is parsed.
void AddTargetEncryptionOptions(options::Verb verb, TargetEncryption& target);

}  // namespace atrest::cli
