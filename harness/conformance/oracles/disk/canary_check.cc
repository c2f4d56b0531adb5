#include "harness/conformance/oracles/disk/canary_check.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "harness/conformance/oracles/disk/unescape.h"
#include "harness/stores/base64.h"
#include "reference/base/check.h"

namespace atrest::disktruth {
namespace {

constexpr size_t kSecretMin = 12;
constexpr size_t kDistinctMin = 6;
constexpr size_t kWholeMax = 64;
constexpr size_t kPartBytes = 32;
constexpr std::string_view kAsItIs = "as it is";
// A piece of eleven bytes has one of these in it, wherever it was cut.
constexpr size_t kPieceBytes = 8;
// Bytes of a secret that must be there in pieces.
constexpr size_t kPiecesMin = 16;
// What is looked at of a compressed stream.
constexpr size_t kInflatedMax = 1 << 22;
// Bytes before the end of a file that the header of a compressed stream may have begun in.
constexpr size_t kStreamHeaderMax = 280;
constexpr std::string_view kBase62 =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

// A step of SplitMix64.
uint64_t NextRandom(uint64_t& state) {
  uint64_t value = state += 0x9E3779B97F4A7C15;
  value = (value ^ value >> 30) * 0xBF58476D1CE4E5B9;
  value = (value ^ value >> 27) * 0x94D049BB133111EB;
  return value ^ value >> 31;
}

bool CannotBeChance(std::string_view text) {
  if (text.size() < kSecretMin) return false;
  std::array<bool, 256> seen = {};
  size_t distinct = 0;
  for (const char byte : text) {
    bool& known = seen[static_cast<uint8_t>(byte)];
    distinct += known ? 0 : 1;
    known = true;
  }
  return distinct >= kDistinctMin;
}

// The part of the base64 of TEXT that does not depend on what stands before and behind it, where
// BEFORE bytes (modulo 3) stand before it.
std::string Base64(std::string_view text, size_t before) {
  const std::string bytes = std::string(before, '\0') + std::string(text);
  return stores::ToBase64(AsBytes(bytes))
      .substr(0, bytes.size() * 8 / 6)
      .substr((before * 8 + 5) / 6);
}

std::string Hex(std::string_view text, std::string_view digits) {
  std::string hex;
  hex.reserve(text.size() * 2);
  for (const char byte : text) {
    hex += digits[static_cast<uint8_t>(byte) >> 4];
    hex += digits[static_cast<uint8_t>(byte) & 15];
  }
  return hex;
}

using Characters = std::vector<uint32_t>;

Characters BytesOf(std::string_view text) {
  Characters characters;
  for (const char byte : text) characters.push_back(static_cast<uint8_t>(byte));
  return characters;
}

// What TEXT is in UTF-8; its bytes, where it is none.
Characters CharactersOf(std::string_view text) {
  Characters characters;
  for (size_t at = 0; at < text.size();) {
    const auto first = static_cast<uint8_t>(text[at]);
    const size_t more = first < 0x80 ? 0 : first >> 5 == 6 ? 1 : first >> 4 == 14 ? 2 : 3;
    uint32_t code = more == 0 ? first : first & (0x3FU >> more);
    bool is_valid = (first < 0x80 || first >= 0xC2) && first < 0xF5 && at + more < text.size();
    for (size_t next = at + 1; is_valid && next <= at + more; ++next) {
      is_valid = (static_cast<uint8_t>(text[next]) & 0xC0) == 0x80;
      code = code << 6 | (static_cast<uint8_t>(text[next]) & 0x3F);
    }
    if (!is_valid) return BytesOf(text);
    characters.push_back(code);
    at += more + 1;
  }
  return characters;
}

std::string Utf16(const Characters& characters, bool big_endian) {
  std::string wide;
  const auto add = [&](uint32_t unit) {
    const char high = static_cast<char>(unit >> 8);
    const char low = static_cast<char>(unit);
    wide += {big_endian ? high : low, big_endian ? low : high};
  };
  for (const uint32_t code : characters) {
    if (code < 0x10000) {
      add(code);
    } else {
      add(0xD800 | ((code - 0x10000) >> 10));
      add(0xDC00 | ((code - 0x10000) & 0x3FF));
    }
  }
  return wide;
}

// In UTF-8, with each byte of TEXT taken for a character: what a writer makes of bytes that it
// reads as Latin-1.
std::string AsLatin1(std::string_view text) {
  std::string wide;
  for (const char letter : text) {
    const auto byte = static_cast<uint8_t>(letter);
    if (byte >= 0x80) wide += static_cast<char>(0xC0 | byte >> 6);
    wide += static_cast<char>(byte < 0x80 ? byte : 0x80 | (byte & 0x3F));
  }
  return wide;
}

std::string Numbers(std::string_view text, std::string_view between) {
  std::string numbers;
  for (const char byte : text) {
    if (!numbers.empty()) numbers += between;
    numbers += std::to_string(static_cast<uint8_t>(byte));
  }
  return numbers;
}

bool IsAscii(std::string_view text) {
  return std::ranges::all_of(text, [](char byte) { return static_cast<uint8_t>(byte) < 0x80; });
}

// "subscriptions", "ack_wait": what a format may have for a name of its own.
bool IsOneWord(std::string_view text) {
  const bool small = std::ranges::all_of(
      text, [](char byte) { return (byte >= 'a' && byte <= 'z') || byte == '_' || byte == '-'; });
  return small || std::ranges::all_of(
                      text, [](char byte) { return (byte >= 'A' && byte <= 'Z') || byte == '_'; });
}

// Letters and digits without order, as MakeCanary gives them: even a few of them are no chance.
bool LooksRandom(std::string_view text) {
  const auto kind_of = [](char byte) {
    if (byte >= 'a' && byte <= 'z') return 1;
    if (byte >= 'A' && byte <= 'Z') return 2;
    return byte >= '0' && byte <= '9' ? 3 : 0;
  };
  size_t changes = 0;
  for (size_t at = 0; at < text.size(); ++at) {
    if (kind_of(text[at]) == 0) return false;
    if (at > 0 && kind_of(text[at]) != kind_of(text[at - 1])) ++changes;
  }
  return changes * 5 >= text.size() * 2;
}

// Eight random letters and digits have 47 bits, so such a payload cannot occur by chance.
bool IsShortCanary(std::string_view text) {
  const auto has = [&](char first, char last) {
    return std::ranges::any_of(text, [&](char byte) { return byte >= first && byte <= last; });
  };
  return text.size() >= TextSearch::kPatternMin && text.size() < kSecretMin && LooksRandom(text) &&
         has('a', 'z') && has('A', 'Z') && has('0', '9');
}

std::vector<std::string> PartsOf(const std::string& text) {
  if (text.size() <= kWholeMax) return {text};
  return {text.substr(0, kPartBytes), text.substr((text.size() - kPartBytes) / 2, kPartBytes),
          text.substr(text.size() - kPartBytes)};
}

}  // namespace

std::string MakeCanary(uint64_t seed, size_t size) {
  ATREST_CHECK(size >= 16);
  uint64_t state = seed;
  std::string canary;
  canary.reserve(size);
  while (canary.size() < size) {
    canary += kBase62[NextRandom(state) % kBase62.size()];
    if (canary.size() <= 3) continue;
    const std::string_view text = canary;
    const size_t last = text.size() - 3;
    if (text.find(text.substr(last)) < last) canary.pop_back();
  }
  return canary;
}

void CanaryCheck::AddPayload(const std::string& payload, const std::string& what) {
  if ((payload.size() < kSecretMin && !IsShortCanary(payload)) || allowed_.contains(payload))
    return;
  if (!by_payload_.try_emplace(payload, secrets_.size()).second) return;
  const std::string usual = "a payload of " + std::to_string(payload.size()) + " bytes";
  Add(payload, {what.empty() ? usual : what, false, true, payload});
}

void CanaryCheck::Allow(const std::string& payload) {
  if (payload.size() < kSecretMin && !IsShortCanary(payload)) return;
  allowed_.insert(payload);
  const auto found = by_payload_.find(payload);
  if (found != by_payload_.end()) secrets_[found->second].active = false;
}

void CanaryCheck::AddKey(const std::string& name, const std::string& key) {
  Add(key, {name, true, true, key});
}

void CanaryCheck::Add(const std::string& text, Secret secret) {
  const size_t number = secrets_.size();
  const bool is_key = secret.is_key;
  secrets_.push_back(std::move(secret));
  if (format_ == Format::kAny && !is_key && IsOneWord(text)) return;
  for (const std::string& part : PartsOf(text)) {
    if (CannotBeChance(part) || (!is_key && IsShortCanary(part))) AddForms(part, number);
  }
  if (format_ == Format::kAny && text.size() >= kPiecesMin && text.size() <= kWholeMax &&
      LooksRandom(text)) {
    AddPieces(text, number);
  }
}

void CanaryCheck::AddForms(const std::string& part, size_t secret) {
  const auto add = [&](std::string pattern, std::string_view name) {
    AddForm(std::move(pattern), {secret, name, part});
  };
  add(part, kAsItIs);
  for (size_t before = 0; before < 3; ++before) {
    std::string usual = Base64(part, before);
    std::string for_urls = stores::ForUrls(usual);
    if (for_urls != usual) add(std::move(for_urls), "in base64 for URLs");
    add(std::move(usual), "in base64");
  }
  add(Hex(part, "0123456789abcdef"), "in hexadecimal");
  add(Hex(part, "0123456789ABCDEF"), "in hexadecimal");
  // Without the last zero big-endian UTF-16 contains it too.
  std::string wide = Utf16(BytesOf(part), false);
  wide.pop_back();
  add(std::move(wide), "in UTF-16");
  if (!IsAscii(part)) {
    add(Utf16(CharactersOf(part), false), "in UTF-16");
    add(Utf16(CharactersOf(part), true), "in UTF-16");
    add(AsLatin1(part), "with each byte as a character");
  }
  if (format_ == Format::kKnown) return;
  add(Numbers(part, ","), "as numbers");
  add(Numbers(part, ", "), "as numbers");
  if (secrets_[secret].is_key) add(Numbers(part, " "), "as numbers");  // as Go prints bytes
}

void CanaryCheck::AddPieces(const std::string& text, size_t secret) {
  for (size_t at = 0; at + kPieceBytes <= text.size(); at += kPieceBytes / 2) {
    const std::string piece = text.substr(at, kPieceBytes);
    AddForm(piece, {secret, "in pieces", piece, at});
  }
}

void CanaryCheck::AddForm(std::string pattern, Form form) {
  form.size = pattern.size();
  forms_.push_back(std::move(form));
  search_.Add(std::move(pattern), forms_.size() - 1);
}

// Whether PART, of a secret, stands in a name or in what was published in clear.
bool CanaryCheck::IsInClear(const std::string& part) const {
  const auto has_it = [&](const std::string& text) { return text.find(part) != std::string::npos; };
  return std::ranges::any_of(clear_names_, has_it) || std::ranges::any_of(allowed_, has_it);
}

void CanaryCheck::Search(const stores::TreeEntry& entry, ByteView bytes, size_t old_size,
                         CompressedParts& going_on, Findings& findings) const {
  Pass pass{entry, findings, {}, {}};
  SearchTextIn(bytes, old_size > overlap() ? old_size - overlap() : 0, {"", {}, old_size}, pass);
  const size_t from = old_size > kStreamHeaderMax ? old_size - kStreamHeaderMax : 0;
  CompressedParts streams = CompressedStreams(bytes, from);
  for (const size_t begin : going_on) {
    if (std::ranges::find(streams, begin) == streams.end()) streams.push_back(begin);
  }
  going_on.clear();
  for (const size_t begin : streams) {
    const Inflated inflated = Inflate(bytes.subspan(begin), kInflatedMax);
    SearchTextIn(inflated.bytes, 0, {" in compressed data", {}, 0}, pass);
    if (inflated.goes_on) going_on.push_back(begin);
  }
  JudgePieces(pass);
}

// In BYTES from FROM on: as they are, behind their escapes, and behind those of what that is, as in
// wrapped base64 in a JSON string.
void CanaryCheck::SearchTextIn(ByteView bytes, size_t from, const Source& source,
                               Pass& pass) const {
  SearchIn(bytes, from, source, pass);
  const Unescaped text = Unescape(bytes.subspan(std::min(from, bytes.size())));
  if (text.places.empty()) return;
  const auto offset = [&](size_t at) { return from + text.OffsetOf(at); };
  SearchIn(text.bytes, 0, {source.in, offset, source.searched}, pass);
  const Unescaped inner = Unescape(text.bytes);
  if (inner.places.empty()) return;
  const auto outer_offset = [&](size_t at) { return offset(inner.OffsetOf(at)); };
  SearchIn(inner.bytes, 0, {source.in, outer_offset, source.searched}, pass);
}

void CanaryCheck::SearchIn(ByteView bytes, size_t from, const Source& source, Pass& pass) const {
  search_.Find(bytes, from, [&](size_t tag, size_t at) {
    const Form& form = forms_[tag];
    const Secret& secret = secrets_[form.secret];
    if (!secret.active || pass.found.contains(form.secret) || IsInClear(form.part)) return;
    const auto offset_of = [&](size_t byte) { return source.offset ? source.offset(byte) : byte; };
    if (offset_of(at + form.size - 1) < source.searched) return;
    const size_t offset = offset_of(at);
    if (form.piece != SIZE_MAX) {
      pass.pieces[form.secret].try_emplace(form.piece, offset);
      return;
    }
    pass.found.insert(form.secret);
    Report(secret, std::string(form.name) + source.in, offset, pass);
  });
}

// Most of a secret is there, though nowhere in one piece.
void CanaryCheck::JudgePieces(Pass& pass) const {
  for (const auto& [number, pieces] : pass.pieces) {
    if (pass.found.contains(number)) continue;
    const Secret& secret = secrets_[number];
    size_t covered = 0;
    size_t end = 0;
    for (const auto& [begin, offset] : pieces) {
      covered += begin + kPieceBytes - std::max(begin, end);
      end = begin + kPieceBytes;
    }
    if (covered < kPiecesMin || covered * 3 < secret.text.size() * 2) continue;
    Report(secret, "in pieces", pieces.begin()->second, pass);
  }
}

void CanaryCheck::Report(const Secret& secret, const std::string& how, size_t offset,
                         Pass& pass) const {
  const stores::TreeEntry& entry = pass.entry;
  const bool in_log = entry.kind == stores::TreeEntry::Kind::kLog;
  const bool in_store = !in_log && !secret.is_key;
  const char* requirement = in_store ? "D-01" : in_log ? "H-secret-in-log" : "H-key-on-disk";
  const char* where = entry.kind == stores::TreeEntry::Kind::kOpen ? " in a deleted file" : "";
  pass.findings.push_back(
      {Check::kCanary, requirement, in_store ? verdict::Level::kMust : verdict::Level::kShould,
       entry.path, offset,
       secret.is_key ? "no key in any file" : "no payload published under encryption in any file",
       secret.what + ", " + how + where, ""});
  pass.findings.back().secret = secret.what;
  pass.findings.back().is_encoded = how != kAsItIs;
}

}  // namespace atrest::disktruth
