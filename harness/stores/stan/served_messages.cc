#include "harness/stores/stan/served_messages.h"

#include <algorithm>
#include <utility>

#include "harness/stores/stan/store_files.h"

namespace atrest::stores {
namespace {

// Of several for one sequence the one that was written last stays.
void SortOnce(std::vector<ServedMessage>& messages) {
  if (!std::ranges::is_sorted(messages, {}, &ServedMessage::sequence))
    std::ranges::stable_sort(messages, {}, &ServedMessage::sequence);
  size_t kept = 0;
  for (const ServedMessage& message : messages) {
    if (kept > 0 && messages[kept - 1].sequence == message.sequence) --kept;
    messages[kept++] = message;
  }
  messages.resize(kept);
}

// What the index names; empty where a server would not go by it.
std::vector<ServedMessage> ByIndex(Source& data, Source& file, const Checksum& checksum) {
  IndexFile index;
  ReadIndex(file, checksum, index);
  const bool is_whole = std::ranges::all_of(
      index.strays, [](const Stray& stray) { return stray.kind == Stray::Kind::kPadding; });
  std::vector<ServedMessage> messages;
  if (!is_whole || index.entries.empty()) return messages;
  messages.reserve(index.entries.size());
  for (const IndexEntry& entry : index.entries) {
    messages.push_back({entry.sequence, entry.offset, entry.size, entry.timestamp});
  }
  if (!ReadServed(data, messages.back(), checksum).ok()) messages.clear();
  return messages;
}

}  // namespace

ServedSlice FindServed(Source& data, Source* index, const Checksum& checksum) {
  ServedSlice slice;
  if (index != nullptr) slice.messages = ByIndex(data, *index, checksum);
  slice.follows_index = !slice.messages.empty();
  if (!slice.follows_index) {
    RecordWalk walk(data, Framing::kUntyped, checksum, slice.damage);
    while (const auto record = walk.Next()) {
      if (!record->is_right()) continue;
      const auto message = DecodeMessage(record->payload);
      if (message.ok()) {
        slice.messages.push_back({message.value().sequence, record->offset,
                                  static_cast<uint32_t>(record->payload.size()),
                                  message.value().timestamp_ns});
      } else {
        slice.damage.push_back(
            DamageOf(*record, DamageKind::kUndecodable, message.status().message()));
      }
    }
  }
  SortOnce(slice.messages);
  return slice;
}

void AddCutOff(Source& index, const Checksum& checksum, ServedSlice& slice) {
  IndexFile file;
  ReadIndex(index, checksum, file);
  for (const IndexEntry& entry : file.entries) {
    if (slice.messages.empty() || entry.sequence > slice.messages.back().sequence)
      slice.messages.push_back({entry.sequence, entry.offset, entry.size, entry.timestamp});
  }
}

Result<Message> ReadServed(Source& data, const ServedMessage& message, const Checksum& checksum) {
  if (message.offset >= data.size())
    return Status(Code::kCorrupt, "its record is behind the end of the file");
  std::string why;
  const auto record = FrameAt(data, message.offset, Framing::kUntyped, checksum, &why);
  if (!record) return Status(Code::kCorrupt, why);
  if (!record->is_right())
    return Status(Code::kCorrupt, WrongChecksum(record->stored, record->computed));
  auto decoded = DecodeMessage(record->payload);
  if (decoded.ok() && decoded.value().sequence != message.sequence) {
    return Status(Code::kCorrupt,
                  "its record is that of message " + std::to_string(decoded.value().sequence));
  }
  return decoded;
}

}  // namespace atrest::stores
