#include "harness/stores/sealing.h"

#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <algorithm>

#include "harness/stores/sealer.h"
#include "reference/base/check.h"

namespace atrest::stores {
namespace {

constexpr int kTagBytes = 16;

struct FreeContext {
  void operator()(EVP_CIPHER_CTX* context) const { EVP_CIPHER_CTX_free(context); }
  void operator()(EVP_MD_CTX* context) const { EVP_MD_CTX_free(context); }
};
using CipherContext = std::unique_ptr<EVP_CIPHER_CTX, FreeContext>;
using DigestContext = std::unique_ptr<EVP_MD_CTX, FreeContext>;

// Fetched once: libcrypto's look-up by name costs more than a small payload.
const EVP_CIPHER* CipherFor(Cipher cipher) {
  static const EVP_CIPHER* const kAes = EVP_CIPHER_fetch(nullptr, "AES-256-GCM", nullptr);
  static const EVP_CIPHER* const kChacha = EVP_CIPHER_fetch(nullptr, "ChaCha20-Poly1305", nullptr);
  return cipher == Cipher::kAes ? kAes : kChacha;
}

const EVP_MD* Sha256Method() {
  static const EVP_MD* const kMethod = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  return kMethod;
}

void MustWork(int outcome) { ATREST_CHECK(outcome == 1); }

}  // namespace

Digest32 Sha256(std::initializer_list<ByteView> parts) {
  thread_local DigestContext context(EVP_MD_CTX_new());
  Digest32 digest;
  MustWork(EVP_DigestInit_ex(context.get(), Sha256Method(), nullptr));
  for (const ByteView part : parts) {
    MustWork(EVP_DigestUpdate(context.get(), part.data(), part.size()));
  }
  MustWork(EVP_DigestFinal_ex(context.get(), digest.data(), nullptr));
  return digest;
}

const char* NameOf(Derivation derivation) {
  switch (derivation) {
    case Derivation::kChannel:
      return "the channel's derivation";
    case Derivation::kUnprefixed:
      return "the derivation without its zero bytes";
    case Derivation::kPlain:
      return "plain SHA-256, as in Raft logs";
  }
  return "";
}

Digest32 Derive(Derivation how, std::string_view key, std::string_view channel) {
  const Digest32 master = Sha256({AsBytes(key)});
  if (how == Derivation::kPlain) return master;
  const Bytes zeros(how == Derivation::kChannel ? master.size() + 1 + channel.size() : 0);
  return Sha256({zeros, master, AsBytes("."), AsBytes(channel)});
}

Secret::Secret(ByteView bytes)
    : bytes_(new Bytes(bytes.begin(), bytes.end()), [](Bytes* wiped) {
        OPENSSL_cleanse(wiped->data(), wiped->size());
        delete wiped;
      }) {}

const char* NameOf(Cipher cipher) { return cipher == Cipher::kAes ? "AES" : "CHACHA"; }

std::optional<Cipher> SealedWith(ByteView data) {
  if (data.size() < kOverheadBytes || *CipherOf(data[0]) == '\0') return std::nullopt;
  return static_cast<Cipher>(data[0]);
}

NonceBytes NonceOf(ByteView data) {
  NonceBytes nonce;
  std::ranges::copy(data.subspan(1, kNonceBytes), nonce.begin());
  return nonce;
}

const char* CipherOf(uint8_t code) {
  for (const Cipher cipher : {Cipher::kAes, Cipher::kChaCha}) {
    if (code == static_cast<uint8_t>(cipher)) return NameOf(cipher);
  }
  return "";
}

Sealer::Sealer(Cipher cipher, const Digest32& key)
    : cipher_(cipher), context_(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free) {
  MustWork(EVP_EncryptInit_ex(context_.get(), CipherFor(cipher), nullptr, key.data(), nullptr));
}

void Sealer::SealInto(ByteView nonce, ByteView plain, Bytes& sealed) {
  EVP_CIPHER_CTX* const context = context_.get();
  MustWork(EVP_EncryptInit_ex(context, nullptr, nullptr, nullptr, nonce.data()));
  const size_t begin = 1 + nonce.size();
  sealed.resize(begin + plain.size() + kTagBytes);
  sealed[0] = static_cast<uint8_t>(cipher_);
  std::ranges::copy(nonce, sealed.begin() + 1);
  int written = 0;
  if (!plain.empty()) {
    MustWork(EVP_EncryptUpdate(context, sealed.data() + begin, &written, plain.data(),
                               static_cast<int>(plain.size())));
  }
  uint8_t* const tag = sealed.data() + begin + plain.size();
  MustWork(EVP_EncryptFinal_ex(context, tag, &written));
  MustWork(EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, kTagBytes, tag));
}

Bytes Sealed(Cipher cipher, const Digest32& key, ByteView nonce, ByteView plain) {
  Bytes sealed;
  Sealer(cipher, key).SealInto(nonce, plain, sealed);
  return sealed;
}

struct Opener::Contexts {
  std::array<CipherContext, 2> by_code;
};

Opener::Opener(const Digest32& key) : key_(key), contexts_(std::make_unique<Contexts>()) {}
Opener::~Opener() { OPENSSL_cleanse(key_.data(), key_.size()); }
Opener::Opener(Opener&&) noexcept = default;
Opener& Opener::operator=(Opener&&) noexcept = default;

std::optional<Bytes> Opener::Open(ByteView data) {
  Bytes plain;
  if (!OpenInto(data, plain)) return std::nullopt;
  return plain;
}

bool Opener::OpenInto(ByteView data, Bytes& plain) {
  const std::optional<Cipher> cipher = SealedWith(data);
  if (!cipher) return false;
  CipherContext& kept = contexts_->by_code[*cipher == Cipher::kAes ? 0 : 1];
  if (!kept) {
    kept.reset(EVP_CIPHER_CTX_new());
    MustWork(EVP_DecryptInit_ex(kept.get(), CipherFor(*cipher), nullptr, key_.data(), nullptr));
  }
  EVP_CIPHER_CTX* context = kept.get();
  const ByteView sealed = data.subspan(1 + kNonceBytes);
  const size_t size = sealed.size() - kTagBytes;
  if (size > INT32_MAX) return false;
  // The tag goes with the nonce: each call makes libcrypto look up its parameters by name.
  std::array<uint8_t, kTagBytes> tag;
  std::ranges::copy(sealed.last(kTagBytes), tag.begin());
  const OSSL_PARAM with_tag[] = {
      OSSL_PARAM_octet_string(OSSL_CIPHER_PARAM_AEAD_TAG, tag.data(), tag.size()), OSSL_PARAM_END};
  MustWork(EVP_DecryptInit_ex2(context, nullptr, nullptr, data.data() + 1, with_tag));
  plain.resize(size);
  int written = 0;
  if (size > 0) {
    MustWork(
        EVP_DecryptUpdate(context, plain.data(), &written, sealed.data(), static_cast<int>(size)));
  }
  uint8_t rest[kTagBytes];
  return EVP_DecryptFinal_ex(context, rest, &written) == 1;
}

}  // namespace atrest::stores
