#include "harness/conformance/oracles/derived_keys.h"

#include "harness/conformance/oracles/disk/canary_check.h"

namespace atrest::judge {
namespace {

constexpr size_t kDerivedKeysMax = 256;

// The search leaves out what could occur by chance, so it is tried on the key itself.
bool IsSearchableKey(const std::string& key) {
  disktruth::CanaryCheck search(disktruth::CanaryCheck::Format::kAny);
  search.AddKey("", key);
  disktruth::Findings found;
  disktruth::CompressedParts streams;
  search.Search({""}, AsBytes(key), 0, streams, found);
  return !found.empty();
}

}  // namespace

DerivedKeys::DerivedKeys(const std::map<std::string, std::string>& given) {
  for (const auto& [name, key] : given) known_.insert(key);
}

std::vector<std::pair<std::string, std::string>> DerivedKeys::Add(
    const std::vector<std::string>& keys) {
  std::vector<std::pair<std::string, std::string>> added;
  for (const std::string& key : keys) {
    if (!known_.insert(key).second) continue;
    if (count_ == kDerivedKeysMax) {
      gaps_.insert("Only the first " + std::to_string(kDerivedKeysMax) +
                   " derived keys of a scenario were searched for.");
    } else if (!IsSearchableKey(key)) {
      gaps_.insert("A derived key was not searched for, because it could occur by chance.");
    } else {
      added.emplace_back("derived key " + std::to_string(++count_), key);
    }
  }
  return added;
}

}  // namespace atrest::judge
