// The one wording for advice to delete a stream from a server. It names the command that saves the
// stream first, and says what the deletion costs.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/base/shell_word.h"

namespace atrest::advice {

// Returns a clause without its full stop. A server's own backup is not advised, because it can hold
// ciphertext (js-39), and lacks a stream that the server could not load.
inline std::string SaveAndDelete(const std::string& stream) {
  const std::string name = report::ShellWord(stream);
  return "first save it from the server's files with `atrest backup STORE_DIR --stream " + name +
         " --out DIR`, and only then run `nats stream rm " + name +
         "`, which destroys all its messages and consumers";
}

}  // namespace atrest::advice
