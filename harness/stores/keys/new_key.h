// Decides which bytes of a key file are the key, if the key has not encrypted anything yet and so
// cannot be tried. The result is one of the readings of key_readings.h.
// Errors: kInvalid if the file could mean several keys. No message contains a part of the file.
// Threads: a pure function.
#pragma once

#include "harness/stores/sealing.h"
#include "reference/base/status.h"

namespace atrest::keys {

struct NewKey {
  stores::Secret key;
  // Quotes or whitespace were removed, although they could have been meant as part of the key.
  bool is_doubtful = false;
};

// Removes what an editor adds. Of a setting whose name has the word "key", takes only the value.
Result<NewKey> ReadNewKey(const stores::Secret& file);

// Returns a FILE of settings without its comment lines, which may hold old keys, and any other file
// unchanged. Fails if the settings have several keys.
Result<stores::Secret> WithOnlyOneKey(const stores::Secret& file);

}  // namespace atrest::keys
