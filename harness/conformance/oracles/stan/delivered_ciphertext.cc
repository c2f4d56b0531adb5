#include "harness/conformance/oracles/stan/delivered_ciphertext.h"

#include "harness/conformance/oracles/model/finding.h"
#include "harness/conformance/oracles/stan/kept_state.h"
#include "harness/stores/sealing.h"

namespace atrest::judge {
namespace {

constexpr size_t kTriedMax = 8;

}  // namespace

std::vector<DeliveredCiphertext> CiphertextsIn(const verdict::Read& read,
                                               const std::map<std::string, std::string>& keys) {
  std::vector<DeliveredCiphertext> found;
  size_t tried = 0;
  for (const verdict::Delivery& delivery : read.deliveries) {
    const ByteView bytes = AsBytes(delivery.payload);
    if (!stores::LooksSealed(bytes) || bytes.size() < stores::kOverheadBytes) continue;
    if (++tried > kTriedMax) break;
    for (const auto& [name, key] : keys) {
      stores::Opener opener(stores::Derive(stores::Derivation::kChannel, key, delivery.subject));
      const auto plaintext = opener.Open(bytes);
      if (!plaintext) continue;
      found.push_back({delivery.sequence, oracle::Show(delivery.payload),
                       "the ciphertext of " + oracle::Show(std::string(AsText(*plaintext))) +
                           " under the key <" + name + ">"});
      break;
    }
  }
  return found;
}

std::vector<DeliveredCiphertext> UndecryptedIn(const verdict::Read& read, const KeptState& state) {
  std::vector<DeliveredCiphertext> found;
  const auto lacks_key = [](const NodeKey& it) {
    return it.key == kWithoutKey && it.has_wrong_key();
  };
  if (!state.nodes().AllRunning(lacks_key)) return found;
  for (const verdict::Delivery& delivery : read.deliveries) {
    const std::string shown = oracle::Show(delivery.payload);
    if (found.size() == kTriedMax || !shown.starts_with("hex ") ||
        state.WasPublished(delivery.subject, delivery.sequence, delivery.payload))
      continue;
    found.push_back({delivery.sequence, shown,
                     "what seems to be its ciphertext (" + std::to_string(delivery.payload.size()) +
                         " bytes)"});
  }
  return found;
}

std::string WithCiphertextsNamed(std::string text, const std::vector<DeliveredCiphertext>& all) {
  for (const DeliveredCiphertext& one : all) {
    const size_t at = text.find(one.shown);
    if (at != std::string::npos) text.replace(at, one.shown.size(), one.description);
  }
  return text;
}

}  // namespace atrest::judge
