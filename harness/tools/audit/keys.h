// The current keys and the retired keys of an audit, in all the forms that their files may stand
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
  // CONFIGURED has an element for each node that may have a key of its own, so CURRENT has at most
  // one distinct key if there is only one. The two lists may repeat the configured keys.
  static Result<Keys> Of(const std::vector<keys::GivenKey>& current,
                         const std::vector<keys::GivenKey>& retired,
                         const std::vector<ConfiguredKeys>& configured);
  // Treats all of KEYS as current, for a caller that only asks whether data is encrypted.
  explicit Keys(stores::NamedKeys keys);

  // No secret is both current and retired, so they can be tried in any order.
  const stores::NamedKeys& all() const { return all_; }
  // REQUIRES: KEY is an element of all(), and not a copy of one.
  bool IsRetired(const stores::NamedKey& key) const { return &key >= all_.data() + roles_.size(); }
  // Whether KEY is what a configured key was meant to be, such as another form of it. It is tried
  // only to explain a mistake. REQUIRES: the same as for IsRetired.
  bool IsMisread(const stores::NamedKey& key) const {
    return !IsRetired(key) && RoleOf(key).is_misread;
  }
  // Whether two elements of all() that are not retired are forms of the same key.
  bool AreOneKey(const stores::NamedKey& a, const stores::NamedKey& b) const {
    return RoleOf(a).first_form == RoleOf(b).first_form;
  }
  // Whether the nodes have different current keys.
  bool has_several() const { return has_several_; }
  bool is_configured() const { return is_configured_; }
  bool has_current() const { return !roles_.empty(); }
  bool has_retired() const { return all_.size() > roles_.size(); }

 private:
  struct Role {
    size_t first_form = 0;  // The position of its key's exact form.
    bool is_misread = false;
  };

  const Role& RoleOf(const stores::NamedKey& key) const {
    return roles_[static_cast<size_t>(&key - all_.data())];
  }
  void AddKey(const stores::NamedKeys& forms, bool is_misread);
  Status AddGivenKeys(const std::vector<keys::GivenKey>& current,
                      const std::vector<ConfiguredKeys>& configured);

  stores::NamedKeys all_;
  std::vector<Role> roles_;  // Of the forms that are not retired, which come first.
  bool is_configured_ = false;
  bool has_several_ = false;
};

}  // namespace atrest::audit
