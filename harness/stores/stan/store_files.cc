#include "harness/stores/stan/store_files.h"

#include <algorithm>
#include <optional>

#include "harness/stores/field_walk.h"

namespace atrest::stores {
namespace {

constexpr uint64_t kReservedEntriesMax = 1 << 20;  // a file's size is believed no further

// The fields of each kind of record, in order of number: v for a varint, b for bytes, - for one
// that only messages on their way to a client have.
constexpr std::string_view kMessageFields = "vbbbv-----";
constexpr std::string_view kServerFields = "bbbbbbbbb";
constexpr std::string_view kClientFields = "bbbvvv";
constexpr std::string_view kClientDeleteFields = "b";
constexpr std::string_view kSubscriptionFields = "vbbbbvvbvvv";
constexpr std::string_view kIdFields = "v";
constexpr std::string_view kIdAndSequenceFields = "vv";

std::string Count(uint64_t bytes) { return std::to_string(bytes) + " bytes"; }

// The version word, once; whether reading may go on at END.
bool PassVersion(Source& file, uint64_t& end, Strays& strays) {
  if (end > 0) return true;
  if (WrongVersion(file).empty()) {
    end = kFirstOffset;
    return true;
  }
  strays.push_back({0, file.size(), Stray::Kind::kVersion, Count(file.size()) + " without it"});
  end = file.size();
  return false;
}

// Accounts for the fields of a record. Calls SEE with each that FIELDS names; false if the payload
// is not protobuf.
template <typename See>
bool Account(const Frame& frame, std::string_view fields, Strays& strays, See see) {
  FieldWalk walk(frame.payload);
  const uint64_t base = frame.offset + kFrameHeaderBytes;
  while (const auto field = walk.Next()) {
    const std::string name = "field " + std::to_string(field->number);
    const auto stray = [&](Stray::Kind kind, std::string what) {
      strays.push_back({base + field->begin, field->end - field->begin, kind, std::move(what)});
    };
    const bool is_known = field->number <= fields.size();
    // Fixed numbers and groups, which no record has, are passed over, as every reader does.
    if (!is_known && !field->is_varint() && !field->is_bytes()) continue;
    if (!is_known) {
      stray(Stray::Kind::kNewer, name);
    } else if (field->wire != (fields[field->number - 1] == 'v' ? Wire::kVarint : Wire::kBytes)) {
      stray(Stray::Kind::kField, name);
    } else {
      if (!field->odd.empty()) stray(Stray::Kind::kForm, name + ", " + std::string(field->odd));
      see(*field, base);
    }
  }
  return !walk.failed();
}

void IgnoreField(const Field&, uint64_t) {}

Stray Whole(const Frame& frame, Stray::Kind kind, std::string what) {
  return {frame.offset, frame.end() - frame.offset, kind, std::move(what)};
}

StoredRecord RecordOf(const Frame& frame, Strays& strays) {
  StoredRecord record;
  record.offset = frame.offset;
  record.size = static_cast<uint32_t>(frame.payload.size());
  if (!frame.is_right()) {
    strays.push_back(Whole(frame, Stray::Kind::kChecksum, "another checksum is stored"));
    return record;
  }
  record.whole = Account(frame, kMessageFields, strays, [&](const Field& field, uint64_t base) {
    if (field.number == 1) record.sequence = field.value;
    if (field.number == 5) record.timestamp = static_cast<int64_t>(field.value);
    if (field.number == 2) {
      record.subject = AsText(field.In(frame.payload));
    }
    if (field.number == 4) {
      record.has_data = true;
      record.data_offset = base + field.bytes_begin;
      record.data_size = field.end - field.bytes_begin;
    }
  });
  if (!record.whole) strays.push_back(Whole(frame, Stray::Kind::kUndecoded, "no message"));
  return record;
}

// Whether FRAME is what a killed process left of a record, with what was appended behind it: of a
// record that the index has never named the checksum is wrong.
bool IsTorn(const Frame& frame, const std::vector<uint64_t>& indexed) {
  return !frame.is_right() && !indexed.empty() &&
         !std::ranges::binary_search(indexed, frame.offset);
}

// The fields of a journal's records of one type; "" for an unknown type.
std::string_view FieldsOf(Journal which, uint32_t type) {
  if (which == Journal::kServer) return kServerFields;
  if (which == Journal::kClients) {
    return type == 1 ? kClientFields : type == 2 ? kClientDeleteFields : "";
  }
  if (type == 1 || type == 2) return kSubscriptionFields;
  if (type == 3) return kIdFields;
  return type == 4 || type == 5 ? kIdAndSequenceFields : "";
}

}  // namespace

void ReadRecords(ByteView bytes, const Checksum& checksum, const std::vector<uint64_t>& resume,
                 DataFile& data) {
  MemorySource file(bytes);
  if (!PassVersion(file, data.end, data.strays)) return;
  const uint64_t zeros = ZerosFrom(file);
  uint64_t at = data.end;
  while (at < file.size()) {
    const auto frame = FrameAt(file, at, Framing::kUntyped, checksum);
    if (frame && !IsTorn(*frame, resume)) {
      data.records.push_back(RecordOf(*frame, data.strays));
      data.end = at = frame->end();
      continue;
    }
    const auto next = std::upper_bound(resume.begin(), resume.end(), at);
    const bool goes_on = next != resume.end() && *next < file.size();
    const uint64_t to = goes_on ? *next : file.size();
    const auto kind = at >= zeros ? Stray::Kind::kPadding
                      : goes_on   ? Stray::Kind::kGarbage
                                  : Stray::Kind::kTorn;
    data.strays.push_back({at, to - at, kind, Count(to - at)});
    at = to;
  }
}

void ReadIndex(Source& file, const Checksum& checksum, IndexFile& index) {
  if (!PassVersion(file, index.end, index.strays)) return;
  const uint64_t zeros = ZerosFrom(file);
  if (index.entries.empty())
    index.entries.reserve(std::min(zeros / kIndexRecordBytes + 1, kReservedEntriesMax));
  for (uint64_t at = index.end; at < file.size(); at += kIndexRecordBytes) {
    const uint64_t left = file.size() - at;
    if (at >= zeros || left < kIndexRecordBytes) {
      index.strays.push_back(
          {at, left, at >= zeros ? Stray::Kind::kPadding : Stray::Kind::kTorn, Count(left)});
      return;
    }
    const ByteView record = file.At(at, kIndexRecordBytes);
    const uint8_t* from = record.data();
    if (checksum(record.first(kIndexRecordBytes - 4)) == LoadLe32(from + kIndexRecordBytes - 4)) {
      index.entries.push_back({at, LoadLe64(from), LoadLe64(from + 8),
                               static_cast<int64_t>(LoadLe64(from + 16)), LoadLe32(from + 24)});
    } else {
      index.strays.push_back({at, kIndexRecordBytes, Stray::Kind::kChecksum, "another checksum"});
    }
    index.end = at + kIndexRecordBytes;
  }
}

void ReadJournal(Journal which, ByteView bytes, const Checksum& checksum, JournalFile& journal) {
  MemorySource file(bytes);
  Strays& strays = journal.strays;
  uint64_t& at = journal.end;
  // What could not be read may be whole by now.
  std::erase_if(strays, [&](const Stray& stray) { return stray.offset >= at; });
  if (!PassVersion(file, at, strays)) return;
  const uint64_t zeros = ZerosFrom(file);
  const Framing framing = which == Journal::kServer ? Framing::kUntyped : Framing::kTyped;
  while (at < file.size()) {
    const auto frame = FrameAt(file, at, framing, checksum);
    const uint64_t left = file.size() - at;
    if (!frame || (which == Journal::kServer && journal.records == 1)) {
      const auto kind = at >= zeros ? Stray::Kind::kPadding : Stray::Kind::kTorn;
      strays.push_back({at, left, kind, Count(left)});
      return;
    }
    ++journal.records;
    at = frame->end();
    const std::string_view fields = FieldsOf(which, frame->type);
    if (!frame->is_right()) {
      strays.push_back(Whole(*frame, Stray::Kind::kChecksum, "another checksum is stored"));
    } else if (fields.empty()) {
      strays.push_back(Whole(*frame, Stray::Kind::kType, "type " + std::to_string(frame->type)));
    } else if (!Account(*frame, fields, strays, IgnoreField)) {
      strays.push_back(Whole(*frame, Stray::Kind::kUndecoded, "no record of this type"));
    }
  }
  if (which == Journal::kServer && journal.records == 0) {
    strays.push_back({at, 0, Stray::Kind::kTorn, "0 bytes, without the server's record"});
  }
}

}  // namespace atrest::stores
