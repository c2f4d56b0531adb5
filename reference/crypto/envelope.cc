#include "reference/crypto/envelope.h"

#include <algorithm>
#include <string>
#include <utility>

#include "reference/base/fault.h"
#include "reference/crypto/envelope_faults.h"

namespace atrest::crypto {
namespace {

constexpr size_t kHeaderSize = 1 + kNonceSize;

Status NotSealed(size_t size) {
  return Status(Code::kCorrupt,
                "trying to decrypt data that is not (len=" + std::to_string(size) + ")");
}

Status NotAuthentic(Cipher cipher) {
  return Status(Code::kCorrupt, cipher == Cipher::kAes
                                    ? "cipher: message authentication failed"
                                    : "chacha20poly1305: message authentication failed");
}

}  // namespace

bool HasCode(ByteView stored) {
  return !stored.empty() && (stored[0] == static_cast<uint8_t>(Cipher::kAes) ||
                             stored[0] == static_cast<uint8_t>(Cipher::kChaCha));
}

Bytes SealUnder(const Nonce& nonce, KeyedCiphers& ciphers, Cipher cipher, ByteView plaintext) {
  Bytes sealed;
  sealed.reserve(plaintext.size() + kOverhead);
  sealed.push_back(static_cast<uint8_t>(cipher));
  Append(sealed, nonce);
  ciphers.For(Aead::Direction::kSeal, cipher).Seal(nonce, plaintext, sealed);
  return sealed;
}

Result<Bytes> OpenWith(KeyedCiphers& ciphers, ByteView stored) {
  const bool is_plain = !stored.empty() && !HasCode(stored);  // stored while encryption was off
  if (is_plain) return Bytes(stored.begin(), stored.end());
  if (stored.size() <= kHeaderSize) return NotSealed(stored.size());
  const auto cipher = static_cast<Cipher>(stored[0]);
  if (stored.size() < kOverhead) return NotAuthentic(cipher);
  Nonce nonce;
  std::ranges::copy(stored.subspan(1, kNonceSize), nonce.begin());
  Bytes plaintext;
  Aead& opener = ciphers.For(Aead::Direction::kOpen, cipher);
  if (!opener.Open(nonce, stored.subspan(kHeaderSize), plaintext)) return NotAuthentic(cipher);
  return plaintext;
}

Envelope::Envelope(Cipher cipher, Secret derived_key, NonceSequence nonces)
    : ciphers_(std::make_unique<KeyedCiphers>(std::move(derived_key))),
      cipher_(cipher),
      nonces_(nonces) {}

Bytes Envelope::Seal(ByteView plaintext) {
  const Nonce nonce = nonces_.Next();
  if (fault::IsAny()) return faults::SealUnder(nonce, *ciphers_, cipher_, plaintext);
  return SealUnder(nonce, *ciphers_, cipher_, plaintext);
}

Result<Bytes> Envelope::Open(ByteView stored) const {
  if (fault::IsAny()) return faults::OpenWith(*ciphers_, cipher_, stored);
  return OpenWith(*ciphers_, stored);
}

}  // namespace atrest::crypto
