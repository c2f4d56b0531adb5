#include "harness/stores/raftlog/raft_records.h"

#include <algorithm>
#include <array>

#include "harness/stores/field_walk.h"
#include "harness/stores/raftlog/msgpack_cursor.h"

namespace atrest::stores {
namespace {

constexpr int64_t kNanosecondsMax = 999'999'999;
constexpr uint64_t kSecondsFromYearOne = 62'135'596'800;  // Until 1970.
constexpr size_t kServersMax = 1 << 10;
constexpr size_t kEntryFieldsMax = 32;

// The fields before kExtensions are required.
enum class EntryField { kData, kIndex, kTerm, kType, kExtensions, kAppendedAt, kUnknown };

EntryField EntryFieldNamed(std::string_view name) {
  if (name == "Data") return EntryField::kData;
  if (name == "Index") return EntryField::kIndex;
  if (name == "Term") return EntryField::kTerm;
  if (name == "Type") return EntryField::kType;
  if (name == "Extensions") return EntryField::kExtensions;
  return name == "AppendedAt" ? EntryField::kAppendedAt : EntryField::kUnknown;
}

constexpr unsigned BitOfField(EntryField field) { return 1U << static_cast<unsigned>(field); }

// A timestamp is a string, or the extension -1.
ByteView ReadTimestampBody(MsgpackCursor& pack) {
  if (pack.Accept("\xD6\xFF")) return pack.Take(4);
  if (pack.Accept("\xD7\xFF")) return pack.Take(8);
  return pack.Accept("\xC7\x0C\xFF") ? pack.Take(12) : pack.Raw();
}

EntryTime ReadTimestamp(MsgpackCursor& pack) {
  const ByteView bytes = ReadTimestampBody(pack);
  MsgpackCursor body(bytes);
  if (bytes.size() == 4) return {static_cast<int64_t>(body.BigEndian(4)), 0};
  if (bytes.size() == 8) {
    const uint64_t both = body.BigEndian(8);
    return {static_cast<int64_t>(both & 0x3FFFFFFFF), static_cast<uint32_t>(both >> 34)};
  }
  if (bytes.size() != 12) pack.Fail();
  const auto nanoseconds = static_cast<uint32_t>(body.BigEndian(4));
  return {static_cast<int64_t>(body.BigEndian(8)), nanoseconds};
}

void ReadEntryTime(MsgpackCursor& pack, RaftEntry& entry) {
  entry.time_form = TimeForm::kTimestamp;
  entry.at.reset();
  if (pack.AcceptNil()) return;
  // Version 2 of Go's encoding has one more byte for the zone.
  const size_t zone_bytes = pack.Accept("\xAF\x01") ? 2 : pack.Accept("\xB0\x02") ? 3 : 0;
  if (zone_bytes == 0) {
    entry.at = ReadTimestamp(pack);
  } else {
    entry.time_form = TimeForm::kGoBinary;
    const uint64_t seconds = pack.BigEndian(8);
    const auto nanoseconds = static_cast<uint32_t>(pack.BigEndian(4));
    pack.Take(zone_bytes);
    if (seconds == 0 && nanoseconds == 0) return;
    entry.at = {static_cast<int64_t>(seconds - kSecondsFromYearOne), nanoseconds};
  }
  if (entry.at->nanoseconds > kNanosecondsMax) pack.Fail();
}

void ReadEntryField(MsgpackCursor& pack, EntryField field, RaftEntry& entry) {
  switch (field) {
    case EntryField::kData:
      entry.data = pack.Raw();
      break;
    case EntryField::kIndex:
      entry.index = pack.Unsigned();
      break;
    case EntryField::kTerm:
      entry.term = pack.Unsigned();
      break;
    case EntryField::kType: {
      const uint64_t type = pack.Unsigned();
      if (type > UINT8_MAX) pack.Fail();
      entry.type = static_cast<EntryType>(type);
      break;
    }
    case EntryField::kExtensions:
      if (!pack.Raw().empty()) entry.has_extensions = true;
      break;
    case EntryField::kAppendedAt:
      ReadEntryTime(pack, entry);
      break;
    case EntryField::kUnknown:
      entry.has_extensions = true;
      pack.Skip();
      break;
  }
}

// The audit counts a configuration as mere names, so it must hold nothing but these fields.
std::string ReadConfiguredServer(MsgpackCursor& pack) {
  constexpr size_t kFields = 3;
  std::optional<std::string> address;
  std::optional<std::string> id;
  std::optional<uint64_t> suffrage;
  if (pack.MapSize() != kFields) pack.Fail();
  for (size_t i = 0; i < kFields; ++i) {
    const std::string_view name = AsText(pack.Raw());
    if (name == "Address") address = AsText(pack.Raw());
    if (name == "ID") id = AsText(pack.Raw());
    if (name == "Suffrage") suffrage = pack.Unsigned();
  }
  if (address && id && suffrage) return *address + " " + *id + " " + std::to_string(*suffrage);
  pack.Fail();
  return "";
}

bool ReadBatch(ByteView batch, std::vector<OperationMessage>& messages) {
  FieldWalk walk(batch);
  while (const auto field = walk.Next()) {
    if (field->number != 1 || !field->is_bytes()) continue;
    const auto message = ReadMessage(field->In(batch));
    if (!message) return false;
    messages.push_back(*message);
  }
  return !walk.failed();
}

}  // namespace

std::string NameOf(EntryType type) {
  switch (type) {
    case EntryType::kCommand:
      return "Command";
    case EntryType::kNoop:
      return "Noop";
    case EntryType::kBarrier:
      return "Barrier";
    case EntryType::kConfiguration:
      return "Configuration";
  }
  return "type " + std::to_string(static_cast<unsigned>(type));
}

std::string TypeName(EntryType type) {
  const std::string name = NameOf(type);
  return name.starts_with("type ") ? name.substr(5) : name;
}

std::optional<RaftEntry> ReadRaftEntry(ByteView bytes) {
  constexpr unsigned kRequired = BitOfField(EntryField::kExtensions) - 1;
  MsgpackCursor pack(bytes);
  const uint64_t count = pack.MapSize();
  if (count > kEntryFieldsMax) return std::nullopt;
  RaftEntry entry;
  entry.time_form = TimeForm::kAbsent;
  unsigned seen = 0;
  for (uint64_t i = 0; i < count && !pack.failed(); ++i) {
    const EntryField field = EntryFieldNamed(AsText(pack.Raw()));
    if ((seen & BitOfField(field)) != 0) entry.has_extensions = true;
    seen |= BitOfField(field);
    ReadEntryField(pack, field, entry);
  }
  if (pack.failed() || (seen & kRequired) != kRequired) return std::nullopt;
  entry.size = pack.position();
  return entry;
}

std::vector<FoundEntry> FindRaftEntries(ByteView bytes, size_t end) {
  // Depending on the release, an entry is a map of four, five or six fields.
  const std::string_view text = AsText(bytes).substr(0, end);
  std::array next = {text.find('\x84'), text.find('\x85'), text.find('\x86')};
  std::vector<FoundEntry> found;
  for (size_t at = std::ranges::min(next); at < text.size(); at = std::ranges::min(next)) {
    // Otherwise, random bytes could pass for an unknown field that swallows real entries.
    const bool is_named =
        EntryFieldNamed(AsText(MsgpackCursor(bytes.subspan(at + 1)).Raw())) != EntryField::kUnknown;
    const auto entry = is_named ? ReadRaftEntry(bytes.subspan(at)) : std::nullopt;
    if (entry) found.push_back({at, *entry});
    const size_t done = at + (entry ? entry->size : 1);
    for (size_t& offset : next) {
      if (offset < done) offset = text.find(text[offset], done);
    }
  }
  return found;
}

std::optional<OperationMessage> ReadMessage(ByteView plain) {
  OperationMessage message;
  FieldWalk walk(plain);
  while (const auto field = walk.Next()) {
    if (field->number == 1 && field->is_varint()) message.sequence = field->value;
    if (field->number == 2 && field->is_bytes()) message.channel = AsText(field->In(plain));
    if (field->number == 4 && field->is_bytes()) message.payload = field->In(plain);
    if (field->number == 5 && field->is_varint()) {
      message.timestamp = static_cast<int64_t>(field->value);
    }
  }
  if (walk.failed()) return std::nullopt;
  return message;
}

std::optional<RaftOperationParts> ReadOperation(ByteView plain) {
  RaftOperationParts parts;
  FieldWalk walk(plain);
  while (const auto field = walk.Next()) {
    if (field->is_varint()) {
      if (field->number == 1) parts.operation = static_cast<Operation>(field->value);
      if (field->number == 10) parts.channel_id = field->value;
      continue;
    }
    if (!field->is_bytes()) continue;
    const ByteView part = field->In(plain);
    if (field->number == 2 && !ReadBatch(part, parts.messages)) return std::nullopt;
    if (field->number == 9) parts.deleted = AsText(part);
  }
  if (walk.failed()) return std::nullopt;
  return parts;
}

std::optional<std::vector<std::string>> ReadServers(ByteView data) {
  MsgpackCursor pack(data);
  if (pack.MapSize() != 1 || AsText(pack.Raw()) != "Servers") return std::nullopt;
  const uint64_t count = pack.ArraySize();
  if (count > kServersMax) return std::nullopt;
  std::vector<std::string> servers;
  while (servers.size() < count && !pack.failed()) servers.push_back(ReadConfiguredServer(pack));
  if (pack.failed() || pack.position() != data.size()) return std::nullopt;
  return servers;
}

std::optional<std::vector<std::string>> ReadConfiguration(ByteView data) {
  auto servers = ReadServers(data);
  if (servers) std::ranges::sort(*servers);
  return servers;
}

}  // namespace atrest::stores
