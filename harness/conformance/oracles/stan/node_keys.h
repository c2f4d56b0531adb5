// Which nodes of a NATS Streaming cluster run, with which key, and which key their data needs.
// A single server is a cluster of one node. Keys are numbered, so that messages need not copy them.
// Threads: values.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

namespace atrest::judge {

using KeyId = size_t;
inline constexpr KeyId kWithoutKey = 0;

struct NodeKey {
  std::string name;  // It is empty for a single server.
  bool runs = false;
  KeyId key = kWithoutKey;  // This and the cipher are those of its latest start.
  std::string cipher = {};
  KeyId first_key = kWithoutKey;  // The first that it was given, to which it may convert plaintext.
  KeyId right_key = kWithoutKey;  // The first under which it has stored something.
  bool has_data = false;
  bool lags = false;  // It has missed a write.
  // It has also written under a wrong key or without one, where 0.25.6 is known to allow that.
  bool is_mixed = false;
  std::string snapshots = {};  // The names of those that it had at a start with the wrong key.

  bool has_wrong_key() const { return right_key != kWithoutKey && key != right_key; }
};

class NodeKeys {
 public:
  // `count` is 0 for a single server.
  explicit NodeKeys(size_t count) : nodes_(std::max<size_t>(count, 1)) {
    for (size_t i = 0; i < count; ++i) nodes_[i].name = std::string(1, static_cast<char>('a' + i));
  }

  KeyId IdOf(const std::string& key) {
    const auto id = static_cast<KeyId>(std::ranges::find(keys_, key) - keys_.begin());
    if (id == keys_.size()) keys_.push_back(key);
    return id;
  }

  std::vector<NodeKey>& all() { return nodes_; }
  const std::vector<NodeKey>& all() const { return nodes_; }
  // Returns null for a role, and for the empty name in a cluster.
  const NodeKey* Named(const std::string& name) const {
    const auto found = std::ranges::find(nodes_, name, &NodeKey::name);
    return found == nodes_.end() ? nullptr : &*found;
  }
  size_t IndexOf(const NodeKey& node) const { return static_cast<size_t>(&node - nodes_.data()); }

  size_t Running() const {
    return static_cast<size_t>(std::ranges::count(nodes_, true, &NodeKey::runs));
  }
  bool HasMajority() const { return 2 * Running() > nodes_.size(); }
  // Any node that runs may lead, so what a client is owed must hold for each of them.
  template <typename Predicate>
  bool AllRunning(Predicate holds) const {
    return std::ranges::all_of(nodes_, [&](const NodeKey& it) { return !it.runs || holds(it); });
  }
  bool RunsWithWrongKey() const {
    return !AllRunning([](const NodeKey& node) { return !node.has_wrong_key(); });
  }

 private:
  std::vector<NodeKey> nodes_;
  std::vector<std::string> keys_ = {""};
};

}  // namespace atrest::judge
