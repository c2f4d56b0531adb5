// Payloads that a cluster node of NATS Streaming has encrypted twice, because it has copied them
// from a leader that ran without its key (stan-20). A single server never does that: there, a
// ciphertext inside a ciphertext is what a client has published.
// Threads: pure functions.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include "harness/stores/sealing.h"

namespace atrest::stores {

enum class InnerLayer : uint8_t {
  kNone,
  kDecrypted,
  kLocked,  // It looks like the ciphertext of another node, whose key was not given.
};

// A server counts its nonces up to the sequence, and a tag is random.
inline bool LooksLikeInnerLayer(ByteView payload, uint64_t sequence) {
  constexpr size_t kTagBytes = 16;
  constexpr size_t kDistinctBytesMin = 10;
  if (!LooksSealed(payload)) return false;
  const uint64_t counter = LoadBe64(NonceOf(payload).data() + 4);
  const ByteView tag = payload.last(kTagBytes);
  return counter != 0 && counter <= sequence &&
         std::set<uint8_t>(tag.begin(), tag.end()).size() >= kDistinctBytesMin &&
         std::ranges::any_of(tag, [](uint8_t byte) { return byte >= 0x80; });
}

// `payload` has been decrypted once. Decrypts it for as long as one of the openers can.
template <typename Openers>
InnerLayer RemoveInnerLayers(Openers& openers, uint64_t sequence, Bytes& payload) {
  const size_t size = payload.size();
  const auto decrypts = [&](Opener& opener) {
    std::optional<Bytes> inner = opener.Open(payload);
    if (!inner) return false;
    payload = *std::move(inner);
    return true;
  };
  for (size_t layers = size / kOverheadBytes; layers > 0 && LooksSealed(payload); --layers) {
    if (std::ranges::none_of(openers, decrypts)) break;
  }
  if (LooksLikeInnerLayer(payload, sequence)) return InnerLayer::kLocked;
  return payload.size() < size ? InnerLayer::kDecrypted : InnerLayer::kNone;
}

}  // namespace atrest::stores
