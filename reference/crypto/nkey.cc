#include "reference/crypto/nkey.h"

#include <botan/base32.h>
#include <botan/base64.h>
#include <botan/ed25519.h>
#include <botan/pubkey.h>
#include <botan/rng.h>

#include <algorithm>
#include <cctype>
#include <exception>
#include <memory>
#include <vector>

#include "reference/crypto/base64.h"

namespace atrest::crypto {
namespace {

using NkeyBytes = Botan::secure_vector<uint8_t>;

constexpr size_t kNkeyBytes = 32;
constexpr uint8_t kUserPrefix[] = {0xA0};
constexpr uint8_t kUserSeedPrefix[] = {0x95, 0x00};

// Appends a CRC-16/XMODEM, and encodes the whole in base32.
std::string EncodeNkey(ByteView prefix, ByteView key) {
  NkeyBytes bytes(prefix.size() + key.size());
  std::ranges::copy(key, std::ranges::copy(prefix, bytes.begin()).out);
  uint32_t crc = 0;
  for (const uint8_t byte : bytes) {
    crc ^= uint32_t{byte} << 8;
    for (int bit = 0; bit < 8; ++bit) crc = (crc << 1) ^ ((crc & 0x8000) != 0 ? 0x1021 : 0);
  }
  bytes.push_back(static_cast<uint8_t>(crc));
  bytes.push_back(static_cast<uint8_t>(crc >> 8));
  std::string text = Botan::base32_encode(bytes);
  std::erase(text, '=');
  return text;
}

// Returns no bytes unless TEXT is the encoding of a key with PREFIX.
NkeyBytes DecodeNkey(ByteView prefix, std::string_view text) try {
  if (text.size() != ((prefix.size() + kNkeyBytes + 2) * 8 + 4) / 5) return {};
  // Zero digits complete the last group of eight.
  const NkeyBytes bytes =
      Botan::base32_decode(std::string(text) + std::string((8 - text.size() % 8) % 8, 'A'));
  if (bytes.size() < prefix.size() + kNkeyBytes) return {};
  const ByteView key = ByteView(bytes).subspan(prefix.size(), kNkeyBytes);
  return EncodeNkey(prefix, key) == text ? NkeyBytes(key.begin(), key.end()) : NkeyBytes();
} catch (const std::exception&) {
  return {};
}

// Like Go's client, this keeps a byte order mark and spaces. The last line has no line end.
std::vector<std::string_view> LinesOfKeyFile(std::string_view file) {
  std::vector<std::string_view> lines;
  for (size_t at = 0; at <= file.size();) {
    std::string_view line = file.substr(at, file.find('\n', at) - at);
    at += line.size() + 1;
    if (line.ends_with('\r')) line.remove_suffix(1);
    lines.push_back(line);
  }
  return lines;
}

// Returns the words that stand alone between two complete lines of the form "---…---".
std::vector<std::string_view> FramedWords(const std::vector<std::string_view>& lines) {
  const auto is_frame = [](std::string_view line) {
    return line.ends_with("---") && line.find("---") + 6 <= line.size();
  };
  const auto is_in_word = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.' || c == '=';
  };
  std::vector<std::string_view> words;
  for (size_t i = 1; i + 2 < lines.size(); ++i) {
    if (!is_frame(lines[i - 1]) || !is_frame(lines[i + 1]) || !lines[i + 1].starts_with("---") ||
        lines[i].empty() || !std::ranges::all_of(lines[i], is_in_word))
      continue;
    words.push_back(lines[i]);
    i += 2;
  }
  return words;
}

bool BeginsLikeSeed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
  return text.starts_with("SO") || text.starts_with("SA") || text.starts_with("SU");
}

// Keys are destroyed only through their base class, which rules out std::make_unique. Otherwise
// clang emits a destructor that displaces the one in a static Botan from g++, but lacks its thunks.
std::unique_ptr<Botan::Private_Key> KeyOfSeed(const Secret& seed) {
  return std::unique_ptr<Botan::Private_Key>(
      new Botan::Ed25519_PrivateKey(NkeyBytes(seed.view().begin(), seed.view().end())));
}

}  // namespace

bool IsUserNkey(std::string_view text) { return !DecodeNkey(kUserPrefix, text).empty(); }

bool VerifyNkey(std::string_view public_key, std::string_view nonce,
                std::string_view signature) try {
  constexpr size_t kSignatureDigits = 86;
  if (signature.ends_with("==")) signature.remove_suffix(2);
  const NkeyBytes key = DecodeNkey(kUserPrefix, public_key);
  if (key.empty() || signature.size() != kSignatureDigits) return false;
  std::string standard = std::string(signature) + "==";
  std::ranges::replace(standard, '-', '+');
  std::ranges::replace(standard, '_', '/');
  const NkeyBytes bytes = Botan::base64_decode(standard);
  const std::unique_ptr<Botan::Public_Key> verifying(
      new Botan::Ed25519_PublicKey(key.data(), key.size()));
  return Botan::PK_Verifier(*verifying, "Pure")
      .verify_message(AsBytes(nonce).data(), nonce.size(), bytes.data(), bytes.size());
} catch (const std::exception&) {
  return false;
}

Result<Secret> ReadNkeySeed(std::string_view file) {
  const auto lines = LinesOfKeyFile(file);
  const auto words = FramedWords(lines);
  const auto found = std::ranges::find_if(lines, BeginsLikeSeed);
  if (words.size() < 2 && found == lines.end())
    return Status(Code::kInvalid, "nkeys: no nkey seed found");
  const std::string_view text = words.size() < 2 ? *found : words[1];
  if (!text.starts_with('S') || !BeginsLikeSeed(text))
    return Status(Code::kInvalid, "nkeys: doesn't contain a seed nkey");
  if (!text.starts_with("SU")) return Status(Code::kInvalid, "nats: Not a valid nkey user seed");
  const NkeyBytes seed = DecodeNkey(kUserSeedPrefix, text);
  if (seed.empty()) return Status(Code::kInvalid, "nkeys: invalid checksum");
  return Secret(seed);
}

std::string ReadUserJwt(std::string_view file) {
  // Every JWT begins with the base64 of `{"`, so a seed is never mistaken for one and sent.
  const auto words = FramedWords(LinesOfKeyFile(file));
  return !words.empty() && words[0].starts_with("ey") ? std::string(words[0]) : "";
}

std::string PublicNkey(const Secret& seed) {
  return EncodeNkey(kUserPrefix, KeyOfSeed(seed)->public_key_bits());
}

std::string SignNonce(const Secret& seed, std::string_view nonce) {
  Botan::Null_RNG unused;
  const auto key = KeyOfSeed(seed);
  return Base64Url(Botan::PK_Signer(*key, unused, "Pure")
                       .sign_message(AsBytes(nonce).data(), nonce.size(), unused));
}

std::string Base64Url(ByteView bytes) {
  std::string text = ToBase64(bytes);
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  std::erase(text, '=');
  return text;
}

}  // namespace atrest::crypto
