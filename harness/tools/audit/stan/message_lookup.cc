#include "harness/tools/audit/stan/message_lookup.h"

#include <filesystem>
#include <utility>

#include "harness/stores/encode.h"
#include "harness/stores/field_walk.h"
#include "harness/stores/file_source.h"
#include "harness/stores/raftlog/raft_records.h"

namespace atrest::audit::stan {

MessageLookup::MessageLookup(std::vector<std::string> directories, const Settings& settings)
    : unlisted_(std::move(directories)), decrypter_(settings, "", kInChannel, unused_nonces_) {}

MessageLookup::IndexRow MessageLookup::ReadRow(const Slice& slice, uint64_t number) {
  const auto file = files_.Open(stores::SliceName(slice.folder, slice.number, stores::kIndexSuffix),
                                env::FileSystem::Mode::kRead);
  std::array<uint8_t, stores::kIndexRecordBytes> row{};
  if (!file.ok() || !file.value()->ReadAt(stores::kFirstOffset + number * row.size(), row).ok())
    return {};
  return {LoadLe64(row.data()), LoadLe64(&row[8]), LoadLe64(&row[16])};
}

void MessageLookup::ListSlices(const std::string& directory) {
  const auto entries = stores::archive::OpenTree(directory, {.follow_links = true})->List();
  if (!entries.ok()) return;
  for (const stores::TreeEntry& entry : entries.value()) {
    const std::filesystem::path path = directory + "/" + entry.path;
    const auto file = stores::SliceFileOf(path.filename().string());
    const uint64_t count = entry.size / stores::kIndexRecordBytes;
    if (entry.kind != stores::TreeEntry::Kind::kStored || !file || !file->is_index || count == 0)
      continue;
    Slice slice{path.parent_path(), file->number, count};
    slice.first = ReadRow(slice, 0);
    slice.last = ReadRow(slice, count - 1);
    slices_.push_back(std::move(slice));
  }
}

std::vector<MessageLookup::Place> MessageLookup::Find(uint64_t timestamp_ns) {
  constexpr uint64_t kEqualTimestampsMax = 1024;
  for (const std::string& directory : std::exchange(unlisted_, {})) ListSlices(directory);
  std::vector<Place> places;
  for (const Slice& slice : slices_) {
    if (timestamp_ns < slice.first.timestamp_ns || timestamp_ns > slice.last.timestamp_ns) continue;
    uint64_t low = 0;
    for (uint64_t high = slice.count; low < high;) {
      const uint64_t middle = low + (high - low) / 2;
      if (ReadRow(slice, middle).timestamp_ns < timestamp_ns) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    for (uint64_t number = low; number < low + kEqualTimestampsMax; ++number) {
      const IndexRow row = ReadRow(slice, number);
      if (row.timestamp_ns != timestamp_ns) break;
      places.push_back({slice.folder, row.sequence});
    }
  }
  return places;
}

std::optional<Bytes> MessageLookup::Decrypted(ByteView record) {
  constexpr unsigned kPayloadField = 4;
  const auto message = stores::ReadMessage(record);
  if (!message) return std::nullopt;
  Bytes result;
  stores::FieldWalk walk(record);
  while (const auto field = walk.Next()) {
    if (field->number != kPayloadField) {
      Append(result, record.first(field->end).subspan(field->begin));
    } else if (decrypter_.TryKeys(message->channel, field->In(record)) != nullptr) {
      stores::AppendBytesField(result, kPayloadField, decrypter_.plaintext());
    } else {
      return std::nullopt;
    }
  }
  return result;
}

std::optional<Bytes> MessageLookup::Read(const Place& place) {
  for (const Slice& slice : slices_) {
    if (place.sequence < slice.first.sequence || place.sequence > slice.last.sequence ||
        slice.folder != place.folder)
      continue;
    const uint64_t offset = ReadRow(slice, place.sequence - slice.first.sequence).offset;
    inspect::FileSource data(files_,
                             stores::SliceName(slice.folder, slice.number, stores::kDataSuffix));
    if (offset > data.size()) continue;
    const auto frame =
        stores::FrameAt(data, offset, stores::Framing::kUntyped, decrypter_.checksum());
    if (frame && frame->is_right()) return Decrypted(frame->payload);
  }
  return std::nullopt;
}

}  // namespace atrest::audit::stan
