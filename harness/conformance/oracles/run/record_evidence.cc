#include "harness/conformance/oracles/run/record_evidence.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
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

std::string FileOf(const inspect::Channel& channel, const inspect::StoredMessage& stored) {
  return channel.name + "/msgs." + std::to_string(stored.place.slice) + ".dat";
}

std::string NameOf(const inspect::Channel& channel, const inspect::StoredMessage& stored) {
  return channel.name + ":" + std::to_string(stored.place.sequence);
}

bool IsAbout(const verdict::Finding& finding, const inspect::Channel& channel,
             const inspect::StoredMessage& stored) {
  if (finding.record == NameOf(channel, stored)) return true;
  return finding.offset && finding.file == FileOf(channel, stored) &&
         *finding.offset >= stored.place.offset &&
         *finding.offset - stored.place.offset < kHeaderSize + stored.record_size;
}

// The nonces of CHANNEL that are used twice, as far as FINDING is about them.
std::set<std::string> ReusedNonces(const verdict::Finding& finding,
                                   const inspect::Channel& channel) {
  std::map<std::string, size_t> uses;
  std::set<std::string> nonces;
  for (const inspect::StoredMessage& stored : channel.messages) {
    if (!stored.cipher) continue;
    ++uses[ToHex(stored.nonce)];
    if (finding.symptom == verdict::kNonceReuseSymptom || IsAbout(finding, channel, stored))
      nonces.insert(ToHex(stored.nonce));
  }
  std::erase_if(nonces, [&](const std::string& nonce) { return uses[nonce] == 1; });
  return nonces;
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

std::vector<verdict::ShownRecord> RecordsOf(const verdict::Finding& finding, env::FileSystem& files,
                                            const std::string& directory,
                                            const std::map<std::string, std::string>& keys) {
  std::vector<verdict::ShownRecord> records;
  if (!files.Exists(directory + "/server.dat")) return records;
  const auto inspection = inspect::Inspect(files, directory, {});
  if (!inspection.ok()) return records;
  for (const inspect::Channel& channel : inspection.value().channels) {
    const std::set<std::string> reused = ReusedNonces(finding, channel);
    for (const inspect::StoredMessage& stored : channel.messages) {
      const bool shares_nonce = stored.cipher && reused.contains(ToHex(stored.nonce));
      if (!shares_nonce && !IsAbout(finding, channel, stored)) continue;
      const std::string file = FileOf(channel, stored);
      const std::string name = NameOf(channel, stored);
      const uint64_t size = kHeaderSize + stored.record_size;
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
