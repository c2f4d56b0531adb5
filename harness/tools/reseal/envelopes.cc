#include "harness/tools/reseal/envelopes.h"

#include <array>
#include <utility>

#include "harness/stores/encode.h"

namespace atrest::reseal {

Envelopes::Envelopes(Work& work, stores::Derivation derivation, std::string name)
    : work_(work), derivation_(derivation), name_(std::move(name)) {
  const auto derive = [&](const stores::NamedKey& key) {
    return stores::Derive(derivation, AsText(key.key.view()), name_);
  };
  for (const stores::NamedKey& key : work.request.store.keys) openers_.emplace_back(derive(key));
  if (!work.request.key) return;
  new_key_ = derive(*work.request.key);
  new_opener_.emplace(new_key_);
  std::array<uint8_t, sizeof nonce_prefix_> random{};
  work.env.entropy.Fill(random);
  nonce_prefix_ = LoadLe32(random.data());
}

Result<Bytes> Envelopes::Open(uint64_t number, ByteView stored) {
  const auto cipher = stores::SealedWith(stored);
  if (!cipher) return Bytes(stored.begin(), stored.end());
  for (size_t i = 0; i < openers_.size(); ++i) {
    const size_t tried = (last_opener_ + i) % openers_.size();
    auto plain = openers_[tried].Open(stored);
    if (!plain) continue;
    last_opener_ = tried;
    last_cipher_ = *cipher;
    work_.summary.opened_by.insert(work_.request.store.keys[tried].name);
    return std::move(*plain);
  }
  // No command of a Raft log in clear begins like a sealed one.
  const bool is_message = derivation_ == stores::Derivation::kChannel;
  if (is_message && work_.request.as_stored) return Bytes(stored.begin(), stored.end());
  return Status(Code::kInvalid,
                "none of the given keys decrypts " +
                    std::string(is_message ? "message " : "entry ") + std::to_string(number) +
                    " of " + name_ +
                    "; pass every key that the store has used, each with its own --key-file" +
                    (is_message ? ". If that message was never encrypted, add --as-stored" : ""));
}

Bytes Envelopes::Seal(uint64_t number, ByteView plain) const {
  // Servers leave empty payloads as they are.
  if (!new_opener_ || plain.empty()) return {plain.begin(), plain.end()};
  return stores::Sealed(work_.request.cipher.value_or(last_cipher_), new_key_,
                        stores::Nonce(nonce_prefix_, number), plain);
}

Result<Bytes> Envelopes::OpenWritten(ByteView stored) {
  if (!new_opener_ || stored.empty()) return Bytes(stored.begin(), stored.end());
  const auto cipher = stores::SealedWith(stored);
  const bool is_wanted = cipher && cipher == work_.request.cipher.value_or(*cipher);
  auto plain = is_wanted ? new_opener_->Open(stored) : std::nullopt;
  if (!plain) return NotAsWritten(name_);
  return std::move(*plain);
}

}  // namespace atrest::reseal
