#include "harness/stores/jetstream/backup.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <string_view>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/nats/json_members.h"
#include "harness/nats/settings.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/consumer_log.h"
#include "harness/stores/jetstream/s2_file.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "reference/base/assign.h"

namespace atrest::stores::jetstream {
namespace {

using archive::TarEntry;
using archive::TarListing;
using Json = nlohmann::json;
using FileKind = Backup::File::Kind;

constexpr uint64_t kBackupJsonMax = 16 << 20;
constexpr uint64_t kArchivedBlockMax = 80 << 20;
constexpr uint64_t kErasedMark = uint64_t{1} << 63;
constexpr uint64_t kTombstoneMark = uint64_t{1} << 62;

uint64_t LeadingNumber(std::string_view text) {
  uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

bool IsPlainName(std::string_view name) {
  return !name.empty() && name != "." && name != ".." &&
         name.find_first_of(std::string_view("/\\\0", 3)) == std::string_view::npos;
}

std::string BlockPath(uint64_t number) { return "msgs/" + std::to_string(number) + ".blk"; }

// Returns 0 if PATH is no block.
uint64_t BlockNumberOf(const std::string& path) {
  const uint64_t number = LeadingNumber(std::string_view(path).substr(path.find('/') + 1));
  return path == BlockPath(number) && number < kTombstoneMark ? number : 0;
}

bool IsFileOfStream(const TarEntry& entry) {
  return entry.kind == TarEntry::Kind::kFile &&
         (entry.path.starts_with("msgs/") || entry.path.starts_with("obs/") ||
          entry.path.starts_with("meta."));
}

std::optional<BackedUpState> BackedUpStateOf(const Json& json) {
  using nats::NumberOf;
  if (!nats::PartOf(json, "last_seq").is_number_unsigned()) return std::nullopt;
  BackedUpState state{NumberOf(json, "messages"), NumberOf(json, "first_seq"),
                      NumberOf(json, "last_seq"), NumberOf(json, "consumer_count")};
  if (state.last_sequence >= kTombstoneMark) return std::nullopt;
  for (const Json& sequence : nats::PartOf(json, "deleted")) {
    if (sequence.is_number_unsigned() && sequence.get<uint64_t>() <= state.last_sequence)
      state.deleted.push_back(sequence.get<uint64_t>());
  }
  return state;
}

bool RemovesMessagesByItself(const StreamRules& rules) {
  return rules.retention != Retention::kLimits || rules.max_age_ns > 0 || rules.allows_ttl ||
         rules.allows_rollup || rules.max_messages > 0 || rules.max_bytes > 0 ||
         rules.max_messages_per_subject > 0;
}

ConsumerState ConsumerStateOf(const Json& json) {
  using nats::NumberOf;
  using nats::PartOf;
  constexpr uint64_t kNsPerSecond = 1'000'000'000;
  const auto position = [&](const char* name) {
    return ConsumerState::Position{NumberOf(PartOf(json, name), "consumer_seq"),
                                   NumberOf(PartOf(json, name), "stream_seq")};
  };
  ConsumerState state{position("ack_floor"), position("delivered"), {}, {}};
  for (const auto& item : PartOf(json, "pending").items()) {
    state.pending[LeadingNumber(item.key())] = {
        NumberOf(item.value(), "Sequence"),
        static_cast<int64_t>(NumberOf(item.value(), "Timestamp") / kNsPerSecond)};
  }
  for (const auto& item : PartOf(json, "redelivered").items()) {
    if (item.value().is_number_unsigned())
      state.redelivered[LeadingNumber(item.key())] = item.value().get<uint64_t>();
  }
  return state;
}

// Whether a server reads VALUE as it reads an absent setting.
bool IsAbsentSetting(const Json& value) {
  return value.empty() || value == false || value == 0 ||
         (value.is_string() && value.get_ref<const std::string&>().empty());
}

// The metadata that a server adds to its answers is not stored.
Json WithoutServerMetadata(const std::string& name, Json value) {
  if (name != "metadata" || !value.is_object()) return value;
  for (auto item = value.begin(); item != value.end();)
    item = item.key().starts_with("_nats.") ? value.erase(item) : std::next(item);
  return value;
}

// Returns the ARCHIVED configuration with the settings that differ in the DESCRIBED one.
Json WithDescribedSettings(const Json& archived, const Json& described) {
  // An older `nats` command omits the settings that it does not know, so their absence is no edit.
  constexpr std::array<std::string_view, 7> kRecentSettings = {
      "allow_msg_ttl",     "subject_delete_marker_ttl", "allow_atomic",
      "allow_msg_counter", "allow_msg_schedules",       "persist_mode",
      "allow_batched"};
  Json merged = archived;
  Json all = archived;
  all.update(described);
  for (const auto& item : all.items()) {
    const std::string& name = item.key();
    const Json before = WithoutServerMetadata(name, nats::PartOf(archived, name.c_str()));
    const Json after = WithoutServerMetadata(name, nats::PartOf(described, name.c_str()));
    if (name == "name" || name == "Created" || before == after ||
        (IsAbsentSetting(before) && IsAbsentSetting(after))) {
      continue;
    }
    if (described.contains(name)) {
      merged[name] = item.value();
    } else if (!std::ranges::contains(kRecentSettings, name)) {
      merged.erase(name);
    }
  }
  return merged;
}

// Whether anything in FILE can have come from a stream.
bool IsFromStream(const std::pair<const std::string, Backup::File>& file) {
  return file.first.starts_with("obs/") || file.second.kind == FileKind::kArchived ||
         (file.second.kind == FileKind::kMessages &&
          file.second.run.kind != MessageRun::Kind::kUnreadable);
}

// Where the intact records of a block lie among other bytes.
struct RecordExtent {
  uint64_t begin = 0;
  uint64_t end = 0;  // 0 if there are none.
  uint64_t first_sequence = 0;
};

RecordExtent FindRecords(ByteView bytes, const std::string& stream, uint64_t number) {
  MemorySource source(bytes);
  BlockWalk walk(source, stream, number);
  RecordExtent extent;
  std::optional<FoundMessage> message;
  std::optional<Unread> unread;
  while (walk.Next(message, unread)) {
    if (!message || !message->is_right) continue;
    if (extent.end == 0) extent.begin = message->offset;
    if (extent.first_sequence == 0 && message->kind == FoundKind::kMessage)
      extent.first_sequence = message->sequence;
    extent.end = walk.at();
  }
  return extent;
}

}  // namespace

Result<Backup> Backup::Open(Tree& tree, const TreeEntry* description, const TreeEntry* archive,
                            const std::string& name) {
  Backup backup;
  backup.stream_ = IsPlainName(name) ? name : "UNKNOWN";
  ATREST_TRY(backup.ReadDescription(tree, description));
  if (archive != nullptr) {
    backup.contents_ = OpenS2File(tree, *archive);
    ATREST_TRY(backup.ReadArchive(*archive).WithPrefix("cannot read " + archive->path + ": "));
  } else {
    backup.note_.damage.emplace_back("its archive, stream.tar.s2 or stream.arc.s2, is missing");
    backup.note_.is_incomplete = true;
    backup.AddBlock(1, {FileKind::kLost, kRecordBytesMin});
  }
  if (!backup.configuration_.empty()) {
    if (!backup.files_.contains("meta.inf"))
      backup.AddMetafile("", backup.stream_, backup.configuration_);
  } else if (std::ranges::none_of(backup.files_, IsFromStream)) {
    // Nothing but the name of the folder suggests a stream, so the backup has no files.
    backup.files_.clear();
    backup.note_.is_incomplete = archive != nullptr && archive->size > 0;
  }
  return backup;
}

// `nats` writes the description last, so an interrupted backup has none, or an empty one.
Status Backup::ReadDescription(Tree& tree, const TreeEntry* description) {
  Bytes text;
  if (description != nullptr && description->size <= kBackupJsonMax) {
    ATREST_ASSIGN(text, tree.Read(*description, 0));
  }
  // People edit this file.
  const Result<Json> saved = ParseJsonFile("backup.json", AsText(text));
  const Json json = saved.ok() ? saved.value() : nats::JsonOf(AsText(text));
  Json config = nats::PartOf(json, "config");
  const std::string name = nats::TextOf(config, "name");
  if (name.empty()) {
    const std::string why = saved.ok() || text.empty() ? "" : " (" + saved.status().message() + ")";
    note_.damage.push_back(description == nullptr ? "backup.json is missing"
                                                  : "backup.json does not describe a stream" + why);
    return {};
  }
  if (!IsPlainName(name))
    return {Code::kInvalid, "the stream's name in " + description->path + " points outside it"};
  stream_ = name;
  note_.was_in_memory = nats::StreamSettings(config).is_in_memory();
  if (note_.was_in_memory) config["storage"] = "file";
  configuration_ = JsonText(config);
  note_.may_shrink = RemovesMessagesByItself(RulesOf(configuration_));
  note_.state = BackedUpStateOf(nats::PartOf(json, "state"));
  return {};
}

Status Backup::ReadArchive(const TreeEntry& file) {
  constexpr size_t kFlawsShownMax = 3;
  const std::string name = file.path.substr(file.path.rfind('/') + 1);
  ATREST_ASSIGN(const Bytes magic, contents_->Read(0, kMessageArchiveMagic.size()));
  const bool has_messages = AsText(magic) == kMessageArchiveMagic;
  if (!has_messages && AsText(magic).starts_with("NATSARC") && contents_->flaws().empty())
    return {Code::kInvalid, "it has a version of the format that atrest does not know"};
  TarListing files;
  if (!has_messages) {
    ATREST_ASSIGN(files, archive::ListTar(*contents_, file.size, IsFileOfStream));
  }
  // If the beginning is damaged, only trying tells the two formats apart.
  if (files.entries.empty()) {
    ATREST_ASSIGN(const MessageArchive messages, ListMessageArchive(*contents_));
    note_.has_message_archive = has_messages;
    ATREST_TRY(AddMessages(messages));
  } else {
    ATREST_TRY(AddArchivedFiles(files));
  }
  const std::vector<archive::Flaw>& flaws = contents_->flaws();
  for (size_t i = 0; i < flaws.size(); ++i) {
    note_.is_incomplete = note_.is_incomplete || !flaws[i].is_corrected;
    if (i < kFlawsShownMax) note_.damage.push_back(name + ": " + flaws[i].why);
  }
  if (flaws.size() > kFlawsShownMax)
    note_.damage.push_back("it is damaged in " + std::to_string(flaws.size()) + " places in all");
  if (note_.is_incomplete && flaws.empty())
    note_.damage.emplace_back("the archive in " + name + " is incomplete");
  return {};
}

void Backup::AddMetafile(const std::string& folder, const std::string& name,
                         const std::string& json) {
  std::array<uint8_t, sizeof(uint64_t)> sum{};
  StoreLe64(sum.data(), NamedHash(name)(AsBytes(json)));
  files_[folder + "meta.inf"] = {FileKind::kMade, json.size(), ToBytes(json)};
  files_[folder + "meta.sum"] = {FileKind::kMade, 2 * sum.size(), ToBytes(ToHex(sum))};
}

void Backup::AddBlock(uint64_t number, File block) {
  block.block = number;
  if (block.kind == FileKind::kLost) note_.lost_block = BlockPath(number);
  last_block_ = std::max(last_block_, number);
  files_[BlockPath(number)] = std::move(block);
}

Status Backup::AddArchivedFiles(const TarListing& listing) {
  note_.is_incomplete = !listing.has_end || !listing.bad_headers.empty();
  bool has_all_blocks = listing.has_end;
  for (const TarEntry& entry : listing.entries) {
    if (entry.kind == TarEntry::Kind::kDirectory) continue;
    if (entry.kind != TarEntry::Kind::kFile || entry.path.contains('\\'))
      return {Code::kInvalid, "its entry " + entry.path + " is no file of a stream"};
    if (entry.path == "errors.txt") {
      note_.damage.emplace_back("the server failed while it wrote the backup");
      note_.is_incomplete = true;
      has_all_blocks = false;
      break;
    }
    files_[entry.path] = {FileKind::kArchived, entry.size, {}, entry};
    last_block_ = std::max(last_block_, BlockNumberOf(entry.path));
    // These follow the blocks.
    if (entry.path.starts_with("obs/") || entry.path == "msgs/index.db") has_all_blocks = true;
    if (entry.path.starts_with("obs/") && entry.path.ends_with("/o.dat") &&
        contents_->FlawIn(entry.at, entry.at + entry.stored) != nullptr) {
      note_.doubtful_consumers.push_back(entry.path.substr(4, entry.path.rfind('/') - 4));
    }
  }
  ATREST_TRY(ChooseConfiguration());
  if (!note_.is_incomplete && contents_->FlawIn(0, UINT64_MAX) == nullptr)
    return CountEncryptedBlocks();
  ATREST_TRY(RecoverBlocks(listing));
  if (!has_all_blocks || last_block_ == 0)
    AddBlock(last_block_ + 1, {FileKind::kLost, kRecordBytesMin});
  return MarkRemoved();
}

// A server restores a stream with the settings of the description, which may have been edited. The
// archive adds the time of the stream's creation, and the name on which its checksums depend.
Status Backup::ChooseConfiguration() {
  const auto read = [&](const char* path) {
    const auto found = files_.find(path);
    return found == files_.end() ? Result<Bytes>(Bytes()) : Read(found->second, 0, kBackupJsonMax);
  };
  ATREST_ASSIGN(const Bytes text, read("meta.inf"));
  ATREST_ASSIGN(const Bytes sum, read("meta.sum"));
  const Json archived = nats::JsonOf(AsText(text));
  const std::string name = nats::TextOf(archived, "name");
  if (configuration_.empty()) {
    if (IsPlainName(name)) stream_ = name;
    return {};
  }
  if (!IsPlainName(name) || !IsSumOf(text, sum, name)) {
    AddMetafile("", stream_, configuration_);
    return {};
  }
  if (name != stream_) {
    note_.damage.push_back("backup.json calls the stream " + stream_ +
                           ", but the archive's name counts (`atrest restore --as` renames it)");
  }
  stream_ = name;
  const Json merged = WithDescribedSettings(archived, nats::JsonOf(configuration_));
  if (merged != archived) AddMetafile("", stream_, JsonText(merged));
  return {};
}

// Such a block begins with neither the size nor the sequence of a record.
Status Backup::CountEncryptedBlocks() {
  constexpr uint32_t kSizeMask = 0x7FFFFFFF;
  constexpr uint64_t kLikelySequenceMax = uint64_t{1} << 48;
  for (const auto& [path, file] : files_) {
    if (BlockNumberOf(path) == 0) continue;
    ATREST_ASSIGN(const Bytes head, Read(file, 0, kRecordBytesMin));
    if (head.size() < kRecordBytesMin || AsText(head).starts_with("cmp")) continue;
    if ((LoadLe32(head.data()) & kSizeMask) > file.size &&
        LoadLe64(&head[4]) % kTombstoneMark > kLikelySequenceMax) {
      ++note_.encrypted_blocks;
    }
  }
  return {};
}

Status Backup::RecoverBlocks(const TarListing& listing) {
  constexpr size_t kPlacesMax = 1000;
  std::vector<uint64_t> places = listing.bad_headers;
  for (const archive::Flaw& flaw : contents_->flaws()) {
    if (!flaw.is_corrected) places.push_back(flaw.at);
  }
  std::ranges::sort(places);
  places.resize(std::min(places.size(), kPlacesMax));
  for (const uint64_t place : places) ATREST_TRY(RecoverBlock(place, listing));
  return {};
}

// Damage at BEGIN may have destroyed the header of a block whose records follow. Their checksums
// depend on the block's number, so the numbers that are missing there are tried.
Status Backup::RecoverBlock(uint64_t begin, const TarListing& listing) {
  constexpr uint64_t kNumbersTriedMax = 16;
  uint64_t before = 0;
  uint64_t after = UINT64_MAX;
  uint64_t end = begin + kArchivedBlockMax;
  for (const TarEntry& entry : listing.entries) {
    if (entry.header_at > begin) end = std::min(end, entry.header_at);
  }
  for (const auto& [path, file] : files_) {
    const uint64_t number = BlockNumberOf(path);
    if (number == 0 || file.kind != FileKind::kArchived) continue;
    if (file.entry.at <= begin) before = std::max(before, number);
    if (file.entry.at > begin) after = std::min(after, number);
  }
  if (before + 1 >= after) return {};
  ATREST_ASSIGN(const Bytes bytes, contents_->Read(begin, end - begin));
  // Without an earlier block, the numbers below the next one are the likely ones.
  const bool counts_down = before == 0 && after != UINT64_MAX;
  const uint64_t first = counts_down ? after - std::min(after - 1, kNumbersTriedMax) : before + 1;
  for (uint64_t number = first; number < std::min(after, first + kNumbersTriedMax); ++number) {
    const RecordExtent records = FindRecords(bytes, stream_, number);
    if (records.end == 0) continue;
    // The byte before the first record shows a reader that the block has lost its beginning.
    TarEntry found{BlockPath(number)};
    found.at = begin + records.begin - std::min<uint64_t>(begin + records.begin, 1);
    found.stored = found.size = begin + records.end - found.at;
    if (const auto previous = files_.find(BlockPath(before)); previous != files_.end()) {
      File& file = previous->second;
      file.size = file.entry.size =
          std::min(file.size, found.at - std::min(found.at, file.entry.at));
    }
    AddBlock(number, {FileKind::kArchived, found.size, {}, found});
    before = number;
  }
  return {};
}

// Only the index, which comes last, records what limits and purges have removed from the first
// block. If it is lost, tombstones keep those messages from returning.
Status Backup::MarkRemoved() {
  constexpr uint64_t kTombstonesMax = 1 << 20;
  const auto index = files_.find("msgs/index.db");
  const bool has_index = index != files_.end() && !index->second.entry.is_cut &&
                         contents_->FlawIn(index->second.entry.at,
                                           index->second.entry.at + index->second.size) == nullptr;
  if (!note_.state || has_index) return {};
  uint64_t lowest = UINT64_MAX;
  for (const auto& [path, file] : files_) {
    if (path.ends_with(".idx")) return {};  // nats-server 2.9 has an index for each block.
    if (const uint64_t number = BlockNumberOf(path);
        number != 0 && file.kind == FileKind::kArchived)
      lowest = std::min(lowest, number);
  }
  if (lowest == UINT64_MAX) return {};
  ATREST_ASSIGN(const Bytes bytes, Read(files_.at(BlockPath(lowest)), 0, kArchivedBlockMax));
  std::vector<uint64_t> removed = note_.state->deleted;
  for (uint64_t sequence = FindRecords(bytes, stream_, lowest).first_sequence;
       sequence > 0 && sequence < note_.state->first_sequence && removed.size() < kTombstonesMax;
       ++sequence) {
    removed.push_back(sequence);
  }
  File block;
  const NamedHash hash(stream_ + "-" + std::to_string(last_block_ + 1));
  for (const uint64_t sequence : removed)
    AppendMarkRecord({sequence | kTombstoneMark, 0}, hash, block.made);
  block.size = block.made.size();
  if (!removed.empty()) AddBlock(last_block_ + 1, std::move(block));
  return {};
}

Status Backup::AddConsumer(const MessageArchive::Document& consumer) {
  const Json json = nats::JsonOf(consumer.json);
  Json config = nats::PartOf(json, "config");
  const size_t slash = consumer.name.find('/');
  const std::string name = slash == std::string::npos
                               ? nats::ConsumerSettings(config).durable_name()
                               : consumer.name.substr(slash + 1);
  if (!IsPlainName(name) && !name.empty() && !consumer.is_doubtful)
    return {Code::kInvalid, "its entry " + consumer.name + " points outside the stream"};
  if (!IsPlainName(name) || !config.is_object()) {
    note_.is_incomplete = true;
    return {};
  }
  config["Name"] = name;
  AddMetafile("obs/" + name + "/", stream_ + "/" + name, JsonText(config));
  const Bytes state = EncodeConsumerState(ConsumerStateOf(nats::PartOf(json, "state")));
  files_["obs/" + name + "/o.dat"] = {FileKind::kMade, state.size(), state};
  if (consumer.is_doubtful) note_.doubtful_consumers.push_back(name);
  return {};
}

// An erased record at the end of the last block stands for the deleted messages up to SEQUENCE.
void Backup::MarkDeletedUpTo(uint64_t sequence, int64_t timestamp_ns) {
  File& block = files_.at(BlockPath(last_block_));
  AppendMarkRecord({sequence | kErasedMark, timestamp_ns},
                   NamedHash(stream_ + "-" + std::to_string(last_block_)), block.made);
  block.size += kRecordBytesMin;
}

Status Backup::AddMessages(const MessageArchive& listing) {
  note_.is_incomplete = !listing.has_end;
  for (const MessageArchive::Document& document : listing.documents) {
    if (document.name != "state.json") {
      ATREST_TRY(AddConsumer(document));
    } else if (!document.is_doubtful) {
      if (auto state = BackedUpStateOf(nats::JsonOf(document.json))) note_.state = state;
    }
  }
  const uint64_t first = note_.state ? note_.state->first_sequence : 0;
  const uint64_t last = note_.state ? note_.state->last_sequence : 0;
  Place previous;
  bool follows_damage = false;
  for (size_t i = 0; i < listing.runs.size(); ++i) {
    const MessageRun& run = listing.runs[i];
    const bool is_intact = run.kind == MessageRun::Kind::kIntact;
    note_.is_incomplete = note_.is_incomplete || !is_intact;
    // Damage before the first message or after the last one has cost none.
    const bool precedes_all = i + 1 < listing.runs.size() && first > 0 &&
                              listing.runs[i + 1].kind == MessageRun::Kind::kIntact &&
                              listing.runs[i + 1].first_sequence == first;
    const bool follows_all =
        note_.state && (previous.sequence >= last || note_.state->messages == 0);
    if (run.kind == MessageRun::Kind::kUnreadable && (precedes_all || follows_all)) continue;
    if (last_block_ == 0 && !is_intact && first > 1) {
      AddBlock(1, {});
      MarkDeletedUpTo(first - 1, 0);
    }
    if (last_block_ > 0 && is_intact && !follows_damage &&
        run.first_sequence > previous.sequence + 1)
      MarkDeletedUpTo(run.first_sequence - 1, previous.timestamp_ns);
    AddBlock(last_block_ + 1, {FileKind::kMessages, run.record_bytes, {}, {}, run});
    if (is_intact) previous = run.last;
    follows_damage = !is_intact;
  }
  if (last_block_ == 0) AddBlock(1, {});
  if (!follows_damage && last > previous.sequence) MarkDeletedUpTo(last, previous.timestamp_ns);
  return {};
}

Result<Bytes> Backup::Read(const File& file, uint64_t offset, uint64_t size) const {
  if (file.kind == FileKind::kArchived) return ReadTarFile(*contents_, file.entry, offset, size);
  if (file.kind == FileKind::kLost)
    return Status(Code::kCorrupt, "the backup ends here, and any further messages are lost");
  archive::PieceCache::Piece block;
  if (file.kind == FileKind::kMessages && (block = blocks_.Find(file.block)) == nullptr) {
    ATREST_ASSIGN(const Bytes entries,
                  contents_->Read(file.run.begin, file.run.end - file.run.begin));
    Bytes records;
    records.reserve(file.size);
    AppendRecords(file.run, entries, NamedHash(stream_ + "-" + std::to_string(file.block)),
                  records);
    Append(records, file.made);
    block = blocks_.Put(file.block, std::move(records));
  }
  ByteView bytes = block != nullptr ? *block : file.made;
  bytes = bytes.subspan(std::min<uint64_t>(offset, bytes.size()));
  bytes = bytes.first(std::min<uint64_t>(size, bytes.size()));
  return Bytes(bytes.begin(), bytes.end());
}

}  // namespace atrest::stores::jetstream
