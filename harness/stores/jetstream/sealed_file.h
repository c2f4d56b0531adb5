// What JetStream seals with, made with OpenSSL's libcrypto: AES-256-GCM with nonces of 16 bytes and
// XChaCha20-Poly1305 with 24, and for blocks the stream ciphers below them.
// A key file (meta.key, N.key) is a nonce and a random seed, sealed with a key that comes from the
// configured one and the names of stream and block. All else is sealed with such a seed.
// Errors: nullopt for what does not open. Threads: pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "harness/stores/sealing.h"
#include "harness/stores/source.h"

namespace atrest::stores::jetstream {

struct Seed {
  Cipher cipher = Cipher::kAes;
  Secret key;
  Bytes nonce;  // of the key file, and of the block that belongs to it
};

// By the size of a key file, which alone says so; nullopt for any other size.
std::optional<Cipher> CipherOfKeyFile(uint64_t size);

// The key of a key file: INFO is the account, or the Raft group; CONTEXT names what it is for, such
// as "STREAM:1".
Secret KeyOfKeyFile(const Secret& configured, std::string_view info, std::string_view context);
std::optional<Seed> OpenKeyFile(ByteView file, const Secret& key);

// A whole file that begins with its nonce.
std::optional<Bytes> OpenWithNonce(const Seed& seed, ByteView file);
// The same for the first SIZE bytes of a large FILE. TAKE gets the plaintext piece by piece, which
// is garbage unless the result is true.
bool OpenInPieces(const Seed& seed, Source& file, uint64_t size,
                  const std::function<void(ByteView)>& take);
// One that is sealed with the nonce of the key file.
std::optional<Bytes> OpenWithout(const Seed& seed, ByteView sealed);

// BYTES of a block, from OFFSET on, in clear; of one in clear, encrypted.
void Decrypt(const Seed& seed, uint64_t offset, Bytes& bytes);

size_t NonceSize(Cipher cipher);
// A whole file: NONCE, and PLAIN sealed with it. The seed of a key file is sealed so, too.
Bytes SealWithNonce(Cipher cipher, const Secret& key, ByteView nonce, ByteView plain);

}  // namespace atrest::stores::jetstream
