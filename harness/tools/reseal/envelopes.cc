#include "harness/tools/reseal/envelopes.h"

#include <span>
#include <utility>

namespace atrest::reseal {
namespace {

constexpr size_t kNoncePrefixBytes = 4;

}  // namespace

Envelopes::Envelopes(Work& work, stores::Derivation derivation, std::string name)
    : work_(work), derivation_(derivation), name_(std::move(name)) {
  const auto derive = [&](const stores::NamedKey& key) {
    return stores::Derive(derivation, AsText(key.key.view()), name_);
  };
  for (const stores::NamedKey& key : work.request.store.keys) openers_.emplace_back(derive(key));
  if (!work.request.key) return;
  new_key_ = derive(*work.request.key);
  new_opener_.emplace(new_key_);
  work.env.entropy.Fill(std::span(nonce_).first(kNoncePrefixBytes));
}

Result<ByteView> Envelopes::Open(uint64_t number, ByteView stored) {
  const auto cipher = stores::SealedWith(stored);
  if (!cipher) return stored;
  for (size_t i = 0; i < openers_.size(); ++i) {
    const size_t tried = (last_opener_.value_or(0) + i) % openers_.size();
    if (!openers_[tried].OpenInto(stored, plain_)) continue;
    if (last_opener_ != tried) work_.summary.opened_by.insert(work_.request.store.keys[tried].name);
    last_opener_ = tried;
    last_cipher_ = *cipher;
    return ByteView(plain_);
  }
  // No command of a Raft log in clear begins like a sealed one.
  const bool is_message = derivation_ == stores::Derivation::kChannel;
  if (is_message && work_.request.as_stored) return stored;
  return Status(Code::kInvalid,
                "none of the given keys decrypts " +
                    std::string(is_message ? "message " : "entry ") + std::to_string(number) +
                    " of " + name_ +
                    "; pass every key that the store has used, each with its own --key-file" +
                    (is_message ? ". If that message was never encrypted, add --as-stored" : ""));
}

ByteView Envelopes::Seal(uint64_t number, ByteView plain) {
  // Servers leave empty payloads as they are.
  if (!new_opener_ || plain.empty()) return plain;
  const stores::Cipher cipher = work_.request.cipher.value_or(last_cipher_);
  if (!sealer_ || sealer_->cipher() != cipher) sealer_.emplace(cipher, new_key_);
  StoreBe64(nonce_.data() + kNoncePrefixBytes, number);
  sealer_->SealInto(nonce_, plain, sealed_);
  return sealed_;
}

Result<ByteView> Envelopes::OpenWritten(ByteView stored) {
  if (!new_opener_ || stored.empty()) return stored;
  const auto cipher = stores::SealedWith(stored);
  const bool is_wanted = cipher && cipher == work_.request.cipher.value_or(*cipher);
  if (!is_wanted || !new_opener_->OpenInto(stored, plain_)) return NotAsWritten(name_);
  return ByteView(plain_);
}

}  // namespace atrest::reseal
