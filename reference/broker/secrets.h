// What the state machines need from private keys and from unpredictable randomness. They hold
// neither, so a recording of these answers replays without the keys (server/recording.h).
// Errors: a Status with the text of the real server's NATS client.
// Threads: one.
#pragma once

#include <string>

#include "reference/base/status.h"

namespace atrest::broker {

class Secrets {
 public:
  virtual ~Secrets() = default;
  // Returns a text for a client to sign.
  virtual std::string NewNonce() = 0;
  // Loads the files of the streaming part, and runs its handshake with the embedded server, if
  // any. Returns the user whom its certificate names, or "".
  virtual Result<std::string> PrepareClient() = 0;
  // Returns the members of CONNECT that prove the streaming part's key, each followed by a comma.
  // This requires PrepareClient.
  virtual Result<std::string> ProveKey(const std::string& nonce) = 0;
};

}  // namespace atrest::broker
