#include "harness/conformance/oracles/disk/keystream_reuse.h"

#include <algorithm>
#include <array>
#include <bitset>
#include <string_view>

#include "harness/stores/content_digest.h"
#include "reference/base/assign.h"
#include "reference/base/random.h"

namespace atrest::disktruth {
namespace {

constexpr size_t kKnownHalfBytes = 384;
// A repeated byte has this period if the store encodes it in base64 before it encrypts.
constexpr size_t kMaskPeriod = 4;
constexpr size_t kWindowBytes = 32;
// Random windows have about 30 distinct bytes. Counters and padding have far fewer.
constexpr size_t kWindowDistinctMin = 24;
// A window is used if its first byte is a multiple of this, so both copies choose the same ones.
constexpr unsigned kWindowSampling = 8;
constexpr size_t kWindowsMax = size_t{1} << 20;
constexpr uint64_t kReuseFileBytesMax = uint64_t{16} << 20;
constexpr size_t kEncodedRunMin = 64;

constexpr std::string_view kBase64Digits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
constexpr std::string_view kHexadecimalDigits = "0123456789abcdef";

// The result is npos for a byte that is in neither base64 alphabet.
size_t Base64DigitValue(uint8_t byte) {
  return kBase64Digits.find(byte == '-' ? '+' : byte == '_' ? '/' : static_cast<char>(byte));
}

size_t HexadecimalDigitValue(uint8_t byte) {
  const bool is_capital = byte >= 'A' && byte <= 'F';
  return kHexadecimalDigits.find(static_cast<char>(is_capital ? byte - 'A' + 'a' : byte));
}

Bytes DecodeDigits(ByteView digits) {
  const bool is_hexadecimal = std::ranges::all_of(
      digits, [](uint8_t digit) { return HexadecimalDigitValue(digit) != std::string_view::npos; });
  const unsigned width = is_hexadecimal ? 4 : 6;
  Bytes decoded;
  size_t held = 0;
  unsigned bits = 0;
  for (const uint8_t digit : digits) {
    held =
        held << width | (is_hexadecimal ? HexadecimalDigitValue(digit) : Base64DigitValue(digit));
    bits += width;
    if (bits < 8) continue;
    bits -= 8;
    decoded.push_back(static_cast<uint8_t>(held >> bits));
  }
  return decoded;
}

// The digest of the window at the start of `bytes`, if it is sampled and looks random.
std::optional<uint64_t> WindowDigest(ByteView bytes, size_t period) {
  const uint8_t first = bytes[0] ^ bytes[period];
  if (first == 0 || first % kWindowSampling != 0) return std::nullopt;
  std::array<uint8_t, kWindowBytes> window = {};
  std::bitset<256> values;
  for (size_t i = 0; i < window.size(); ++i) {
    window[i] = bytes[i] ^ bytes[i + period];
    values.set(window[i]);
  }
  if (values.count() < kWindowDistinctMin) return std::nullopt;
  return ContentDigest(window);
}

}  // namespace

std::string KnownPlaintext(size_t number) {
  Bytes bytes(2 * kKnownHalfBytes);
  Random(1).Fill(std::span(bytes).subspan(kKnownHalfBytes));
  for (uint8_t& byte : bytes) byte ^= static_cast<uint8_t>(number % 255 + 1);
  return std::string(AsText(bytes));
}

// Payloads that are stored in plaintext are the subject of another check.
MaskSearch::MaskSearch(size_t period, const std::string& known) : period_(period) {
  for (size_t at = 0; at + kWindowBytes + period_ <= known.size(); ++at) {
    if (const auto digest = WindowDigest(AsBytes(known).subspan(at), period_))
      plaintext_.insert(*digest);
  }
}

Finding KeystreamFinding(const std::string& requirement, const std::string& file, uint64_t offset) {
  return {Check::kNonces,
          requirement,
          verdict::Level::kShould,
          file,
          offset,
          "nothing encrypted twice with one key and nonce",
          "two ciphertexts that differ only as their plaintexts do",
          "",
          verdict::Check::kKeystreamReuse};
}

KeystreamReuse::KeystreamReuse(std::string requirement, uint64_t file_max)
    : requirement_(std::move(requirement)),
      file_max_(file_max),
      search_(kMaskPeriod, KnownPlaintext(0)) {}

Status KeystreamReuse::Look(stores::Tree& tree, Findings& findings) {
  ATREST_ASSIGN(const auto entries, tree.List());
  for (stores::TreeEntry entry : entries) {
    if (has_reported_ || entry.kind != stores::TreeEntry::Kind::kStored || entry.size > file_max_)
      continue;
    const std::pair version(entry.stamp, entry.size);
    if (std::exchange(versions_[entry.path], version) == version && entry.stamp != 0) continue;
    entry.size = std::min(entry.size, kReuseFileBytesMax);
    ATREST_ASSIGN(const Bytes bytes, tree.Read(entry, 0));
    const auto offset = search_.Search(bytes);
    if (!offset) continue;
    has_reported_ = true;
    findings.push_back(KeystreamFinding(requirement_, entry.path, *offset));
  }
  return {};
}

bool MaskSearch::is_full() const { return windows_.size() >= kWindowsMax; }

std::optional<size_t> MaskSearch::Search(ByteView bytes) {
  const auto offset = SearchBytes(bytes);
  return offset ? offset : SearchEncoded(bytes);
}

std::optional<size_t> MaskSearch::SearchBytes(ByteView bytes) {
  for (size_t at = 0; at + kWindowBytes + period_ <= bytes.size(); ++at) {
    const auto digest = WindowDigest(bytes.subspan(at), period_);
    if (!digest) continue;
    if (plaintext_.contains(*digest)) {
      has_seen_plaintext_ = true;
      continue;
    }
    const uint64_t head = ContentDigest(bytes.subspan(at, period_));
    const auto earlier = windows_.find(*digest);
    if (earlier != windows_.end() && earlier->second != head) return at;
    if (!is_full()) windows_.emplace(*digest, head);
  }
  return std::nullopt;
}

std::optional<size_t> MaskSearch::SearchEncoded(ByteView bytes) {
  for (size_t begin = 0, end = 0; begin < bytes.size(); begin = ++end) {
    while (end < bytes.size() && Base64DigitValue(bytes[end]) != std::string_view::npos) ++end;
    if (end - begin >= kEncodedRunMin &&
        SearchBytes(DecodeDigits(bytes.subspan(begin, end - begin))))
      return begin;
  }
  return std::nullopt;
}

}  // namespace atrest::disktruth
