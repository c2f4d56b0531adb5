// The current key and the retired keys of an audit, in all the forms that their files may stand
// for.
// Errors: kInvalid if the keys contradict each other. No message contains a key.
// Threads: a Keys object may be shared once it is made.
#pragma once

#include <optional>
#include <vector>

#include "harness/stores/keys/given_key.h"
#include "harness/stores/store.h"

namespace atrest::audit {

// The keys of a server's configuration. A server uses their bytes exactly as they are.
struct ConfiguredKeys {
  std::optional<keys::GivenKey> current = {};
  std::optional<keys::GivenKey> previous = {};  // It differs from the current one.
};

class Keys {
 public:
  // CURRENT has at most one distinct key. The two lists may repeat the CONFIGURED keys.
  static Result<Keys> Of(const std::vector<keys::GivenKey>& current,
                         const std::vector<keys::GivenKey>& retired,
                         const ConfiguredKeys& configured);
  // Treats all of KEYS as current, for a caller that only asks whether data is encrypted.
  explicit Keys(stores::NamedKeys keys);

  // No secret is both current and retired, so they can be tried in any order.
  const stores::NamedKeys& all() const { return all_; }
  // REQUIRES: KEY is an element of all(), and not a copy of one.
  bool IsRetired(const stores::NamedKey& key) const { return &key >= all_.data() + current_forms_; }
  // Whether KEY is another form of the configured key, which is tried only to explain a mistake.
  // REQUIRES: the same as for IsRetired.
  bool IsMisread(const stores::NamedKey& key) const {
    return is_configured_ && !key.is_exact && !IsRetired(key);
  }
  bool is_configured() const { return is_configured_; }
  bool has_current() const { return current_forms_ > 0; }
  bool has_retired() const { return all_.size() > current_forms_; }

 private:
  stores::NamedKeys all_;
  size_t current_forms_;  // They come first.
  bool is_configured_ = false;
};

}  // namespace atrest::audit
