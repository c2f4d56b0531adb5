// The sealed payload as the specification has it (standalone.md 2.1 to 2.3), made with OpenSSL's
// libcrypto and written from that text alone: what judges the reference shares neither code nor
// library with it.
// Errors: what does not open gives nullopt. That libcrypto itself fails stops the process.
// Ownership: a Secret and an Opener wipe the keys that they hold.
// Threads: an Opener belongs to one.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "reference/base/bytes.h"

namespace atrest::stores {

using Digest32 = std::array<uint8_t, 32>;

// The byte that sealed data begins with. Persisted, do not renumber.
enum class Cipher : uint8_t { kAes = 1, kChaCha = 2 };
// "AES", "CHACHA"
const char* NameOf(Cipher cipher);
constexpr size_t kNonceBytes = 12;
constexpr size_t kOverheadBytes = 1 + kNonceBytes + 16;
using NonceBytes = std::array<uint8_t, kNonceBytes>;

// A key as somebody configured it: any bytes, used exactly as they are. Never printed: there is no
// conversion to text.
class Secret {
 public:
  Secret() = default;  // empty
  explicit Secret(ByteView bytes);
  // Valid while this Secret or a copy of it lives.
  ByteView view() const { return bytes_ ? ByteView(*bytes_) : ByteView(); }
  bool empty() const { return view().empty(); }
  friend bool operator==(const Secret& a, const Secret& b) { return Equal(a.view(), b.view()); }

 private:
  std::shared_ptr<const Bytes> bytes_;
};

// SHA-256 of the parts, one after the other.
Digest32 Sha256(std::initializer_list<ByteView> parts);

// The ways in which a server could make 32 bytes of key material from a configured key. The first
// is the right one; the others are what a server gets wrong.
enum class Derivation {
  kChannel,     // SHA-256(n zero bytes, SHA-256(K), ".", channel)
  kUnprefixed,  // the same without the zero bytes
  kPlain,       // SHA-256(K): the key of Raft logs
};
const char* NameOf(Derivation derivation);
Digest32 Derive(Derivation how, std::string_view key, std::string_view channel);

// The cipher that stored data looks sealed with: it begins with its byte and has room for nonce and
// tag.
std::optional<Cipher> SealedWith(ByteView data);
inline bool LooksSealed(ByteView data) { return SealedWith(data).has_value(); }
// REQUIRES: LooksSealed(DATA).
NonceBytes NonceOf(ByteView data);

// "AES", "CHACHA" by code byte; "" for any other.
const char* CipherOf(uint8_t code);

// PLAIN sealed with one 32-byte key.
Bytes Sealed(Cipher cipher, const Digest32& key, ByteView nonce, ByteView plain);

// Opens what was sealed with one 32-byte key, with the cipher that the code byte names.
class Opener {
 public:
  explicit Opener(const Digest32& key);
  ~Opener();
  Opener(Opener&&) noexcept;
  Opener& operator=(Opener&&) noexcept;

  // nullopt where DATA is not sealed with this key.
  std::optional<Bytes> Open(ByteView data);
  // The same into memory that the caller keeps; PLAIN means nothing where it does not open.
  bool OpenInto(ByteView data, Bytes& plain);

 private:
  struct Contexts;
  Digest32 key_;
  std::unique_ptr<Contexts> contexts_;
};

}  // namespace atrest::stores
