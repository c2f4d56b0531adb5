#include "harness/stores/jetstream/side_files.h"

#include <algorithm>
#include <utility>

#include "harness/stores/jetstream/cursor.h"

namespace atrest::stores::jetstream {
namespace {

constexpr std::string_view kSubjects = ".fss";
constexpr std::string_view kExpiries = "thw.db";
constexpr std::string_view kSchedules = "sched.db";
constexpr std::string_view kSources = "sources.db";

bool HasHead(Cursor& from, uint64_t magic, uint64_t version) {
  const uint64_t first = from.Le(1);
  return first == magic && (version == 0 || from.Le(1) == version);
}

SideEntry ReadEntry(std::string_view name, Cursor& from) {
  SideEntry entry;
  if (name == kExpiries) {
    entry.timestamp_ns = from.Varint();
    entry.sequence = from.Uvarint();
  } else if (name == kSchedules) {
    entry.text = AsText(from.Take(from.Le(2)));
    entry.timestamp_ns = from.Varint();
    entry.sequence = from.Uvarint();
  } else if (name == kSources) {
    entry.text = AsText(from.Take(from.Uvarint()));
    entry.sequence = from.Uvarint();
    from.Take(from.Uvarint());
  } else {
    entry.text = AsText(from.Take(from.Uvarint()));
    entry.messages = from.Uvarint();
    entry.sequence = from.Uvarint();
    entry.last = from.Uvarint();
  }
  return entry;
}

}  // namespace

bool IsSideFile(std::string_view name) {
  return name.ends_with(kSubjects) || name == kExpiries || name == kSchedules || name == kSources;
}

std::optional<std::vector<SideEntry>> ReadSideFile(std::string_view name, Source& file,
                                                   size_t max) {
  constexpr uint64_t kEntryBytesMax = 1 << 17;
  constexpr uint64_t kPieceBytes = 8 * kEntryBytesMax;
  const bool is_of_block = name.ends_with(kSubjects);
  uint64_t begin = 0;  // Of the piece that FROM reads.
  const auto next_piece = [&] {
    return Cursor(file.At(begin, static_cast<size_t>(std::min(kPieceBytes, file.size() - begin))));
  };
  Cursor from = next_piece();
  if (!HasHead(from, is_of_block ? 22 : 1, is_of_block ? 1 : 0)) return std::nullopt;
  const uint64_t count = is_of_block ? from.Uvarint() : from.Le(8);
  if (!is_of_block) from.Le(8);  // up to which sequence it is valid
  std::vector<SideEntry> entries;
  for (uint64_t i = 0; i < count && !from.failed(); ++i) {
    if (from.at() > kPieceBytes - kEntryBytesMax) {
      begin += from.at();
      from = next_piece();
    }
    SideEntry entry = ReadEntry(name, from);
    if (entries.size() < max) entries.push_back(std::move(entry));
  }
  if (from.failed()) return std::nullopt;
  return entries;
}

}  // namespace atrest::stores::jetstream
