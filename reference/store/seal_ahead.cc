#include "reference/store/seal_ahead.h"

#include <algorithm>
#include <utility>

#include "reference/base/check.h"

namespace atrest::store {

bool SealAhead::Pays(const std::vector<ByteView>& payloads) {
  // Smaller ones gain no more than it costs to hand them over.
  constexpr size_t kPayloadBytesMin = 512;
  size_t bytes = 0;
  for (const ByteView payload : payloads) bytes += payload.size();
  return payloads.size() > 1 &&
         bytes >= std::max(CipherRun::kCostMin, payloads.size() * kPayloadBytesMin);
}

SealAhead::SealAhead(env::Helper& helper, std::shared_ptr<RunCiphers> ciphers,
                     crypto::Envelope& envelope, std::vector<ByteView> payloads)
    : envelope_(envelope), nonces_(payloads.size()) {
  crypto::NonceSequence nonces = envelope.nonces();
  for (crypto::Nonce& nonce : nonces_) nonce = nonces.Next();
  run_.emplace(helper, std::move(ciphers), std::move(payloads), crypto::kOverhead,
               [this, cipher = envelope.cipher()](size_t i, ByteView payload,
                                                  crypto::KeyedCiphers& keyed, Bytes memory) {
                 return crypto::SealUnder(nonces_[i], keyed, cipher, payload, std::move(memory));
               });
}

bool SealAhead::IsNext(ByteView payload) const {
  if (!run_ || run_->is_over()) return false;
  const ByteView next = run_->next_payload();
  return next.data() == payload.data() && next.size() == payload.size();
}

Bytes SealAhead::Seal(ByteView payload) {
  if (!IsNext(payload)) run_.reset();
  if (!run_) return envelope_.Seal(payload);
  ATREST_CHECK(envelope_.nonces().Next() == nonces_[run_->taken()]);
  std::optional<Bytes> sealed = run_->TakeNext();
  ATREST_CHECK(sealed);
  return *std::move(sealed);
}

}  // namespace atrest::store
