// Decides which bytes of a key file are the key, if the key has not encrypted anything yet and so
// cannot be tried. The result is one of the readings of key_readings.h.
// Errors: kInvalid if the file could mean several keys. No message contains a part of the file.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>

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

// Returns the string that a server takes from an environment variable with this VALUE. A server
// parses the value like a part of its configuration, and does not start unless it finds a string.
// IS_RECENT selects the syntax of nats-server 2.15.
std::optional<std::string> StringInVariable(const std::string& value, bool is_recent = false);
// Says how to quote a key so that a server takes it unchanged from the variable NAME.
std::string QuotingAdvice(const std::string& name);

// Returns whole sentences if a server would misread KEY in a variable.
std::optional<std::string> WarningAboutNewKey(const stores::Secret& key);

}  // namespace atrest::keys
