#include "harness/stores/jetstream/surveyed.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/streams.h"
#include "reference/base/assign.h"

namespace atrest::stores::jetstream {
namespace {

constexpr size_t kLogMax = 10'000;  // records that are listed of one group

// The log of a Raft group, which is stored as a stream is.
class LogReader : public MessageVisitor {
 public:
  LogReader(Surveyed& group, std::vector<Unread>& damage) : group_(group), damage_(damage) {}

  Status See(const FoundMessage& message) override {
    if (!message.is_right) {
      damage_.push_back(
          {message.stream, message.file, message.offset, 0, "the record's checksum is wrong"});
    }
    if (++group_.log_count > kLogMax) return Status();
    const size_t name = message.file.rfind('/') + 1;
    LogRecord record{std::stoull(message.file.substr(name)),
                     message.offset,
                     message.kind,
                     message.sequence,
                     message.timestamp_ns,
                     message.payload.size(),
                     std::nullopt};
    if (message.kind == FoundKind::kMessage) record.entry = ReadAppendEntry(message.payload);
    group_.log.push_back(std::move(record));
    return Status();
  }
  Status See(const Unread& unread) override {
    damage_.push_back(unread);
    return Status();
  }

 private:
  Surveyed& group_;
  std::vector<Unread>& damage_;
};

std::vector<uint64_t> CompressedBlocks(const StoreToRead& store, const Surveyed& stream) {
  std::vector<uint64_t> compressed;
  for (const uint64_t number : stream.folder.blocks) {
    const auto key = stream.files.block_keys.find(number);
    const bool is_sealed = key != stream.files.block_keys.end();
    if (is_sealed && !key->second.opened) continue;
    const TreeEntry& entry = *stream.folder.Find("msgs/" + std::to_string(number) + ".blk");
    const Seed* seed = is_sealed ? &key->second.opened->seed : nullptr;
    if (IsCompressed(store.tree, entry, seed)) compressed.push_back(number);
  }
  return compressed;
}

}  // namespace

Result<Surveyed> SurveyFolder(const StoreToRead& store, StreamFolder folder, Keyring& keys,
                              std::vector<Unread>& damage) {
  Surveyed stream;
  stream.files = ReadStreamFiles(store.tree, folder, keys);
  stream.folder = std::move(folder);
  std::ranges::move(stream.files.damage, std::back_inserter(damage));
  stream.compressed = CompressedBlocks(store, stream);
  if (!stream.folder.is_raft) return stream;
  stream.raft = ReadRaftGroup(store.tree, stream.folder);
  std::ranges::move(stream.raft->damage, std::back_inserter(damage));
  LogReader log(stream, damage);
  ATREST_TRY(ReadFolder(store, stream.folder, stream.files, log));
  return stream;
}

Result<SurveyedStore> ReadSurveyed(const StoreToRead& store, std::vector<Unread>& damage) {
  SurveyedStore surveyed;
  Keyring keys(store.keys);
  for (StreamFolder& folder : FoldersOf(store)) {
    ATREST_ASSIGN(Surveyed stream, SurveyFolder(store, std::move(folder), keys, damage));
    surveyed.push_back(std::move(stream));
  }
  return surveyed;
}

}  // namespace atrest::stores::jetstream
