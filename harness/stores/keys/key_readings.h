// What people mean by a key file: the key without the line end that an editor adds, the value of a
// NAME=value line, the encryption_key of a server's configuration, a secret in base64. A server
// takes a key's bytes exactly as they are, so none of this is a guess to act on in silence: each
// reading has a name, and whoever uses one says so.
// Errors: none; text that cannot be read some way has no such reading. Nothing here prints a key,
// or a part of a file that may be one.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/sealing.h"

namespace atrest::keys {

struct KeyReading {
  std::string how;  // "without its line end"
  stores::Secret key;
};

// What GIVEN may stand for besides its exact bytes, the likeliest first; each key once, none empty.
std::vector<KeyReading> OtherReadings(const stores::Secret& given);

}  // namespace atrest::keys
