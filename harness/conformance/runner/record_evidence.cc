#include "harness/conformance/runner/record_evidence.h"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <optional>
#include <string_view>

#include "harness/stores/field_walk.h"
#include "harness/stores/stan/inspect.h"

namespace atrest::runner {
namespace {

constexpr size_t kRecordsMax = 4;
constexpr size_t kPartShownMax = 64;  // bytes
constexpr uint64_t kFileMax = 64u << 20;
constexpr size_t kKeySizeMin = 4;  // shorter ones stand everywhere by chance

// The sizes of a record's header and of a sealed payload's parts.
constexpr size_t kWordSize = 4;
constexpr size_t kHeaderSize = 8;
constexpr size_t kNonceSize = 12;
constexpr size_t kTagSize = 16;
constexpr uint64_t kDataField = 4;

enum Part : uint8_t { kLength, kChecksum, kFields, kCode, kNonce, kCiphertext, kTag, kClear, kKey };
constexpr const char* kNames[] = {"length",     "checksum", "header", "code", "nonce",
                                  "ciphertext", "tag",      "clear",  "key"};

struct Span {
  size_t begin = 0;
  size_t size = 0;
};

// Where the data of the message is in RECORD; nullopt where there is none to be found.
std::optional<Span> DataOf(ByteView record) {
  stores::FieldWalk walk(record.subspan(std::min(record.size(), kHeaderSize)));
  while (const auto field = walk.Next()) {
    if (field->number == kDataField && field->is_bytes())
      return Span{kHeaderSize + field->bytes_begin, field->end - field->bytes_begin};
  }
  return std::nullopt;
}

// Whether TEXT names NAME and not something longer that begins or ends so.
bool Names(const std::string& text, const std::string& name) {
  const auto is_part = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '.' || c == '-';
  };
  for (size_t at = text.find(name); at != std::string::npos; at = text.find(name, at + 1)) {
    const size_t end = at + name.size();
    const bool begins = at == 0 || !is_part(text[at - 1]);
    const bool ends =
        end == text.size() || std::isdigit(static_cast<unsigned char>(text[end])) == 0;
    if (begins && ends) return true;
  }
  return false;
}

// Whether TEXT says "FILE at N" with N within the record.
bool NamesPlace(const std::string& text, const std::string& file, uint64_t offset, uint64_t size) {
  const std::string before = file + " at ";
  for (size_t at = text.find(before); at != std::string::npos; at = text.find(before, at + 1)) {
    uint64_t number = 0;
    for (size_t i = at + before.size(); i < text.size() && text[i] >= '0' && text[i] <= '9'; ++i)
      number = number * 10 + static_cast<uint64_t>(text[i] - '0');
    if (number >= offset && number - offset < size) return true;
  }
  return false;
}

}  // namespace

std::vector<verdict::RecordPart> PartsOf(ByteView record, bool is_sealed,
                                         const std::map<std::string, std::string>& keys) {
  std::vector<uint8_t> kinds(record.size(), kFields);
  const auto mark = [&](size_t begin, size_t size, Part part) {
    for (size_t i = begin; i < std::min(begin + size, kinds.size()); ++i) kinds[i] = part;
  };
  mark(0, kWordSize, kLength);
  mark(kWordSize, kWordSize, kChecksum);
  if (const auto data = DataOf(record)) {
    if (is_sealed && data->size > kNonceSize + kTagSize) {
      mark(data->begin, data->size, kCiphertext);
      mark(data->begin, 1, kCode);
      mark(data->begin + 1, kNonceSize, kNonce);
      mark(data->begin + data->size - kTagSize, kTagSize, kTag);
    } else {
      mark(data->begin, data->size, kClear);
    }
  }
  const std::string_view text = AsText(record);
  for (const auto& [name, key] : keys) {
    if (key.size() < kKeySizeMin) continue;
    for (size_t at = text.find(key); at != std::string_view::npos; at = text.find(key, at + 1))
      mark(at, key.size(), kKey);
  }
  std::vector<verdict::RecordPart> parts;
  for (size_t begin = 0, end = 0; begin < kinds.size(); begin = end) {
    while (end < kinds.size() && kinds[end] == kinds[begin]) ++end;
    const size_t shown = kinds[begin] == kKey ? 0 : std::min(end - begin, kPartShownMax);
    parts.push_back(
        {kNames[kinds[begin]], std::string(text.substr(begin, shown)), end - begin - shown});
  }
  return parts;
}

std::vector<verdict::ShownRecord> RecordsNamedIn(const std::string& message, env::FileSystem& files,
                                                 const std::string& directory,
                                                 const std::map<std::string, std::string>& keys) {
  std::vector<verdict::ShownRecord> records;
  if (!files.Exists(directory + "/server.dat")) return records;
  const auto inspection = inspect::Inspect(files, directory, {});
  if (!inspection.ok()) return records;
  for (const inspect::Channel& channel : inspection.value().channels) {
    for (const inspect::StoredMessage& stored : channel.messages) {
      const std::string file =
          channel.name + "/msgs." + std::to_string(stored.place.slice) + ".dat";
      const std::string name = channel.name + ":" + std::to_string(stored.place.sequence);
      const uint64_t size = kHeaderSize + stored.record_size;
      const bool is_named =
          Names(message, name) || NamesPlace(message, file, stored.place.offset, size) ||
          (stored.cipher && message.find(ToHex(stored.nonce)) != std::string::npos);
      if (!is_named) continue;
      const auto bytes = env::ReadWhole(files, directory + "/" + file, kFileMax);
      if (!bytes.ok() || stored.place.offset + size > bytes.value().size()) continue;
      const ByteView record = ByteView(bytes.value()).subspan(stored.place.offset, size);
      records.push_back(
          {name, file, stored.place.offset, PartsOf(record, stored.cipher.has_value(), keys)});
      if (records.size() == kRecordsMax) return records;
    }
  }
  return records;
}

}  // namespace atrest::runner
