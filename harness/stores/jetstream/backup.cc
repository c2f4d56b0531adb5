#include "harness/stores/jetstream/backup.h"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/named_hash.h"

namespace atrest::stores::jetstream {
namespace {

using FileKind = Backup::File::Kind;

constexpr uint64_t kBackupJsonMax = 64 << 20;
constexpr uint64_t kArchivedFileMax = 1 << 30;
constexpr uint64_t kMadeBlockBytes = 4 << 20;

const nlohmann::json& BackupMember(const nlohmann::json& object, const char* name) {
  static const nlohmann::json kAbsent;
  return object.is_object() && object.contains(name) ? object.at(name) : kAbsent;
}

uint64_t BackupNumber(const nlohmann::json& value) {
  return value.is_number_unsigned() ? value.get<uint64_t>() : 0;
}

uint64_t LeadingNumber(std::string_view text) {
  uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

bool IsPlainName(std::string_view name) {
  return !name.empty() && name != "." && name != ".." &&
         name.find_first_of(std::string_view("/\\\0", 3)) == std::string_view::npos;
}

bool StaysInside(std::string_view path) {
  for (size_t slash = path.find('/'); slash != std::string_view::npos; slash = path.find('/')) {
    if (!IsPlainName(path.substr(0, slash))) return false;
    path.remove_prefix(slash + 1);
  }
  return IsPlainName(path);
}

Status PointsOutside() {
  return {Code::kInvalid, "it has an entry that points outside the stream"};
}

void AppendLittleEndian(Bytes& to, uint64_t number, size_t size) {
  for (size_t i = 0; i < size; ++i) to.push_back(static_cast<uint8_t>(number >> 8 * i));
}

void AppendGoUvarint(Bytes& to, uint64_t number) {
  for (; number >= 0x80; number >>= 7) to.push_back(static_cast<uint8_t>(number | 0x80));
  to.push_back(static_cast<uint8_t>(number));
}

uint64_t RecordSizeOf(const ArchiveEntry& message) {
  return kRecordBytesMin + message.name.size() + (message.header_size > 0 ? 4 : 0) + message.size;
}

// block.h describes the record.
void AppendRecordOf(const ArchiveEntry& message, ByteView contents, const NamedHash& hash,
                    Bytes& to) {
  Bytes hashed;
  AppendLittleEndian(hashed, message.sequence, 8);
  AppendLittleEndian(hashed, static_cast<uint64_t>(message.timestamp_ns), 8);
  AppendLittleEndian(to, RecordSizeOf(message) | (message.header_size > 0 ? 1U << 31 : 0), 4);
  Append(to, hashed);
  AppendLittleEndian(to, message.name.size(), 2);
  Append(to, AsBytes(message.name));
  if (message.header_size > 0) AppendLittleEndian(to, message.header_size, 4);
  Append(to, contents);
  Append(hashed, AsBytes(message.name));
  Append(hashed, contents);
  AppendLittleEndian(to, hash(hashed), 8);
}

// The contents of o.dat. All pending messages get the same time of delivery.
Bytes EncodedState(const nlohmann::json& state) {
  constexpr uint64_t kNsPerSecond = 1'000'000'000;
  const nlohmann::json& floor = BackupMember(state, "ack_floor");
  const uint64_t floor_delivery = BackupNumber(BackupMember(floor, "consumer_seq"));
  const uint64_t floor_sequence = BackupNumber(BackupMember(floor, "stream_seq"));
  Bytes file = {22, 2};
  AppendGoUvarint(file, floor_delivery);
  AppendGoUvarint(file, floor_sequence);
  for (const char* member : {"consumer_seq", "stream_seq"})
    AppendGoUvarint(file, BackupNumber(BackupMember(BackupMember(state, "delivered"), member)));
  const nlohmann::json& pending = BackupMember(state, "pending");
  AppendGoUvarint(file, pending.size());
  if (!pending.empty())
    AppendGoUvarint(file,
                    BackupNumber(BackupMember(pending.front(), "Timestamp")) / kNsPerSecond * 2);
  for (const auto& item : pending.items()) {
    AppendGoUvarint(file, LeadingNumber(item.key()) - floor_sequence);
    AppendGoUvarint(file, BackupNumber(BackupMember(item.value(), "Sequence")) - floor_delivery);
    file.push_back(0);
  }
  const nlohmann::json& redelivered = BackupMember(state, "redelivered");
  AppendGoUvarint(file, redelivered.size());
  for (const auto& item : redelivered.items()) {
    AppendGoUvarint(file, LeadingNumber(item.key()) - floor_sequence);
    AppendGoUvarint(file, BackupNumber(item.value()));
  }
  return file;
}

}  // namespace

Result<Backup> Backup::Open(Tree& tree, const TreeEntry& description, const TreeEntry& archive) {
  const Status no_stream(Code::kInvalid, description.path + " does not describe a stream");
  if (description.size > kBackupJsonMax) return no_stream;
  ATREST_ASSIGN(const Bytes text, tree.Read(description, 0));
  const auto parsed = ParseJsonMessage(AsText(text));
  if (!parsed.ok()) return no_stream;
  const nlohmann::json& config = BackupMember(parsed.value(), "config");
  const nlohmann::json& name = BackupMember(config, "name");
  if (!name.is_string() || !IsPlainName(name.get<std::string>())) return no_stream;
  Backup backup(tree, archive);
  backup.stream_ = name.get<std::string>();
  backup.AddMetafile("", backup.stream_, JsonText(config));
  BackupArchive reader(tree, archive);
  const Result<bool> has_messages = reader.Begin();
  Status status = has_messages.status();
  const nlohmann::json& last = BackupMember(BackupMember(parsed.value(), "state"), "last_seq");
  if (status.ok()) {
    status = has_messages.value() ? backup.ListMessages(reader, BackupNumber(last))
                                  : backup.ListFiles(reader);
  }
  if (status.ok()) return backup;
  if (status.code() != Code::kCorrupt)
    return Status(Code::kInvalid, "cannot read " + archive.path + ": " + status.message());
  backup.damage_ = Status(Code::kCorrupt, "the rest of the backup is lost, because " +
                                              archive.path + " is damaged: " + status.message());
  backup.AddBlock({FileKind::kUnreadable, kRecordBytesMin});
  return backup;
}

void Backup::AddMetafile(const std::string& folder, const std::string& name,
                         const std::string& json) {
  Bytes sum;
  AppendLittleEndian(sum, NamedHash(name)(AsBytes(json)), 8);
  files_[folder + "meta.inf"] = {FileKind::kMade, json.size(), ToBytes(json)};
  files_[folder + "meta.sum"] = {FileKind::kMade, 2 * sum.size(), ToBytes(ToHex(sum))};
}

Backup::File& Backup::AddBlock(File block) {
  block.block = ++last_block_;
  return files_["msgs/" + std::to_string(last_block_) + ".blk"] = std::move(block);
}

Status Backup::ListFiles(BackupArchive& archive) {
  for (;;) {  // Each round takes at least one block of the archive.
    ATREST_ASSIGN(const auto entry, archive.NextFile());
    if (!entry) return Status();
    const std::string path = entry->name.substr(entry->name.starts_with("./") ? 2 : 0);
    if (!StaysInside(path)) return PointsOutside();
    if (entry->size > kArchivedFileMax) return {Code::kCorrupt, "an entry is too large"};
    if (path == "errors.txt") return {Code::kCorrupt, "the server failed while it wrote it"};
    const File file{FileKind::kArchived, entry->size, {}, archive.position()};
    ATREST_TRY(archive.Take(entry->size, nullptr));
    files_[path] = file;
    if (path.starts_with("msgs/") && path.ends_with(".blk"))
      last_block_ = std::max(last_block_, LeadingNumber(path.substr(path.find('/') + 1)));
  }
}

Status Backup::AddConsumer(const std::string& name, ByteView json) {
  if (!IsPlainName(name)) return PointsOutside();
  const auto parsed = ParseJsonMessage(AsText(json));
  if (!parsed.ok() || !BackupMember(parsed.value(), "config").is_object())
    return {Code::kCorrupt, "the entry of a consumer is not valid"};
  nlohmann::json config = BackupMember(parsed.value(), "config");
  config["Name"] = name;
  AddMetafile("obs/" + name + "/", stream_ + "/" + name, JsonText(config));
  const Bytes state = EncodedState(BackupMember(parsed.value(), "state"));
  files_["obs/" + name + "/o.dat"] = {FileKind::kMade, state.size(), state};
  return Status();
}

// An erased record stands for the deleted messages between LAST and NEXT_SEQUENCE.
void Backup::EndBlock(File& block, const ArchiveEntry& last, uint64_t next_sequence) const {
  constexpr uint64_t kErasedBit = uint64_t{1} << 63;
  if (next_sequence <= last.sequence + 1) return;
  const NamedHash hash(stream_ + "-" + std::to_string(block.block));
  AppendRecordOf({"", 0, (next_sequence - 1) | kErasedBit, last.timestamp_ns}, {}, hash,
                 block.made);
  block.size += block.made.size();
}

Status Backup::ListMessages(BackupArchive& archive, uint64_t last_sequence) {
  constexpr std::string_view kConsumerPrefix = "consumers/";
  constexpr uint64_t kSequenceEnd = uint64_t{1} << 62;
  File* block = nullptr;
  ArchiveEntry last;
  for (;;) {  // Each round takes at least one byte of the archive.
    const BackupArchive::Position begin = archive.position();
    ATREST_ASSIGN(auto entry, archive.NextMessage());
    if (!entry) break;
    Bytes contents;
    ATREST_TRY(archive.Take(entry->size, entry->sequence == 0 ? &contents : nullptr));
    if (entry->sequence == 0 && block == nullptr && entry->name == "state.json") continue;
    if (entry->sequence == 0 && block == nullptr && entry->name.starts_with(kConsumerPrefix)) {
      ATREST_TRY(AddConsumer(entry->name.substr(kConsumerPrefix.size()), contents));
      continue;
    }
    if (entry->sequence <= last.sequence || entry->sequence >= kSequenceEnd)
      return {Code::kCorrupt, "an entry is out of order or of an unknown kind"};
    if (block == nullptr || block->size >= kMadeBlockBytes) {
      if (block != nullptr) EndBlock(*block, last, entry->sequence);
      block = &AddBlock({FileKind::kMessages, 0, {}, begin});
    }
    block->size += RecordSizeOf(*entry);
    ++block->messages;
    last = std::move(*entry);
  }
  EndBlock(block != nullptr ? *block : AddBlock({}), last, last_sequence + 1);
  return Status();
}

Result<Bytes> Backup::Read(const File& file) const {
  if (file.kind == FileKind::kUnreadable) return damage_;
  if (file.kind == FileKind::kMade) return file.made;
  BackupArchive archive(*tree_, archive_);
  ATREST_TRY(archive.Seek(file.begin));
  Bytes bytes;
  bytes.reserve(file.size);
  if (file.kind == FileKind::kArchived) ATREST_TRY(archive.Take(file.size, &bytes));
  const NamedHash hash(stream_ + "-" + std::to_string(file.block));
  Bytes contents;
  for (uint64_t i = 0; i < file.messages; ++i) {
    ATREST_ASSIGN(const auto entry, archive.NextMessage());
    if (!entry) return Status(Code::kIo, kBecameShorter);
    contents.clear();
    ATREST_TRY(archive.Take(entry->size, &contents));
    AppendRecordOf(*entry, contents, hash, bytes);
  }
  Append(bytes, file.made);
  return bytes;
}

}  // namespace atrest::stores::jetstream
