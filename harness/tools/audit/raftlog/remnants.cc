#include "harness/tools/audit/raftlog/remnants.h"

#include <algorithm>
#include <array>
#include <string>

#include "harness/tools/audit/stan/plaintext.h"

namespace atrest::audit::raftlog {
namespace {

// The parts of an entry (cluster.md 1.3), in octal escapes. In a pattern, ? matches any byte.
// The headers are those of all releases and forms of the time, and the longest comes first.
constexpr std::array<std::string_view, 6> kHeaderPatterns = {
    "\206\252AppendedAt\257\001??????????????\244Data",
    "\206\252AppendedAt\250????????\244Data",
    "\206\252AppendedAt\244????\244Data",
    "\206\252AppendedAt\300\244Data",
    "\205\244Data",
    "\204\244Data"};
constexpr std::string_view kHeaderWithoutData = "\204\244Data\300";
constexpr std::string_view kNoExtensions = "\252Extensions\300";  // From 0.16.0 on.
constexpr std::string_view kIndexName = "\245Index";
constexpr std::array<std::string_view, 5> kNumberPatterns = {"?", "\314?", "\315??", "\316????",
                                                             "\317????????"};
constexpr size_t kTrailerBytesMax = 48;
constexpr size_t kHeaderBytesMax = kLogKeyBytes + kHeaderPatterns.front().size() + 5;

bool MatchesEndOf(std::string_view pattern, ByteView bytes) {
  return bytes.size() <= pattern.size() &&
         std::ranges::equal(pattern.substr(pattern.size() - bytes.size()), AsText(bytes),
                            [](char wanted, char byte) { return wanted == '?' || wanted == byte; });
}

std::string BigEndianText(uint64_t value, size_t size) {
  std::array<uint8_t, 8> bytes{};
  StoreBe64(bytes.data(), value);
  return std::string(AsText(ByteView(bytes).last(size)));
}

std::string DataMarker(size_t size) {
  if (size == 0) return "\300";
  if (size < 32) return BigEndianText(0xA0 | size, 1);
  return size <= 0xFFFF ? "\332" + BigEndianText(size, 2) : "\333" + BigEndianText(size, 4);
}

bool IsEndOfTrailer(ByteView bytes) {
  if (bytes.empty()) return true;
  if (bytes.back() > static_cast<uint8_t>(stores::EntryType::kConfiguration)) return false;
  for (const std::string_view index : kNumberPatterns) {
    for (const std::string_view term : kNumberPatterns) {
      std::string pattern(kNoExtensions);
      pattern.append(kIndexName);
      pattern.append(index).append("\244Term").append(term).append("\244Type?");
      if (MatchesEndOf(pattern, bytes)) return true;
    }
  }
  return false;
}

std::optional<stores::RaftEntry> ReadCutEntry(ByteView pages, size_t page_size) {
  for (size_t size = 0; size < kTrailerBytesMax; ++size) {
    const bool is_boundary = ReadKeyedEntry(pages.subspan(size)).has_value() ||
                             (size > 0 && stan::IsAllZero(pages.first(page_size).subspan(size)));
    if (!is_boundary || !IsEndOfTrailer(pages.first(size))) continue;
    stores::RaftEntry entry;
    entry.size = size;
    return entry;
  }
  const std::string_view text = AsText(pages);
  for (size_t end = text.find(kIndexName); end < text.size();
       end = text.find(kIndexName, end + 1)) {
    Bytes completed = ToBytes(kHeaderWithoutData);
    Append(completed, AsBytes(text.substr(end, kTrailerBytesMax)));
    std::optional<stores::RaftEntry> entry = stores::ReadRaftEntry(completed);
    if (!entry) continue;
    const bool has_field = text.substr(0, end).ends_with(kNoExtensions);
    entry->data = pages.first(has_field ? end - kNoExtensions.size() : end);
    entry->size = end + entry->size - kHeaderWithoutData.size();
    return entry;
  }
  return std::nullopt;
}

}  // namespace

std::optional<stores::RaftEntry> ReadKeyedEntry(ByteView bytes) {
  if (bytes.size() <= kLogKeyBytes) return std::nullopt;
  const auto entry = stores::ReadRaftEntry(bytes.subspan(kLogKeyBytes));
  return entry && !entry->has_extensions && entry->index == LoadBe64(bytes.data()) ? entry
                                                                                   : std::nullopt;
}

std::optional<Remnant> ReadRemnant(ByteView pages, size_t page_size) {
  const auto cut = ReadCutEntry(pages, page_size);
  if (!cut) return std::nullopt;
  Remnant remnant{*cut, {}, cut->size};
  while (const auto entry = ReadKeyedEntry(pages.subspan(remnant.size))) {
    remnant.whole.push_back(*entry);
    remnant.size += kLogKeyBytes + entry->size;
  }
  return remnant;
}

std::vector<ByteView> WholeDataCandidates(const stores::RaftEntry& cut) {
  const std::string key = BigEndianText(cut.index, kLogKeyBytes);
  std::vector<ByteView> candidates;
  for (size_t size = 0; size <= std::min(kHeaderBytesMax, cut.data.size()); ++size) {
    const ByteView data = cut.data.subspan(size);
    const auto precedes = [&](std::string_view header) {
      return MatchesEndOf(key + std::string(header) + DataMarker(data.size()),
                          cut.data.first(size));
    };
    if (std::ranges::any_of(kHeaderPatterns, precedes)) candidates.push_back(data);
  }
  return candidates;
}

}  // namespace atrest::audit::raftlog
