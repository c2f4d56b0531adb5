// Recognises a payload that a server has delivered without decrypting it.
// Threads: pure functions.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/scenario/verdict/observation.h"

namespace atrest::judge {

class KeptState;

struct DeliveredCiphertext {
  uint64_t sequence = 0;
  std::string shown;        // How traces and findings show its bytes.
  std::string description;  // An example is: the ciphertext of "abc" under the key <K>.
};

// Looks only at the first few deliveries that begin like a ciphertext. `keys` are by name.
std::vector<DeliveredCiphertext> CiphertextsIn(const verdict::Read& read,
                                               const std::map<std::string, std::string>& keys);

// Nobody can open the envelope of an opaque format. These deliveries come from a server without its
// key, and are binary and not what was published.
std::vector<DeliveredCiphertext> UndecryptedIn(const verdict::Read& read, const KeptState& state);

// Puts the descriptions in place of the bytes.
std::string WithCiphertextsNamed(std::string text, const std::vector<DeliveredCiphertext>& all);

}  // namespace atrest::judge
