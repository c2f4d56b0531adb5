// The current key and the retired keys of an audit, in all the forms that their files may stand
// for.
// Errors: kInvalid if the keys contradict each other. No message contains a key.
// Threads: a Keys object may be shared once it is made.
#pragma once

#include <vector>

#include "harness/stores/keys/given_key.h"
#include "harness/stores/store.h"

namespace atrest::audit {

class Keys {
 public:
  // CURRENT has at most one distinct key.
  static Result<Keys> Of(const std::vector<keys::GivenKey>& current,
                         const std::vector<keys::GivenKey>& retired);
  // Treats all of KEYS as current, for a caller that only asks whether data is encrypted.
  explicit Keys(stores::NamedKeys keys);

  // No secret is both current and retired, so they can be tried in any order.
  const stores::NamedKeys& all() const { return all_; }
  // REQUIRES: KEY is an element of all(), and not a copy of one.
  bool IsRetired(const stores::NamedKey& key) const { return &key >= all_.data() + current_forms_; }
  bool has_current() const { return current_forms_ > 0; }
  bool has_retired() const { return all_.size() > current_forms_; }

 private:
  stores::NamedKeys all_;
  size_t current_forms_;  // They come first.
};

}  // namespace atrest::audit
