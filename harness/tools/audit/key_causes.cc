#include "harness/tools/audit/key_causes.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "harness/stores/keys/known_key.h"

namespace atrest::audit {
namespace {

constexpr Cause kMixedKeyForms{
    "mixed-key-forms", ByteClass::kUnknown, Remedy::kReseal,
    "The data is encrypted under several forms of the given key. For a server these are different "
    "keys, and only one of them can be current."};
constexpr Cause kWipedCurrentKey{
    "wiped-key", ByteClass::kUnknown, Remedy::kReseal,
    "The current key consists only of `x` characters, so anybody can guess it. The Go library of "
    "NATS Streaming leaves such a key in options that are used a second time."};
constexpr Cause kUnexpandedKey{
    "unexpanded-key", ByteClass::kCurrentKey, Remedy::kReseal,
    "The key of this data is the text of a variable or template, and not the secret that it stands "
    "for, so anybody can decrypt the data. A server does not expand a variable in quotes, or any "
    "template.",
    "js-78"};
constexpr Cause kPlaceholderKey{
    "placeholder-key", ByteClass::kCurrentKey, Remedy::kReseal,
    "The key of this data is a placeholder that was never replaced with a secret, so anybody can "
    "decrypt the data."};
constexpr Cause kShortKey{
    "short-key", ByteClass::kCurrentKey, Remedy::kReseal,
    "The key of this data has only one or two bytes, so anybody can find it within seconds."};
constexpr Cause kUnusedKnownKey{
    "known-current-key", ByteClass::kCurrentKey, Remedy::kNone,
    "The current key is too short, a placeholder, or the text of a variable or template that was "
    "not expanded. It decrypts nothing yet, but anybody could decrypt what a server writes with "
    "it."};
constexpr Cause kKeyOfOtherNode{
    "key-of-other-node", ByteClass::kRetiredKey, Remedy::kReseal,
    "This data is not encrypted under the current key of its own node, but under a key that was "
    "given as current for another. A rotation with prev_key leaves such data, and a server with "
    "only its current key cannot read it."};

std::string FullPathOf(const std::string& directory) {
  std::error_code error;
  const auto path =
      std::filesystem::weakly_canonical(std::filesystem::absolute(directory, error), error);
  return ((error ? std::filesystem::path(directory) : path) / "").string();
}

// Returns the node with the innermost directory that holds STORE, or else the only one within it.
const Node* NodeAround(const std::string& store, const std::vector<Node>& nodes) {
  const std::string path = FullPathOf(store);
  std::map<size_t, const Node*> around;
  std::vector<const Node*> within;
  for (const Node& node : nodes) {
    for (const std::string& directory : node.directories) {
      const std::string own = FullPathOf(directory);
      if (path.starts_with(own)) around[own.size()] = &node;
      if (own.starts_with(path) && (within.empty() || within.back() != &node))
        within.push_back(&node);
    }
  }
  if (!around.empty()) return around.rbegin()->second;
  return within.size() == 1 ? within.front() : nullptr;
}

const stores::NamedKey* OwnKeyOf(const Node* node, const std::vector<Part>& parts, const Keys& keys,
                                 const Ledger& ledger) {
  const stores::NamedKey* best = nullptr;
  std::pair<uint64_t, uint64_t> most;
  for (const stores::NamedKey& key : keys.all()) {
    if (keys.IsRetired(key) || keys.IsMisread(key)) continue;
    if (node != nullptr && node->configured.current && node->configured.current->key == key.key)
      return &key;
    std::pair<uint64_t, uint64_t> bytes;  // In streams, and in all.
    for (const Part& part : parts) {
      const auto& decrypted = ledger.parts().at(part).keys;
      if (!decrypted.contains(&key)) continue;
      if (part.kind == Part::Kind::kStream) bytes.first += decrypted.at(&key).amount.bytes;
      bytes.second += decrypted.at(&key).amount.bytes;
    }
    if (bytes > most) best = &key;
    most = std::max(most, bytes);
  }
  return best;
}

}  // namespace

OwnKeys EnterKeysOfOtherNodes(const std::vector<Node>& nodes, const Keys& keys, Ledger& ledger) {
  if (!keys.has_several()) return {};
  std::map<std::string, const Node*> node_of;
  // A store that belongs to no node stands for itself.
  std::map<std::pair<const Node*, std::string>, std::vector<Part>> groups;
  for (const auto& [part, account] : ledger.parts()) {
    if (!node_of.contains(part.store)) node_of[part.store] = NodeAround(part.store, nodes);
    const Node* node = node_of[part.store];
    groups[{node, node == nullptr ? part.store : ""}].push_back(part);
  }
  OwnKeys own_keys;
  for (const auto& [group, parts] : groups) {
    const stores::NamedKey* own = OwnKeyOf(group.first, parts, keys, ledger);
    if (own == nullptr) continue;
    for (const Part& part : parts) {
      own_keys[part.store] = own;
      for (const stores::NamedKey& key : keys.all()) {
        if (!keys.IsRetired(key) && !keys.IsMisread(key) && !keys.AreOneKey(key, *own))
          ledger.Blame(part, key, kKeyOfOtherNode);
      }
    }
  }
  return own_keys;
}

bool BlameKnownKeys(bool is_stan, const Keys& keys, Ledger& ledger) {
  bool is_any_used = false;
  for (const stores::NamedKey& key : keys.all()) {
    const auto kind = keys::WhyKnown(key.key);
    if (!kind || (is_stan && keys::IsWipedKey(key.key))) continue;
    is_any_used |= ledger.DecryptedBy(key).bytes > 0;
    const Cause& cause = kind == keys::KnownKey::kUnexpanded ? kUnexpandedKey
                         : kind == keys::KnownKey::kShort    ? kShortKey
                                                             : kPlaceholderKey;
    for (const auto& [part, account] : ledger.parts()) ledger.Blame(part, key, cause);
  }
  return is_any_used;
}

void EnterKnownKeys(const std::string& store, bool is_stan, const Keys& keys, Ledger& ledger) {
  const bool is_any_used = BlameKnownKeys(is_stan, keys, ledger);
  for (const stores::NamedKey& key : keys.all()) {
    if (keys.IsRetired(key)) continue;
    if (is_stan && keys::IsWipedKey(key.key)) {
      if (ledger.DecryptedBy(key).bytes > 0)
        return ledger.EnterUnread({store}, store, 0, kWipedCurrentKey);
    } else if (!is_any_used && key.is_exact && !keys.IsMisread(key) && keys::WhyKnown(key.key)) {
      return ledger.EnterUnread({store}, store, 0, kUnusedKnownKey);
    }
  }
}

void EnterMixedKeyForms(const std::string& store, const Keys& keys, Ledger& ledger) {
  std::vector<const stores::NamedKey*> used;
  for (const stores::NamedKey& form : keys.all()) {
    if (keys.IsRetired(form) || ledger.DecryptedBy(form).bytes == 0) continue;
    if (std::ranges::any_of(used, [&](const auto* it) { return keys.AreOneKey(*it, form); }))
      return ledger.EnterUnread({store}, store, 0, kMixedKeyForms);
    used.push_back(&form);
  }
}

}  // namespace atrest::audit
