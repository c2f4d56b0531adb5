#include "harness/stores/jetstream/sealed_file.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <algorithm>
#include <array>
#include <bit>
#include <memory>

#include "reference/base/check.h"

namespace atrest::stores::jetstream {
namespace {

constexpr size_t kSeedBytes = 32;
constexpr size_t kTagSize = 16;
constexpr size_t kAesNonce = 16;
constexpr size_t kChaChaNonce = 24;

struct FreeCipher {
  void operator()(EVP_CIPHER_CTX* context) const { EVP_CIPHER_CTX_free(context); }
};
using Context = std::unique_ptr<EVP_CIPHER_CTX, FreeCipher>;

void Require(int outcome) { ATREST_CHECK(outcome == 1); }

void QuarterRound(std::array<uint32_t, 16>& x, size_t a, size_t b, size_t c, size_t d) {
  x[a] += x[b];
  x[d] = std::rotl(x[d] ^ x[a], 16);
  x[c] += x[d];
  x[b] = std::rotl(x[b] ^ x[c], 12);
  x[a] += x[b];
  x[d] = std::rotl(x[d] ^ x[a], 8);
  x[c] += x[d];
  x[b] = std::rotl(x[b] ^ x[c], 7);
}

// HChaCha20 (draft-irtf-cfrg-xchacha, 2.2), which libcrypto lacks: the key under which ChaCha20
// with the rest of NONCE is XChaCha20.
Secret SubKey(ByteView key, ByteView nonce) {
  std::array<uint32_t, 16> x = {0x61707865, 0x3320646e, 0x79622d32, 0x6b206574};
  for (size_t i = 0; i < 8; ++i) x[4 + i] = LoadLe32(&key[4 * i]);
  for (size_t i = 0; i < 4; ++i) x[12 + i] = LoadLe32(&nonce[4 * i]);
  for (size_t i = 0; i < 10; ++i) {
    for (size_t column = 0; column < 4; ++column)
      QuarterRound(x, column, 4 + column, 8 + column, 12 + column);
    for (size_t column = 0; column < 4; ++column)
      QuarterRound(x, column, 4 + (column + 1) % 4, 8 + (column + 2) % 4, 12 + (column + 3) % 4);
  }
  Bytes out(kSeedBytes);
  for (size_t i = 0; i < 4; ++i) {
    StoreLe32(&out[4 * i], x[i]);
    StoreLe32(&out[16 + 4 * i], x[12 + i]);
  }
  Secret sub_key(out);
  OPENSSL_cleanse(out.data(), out.size());
  OPENSSL_cleanse(x.data(), sizeof x);
  return sub_key;
}

// The nonce of ChaCha20 behind COUNTER bytes that are 0.
Bytes RestOf(ByteView nonce, size_t zeros) {
  Bytes rest(zeros);
  Append(rest, nonce.subspan(16));
  return rest;
}

Context BeginUnsealing(Cipher cipher, const Secret& key, ByteView nonce) {
  const bool is_aes = cipher == Cipher::kAes;
  const Secret used = is_aes ? key : SubKey(key.view(), nonce);
  const Bytes iv = is_aes ? Bytes(nonce.begin(), nonce.end()) : RestOf(nonce, 4);
  Context context(EVP_CIPHER_CTX_new());
  Require(EVP_DecryptInit_ex(context.get(), is_aes ? EVP_aes_256_gcm() : EVP_chacha20_poly1305(),
                             nullptr, nullptr, nullptr));
  Require(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_SET_IVLEN, static_cast<int>(iv.size()),
                              nullptr));
  Require(EVP_DecryptInit_ex(context.get(), nullptr, nullptr, used.view().data(), iv.data()));
  return context;
}

Bytes UnsealPiece(const Context& context, ByteView sealed) {
  Bytes plain(sealed.size());
  int written = 0;
  if (!plain.empty()) {
    Require(EVP_DecryptUpdate(context.get(), plain.data(), &written, sealed.data(),
                              static_cast<int>(plain.size())));
  }
  return plain;
}

bool HasTag(const Context& context, ByteView expected) {
  Bytes tag(expected.begin(), expected.end());
  Require(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_SET_TAG, kTagSize, tag.data()));
  uint8_t rest[kTagSize];
  int written = 0;
  return EVP_DecryptFinal_ex(context.get(), rest, &written) == 1;
}

std::optional<Bytes> Unseal(Cipher cipher, const Secret& key, ByteView nonce, ByteView sealed) {
  if (sealed.size() < kTagSize || sealed.size() > INT32_MAX) return std::nullopt;
  const Context context = BeginUnsealing(cipher, key, nonce);
  Bytes plain = UnsealPiece(context, sealed.first(sealed.size() - kTagSize));
  if (!HasTag(context, sealed.last(kTagSize))) return std::nullopt;
  return plain;
}

}  // namespace

size_t NonceSize(Cipher cipher) { return cipher == Cipher::kAes ? kAesNonce : kChaChaNonce; }

std::optional<Cipher> CipherOfKeyFile(uint64_t size) {
  for (const Cipher cipher : {Cipher::kAes, Cipher::kChaCha}) {
    if (size == NonceSize(cipher) + kSeedBytes + kTagSize) return cipher;
  }
  return std::nullopt;
}

Secret KeyOfKeyFile(const Secret& configured, std::string_view info, std::string_view context) {
  Bytes message(info.begin(), info.end());
  Append(message, AsBytes(context));
  std::array<uint8_t, kSeedBytes> key;
  unsigned size = 0;
  ATREST_CHECK(HMAC(EVP_sha256(), configured.view().data(),
                    static_cast<int>(configured.view().size()), message.data(), message.size(),
                    key.data(), &size) != nullptr);
  Secret kept(key);
  OPENSSL_cleanse(key.data(), key.size());
  return kept;
}

std::optional<Seed> OpenKeyFile(ByteView file, const Secret& key) {
  const auto cipher = CipherOfKeyFile(file.size());
  if (!cipher) return std::nullopt;
  const ByteView nonce = file.first(NonceSize(*cipher));
  auto seed = Unseal(*cipher, key, nonce, file.subspan(nonce.size()));
  if (!seed) return std::nullopt;
  Seed opened{*cipher, Secret(*seed), Bytes(nonce.begin(), nonce.end())};
  OPENSSL_cleanse(seed->data(), seed->size());
  return opened;
}

std::optional<Bytes> OpenWithNonce(const Seed& seed, ByteView file) {
  const size_t nonce = NonceSize(seed.cipher);
  if (file.size() < nonce) return std::nullopt;
  return Unseal(seed.cipher, seed.key, file.first(nonce), file.subspan(nonce));
}

bool OpenInPieces(const Seed& seed, Source& file, uint64_t size,
                  const std::function<void(ByteView)>& take) {
  constexpr uint64_t kPieceBytes = 1 << 20;
  const size_t nonce = NonceSize(seed.cipher);
  if (size < nonce + kTagSize) return false;
  const Context context = BeginUnsealing(seed.cipher, seed.key, file.At(0, nonce));
  const uint64_t end = size - kTagSize;
  for (uint64_t at = nonce; at < end; at += kPieceBytes)
    take(UnsealPiece(context, file.At(at, static_cast<size_t>(std::min(kPieceBytes, end - at)))));
  return HasTag(context, file.At(end, kTagSize));
}

std::optional<Bytes> OpenWithout(const Seed& seed, ByteView sealed) {
  return Unseal(seed.cipher, seed.key, seed.nonce, sealed);
}

void Decrypt(const Seed& seed, uint64_t offset, Bytes& bytes) {
  if (bytes.empty()) return;
  ATREST_CHECK(bytes.size() <= INT32_MAX / 2);
  const bool is_aes = seed.cipher == Cipher::kAes;
  const uint64_t unit = is_aes ? 16 : 64;  // bytes for each step of the counter
  const Secret key = is_aes ? seed.key : SubKey(seed.key.view(), seed.nonce);
  Bytes iv = is_aes ? seed.nonce : RestOf(seed.nonce, 8);
  if (is_aes) {
    uint64_t carry = offset / unit;
    for (size_t i = iv.size(); i-- > 0 && carry > 0; carry >>= 8) {
      carry += iv[i];
      iv[i] = static_cast<uint8_t>(carry);
    }
  } else {
    StoreLe32(iv.data(), static_cast<uint32_t>(offset / unit));
  }
  const Context context(EVP_CIPHER_CTX_new());
  Require(EVP_DecryptInit_ex(context.get(), is_aes ? EVP_aes_256_ctr() : EVP_chacha20(), nullptr,
                             key.view().data(), iv.data()));
  Bytes skipped(static_cast<size_t>(offset % unit));
  int written = 0;
  if (!skipped.empty()) {
    Require(EVP_DecryptUpdate(context.get(), skipped.data(), &written, skipped.data(),
                              static_cast<int>(skipped.size())));
  }
  Require(EVP_DecryptUpdate(context.get(), bytes.data(), &written, bytes.data(),
                            static_cast<int>(bytes.size())));
}

Bytes SealWithNonce(Cipher cipher, const Secret& key, ByteView nonce, ByteView plain) {
  ATREST_CHECK(nonce.size() == NonceSize(cipher) && plain.size() <= INT32_MAX / 2);
  const bool is_aes = cipher == Cipher::kAes;
  const Secret used = is_aes ? key : SubKey(key.view(), nonce);
  const Bytes iv = is_aes ? Bytes(nonce.begin(), nonce.end()) : RestOf(nonce, 4);
  const Context context(EVP_CIPHER_CTX_new());
  Require(EVP_EncryptInit_ex(context.get(), is_aes ? EVP_aes_256_gcm() : EVP_chacha20_poly1305(),
                             nullptr, nullptr, nullptr));
  Require(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_SET_IVLEN, static_cast<int>(iv.size()),
                              nullptr));
  Require(EVP_EncryptInit_ex(context.get(), nullptr, nullptr, used.view().data(), iv.data()));
  Bytes file(nonce.begin(), nonce.end());
  file.resize(nonce.size() + plain.size() + kTagSize);
  uint8_t* const sealed = file.data() + nonce.size();
  int written = 0;
  if (!plain.empty()) {
    Require(EVP_EncryptUpdate(context.get(), sealed, &written, plain.data(),
                              static_cast<int>(plain.size())));
  }
  Require(EVP_EncryptFinal_ex(context.get(), sealed + written, &written));
  Require(
      EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_GET_TAG, kTagSize, sealed + plain.size()));
  return file;
}

}  // namespace atrest::stores::jetstream
