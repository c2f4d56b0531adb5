// The seeds (data keys) in all key files of one stream or Raft group, including leftover ones.
// Errors: none. A file that cannot be read or decrypted gives no seed.
// Threads: it may be shared once it is made.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/jetstream/keyring.h"
#include "harness/tools/audit/jetstream/owners.h"

namespace atrest::audit::jetstream {

struct FoundSeed {
  js::Seed seed;
  const stores::NamedKey* key = nullptr;  // It has decrypted the key file.
  std::optional<uint64_t> block = {};
  std::string context = {};  // As Keyring::Open takes it.
};

class Seeds {
 public:
  Seeds() = default;
  Seeds(stores::Tree& tree, const Owner& owner, const Keys& keys);

  // Returns the seed that FILE holds, or null.
  const FoundSeed* In(const OwnedFile& file) const;
  // Returns the seeds that FILE may be encrypted with, the likeliest first.
  std::vector<const FoundSeed*> For(const OwnedFile& file) const;

 private:
  std::map<std::string, FoundSeed> by_path_;
  std::multimap<std::string, std::string> paths_by_context_;
};

}  // namespace atrest::audit::jetstream
