#include "harness/drivers/tamper/log_bytes.h"

#include <algorithm>

#include "harness/stores/raftlog/bolt_file.h"
#include "harness/stores/raftlog/raft_records.h"

namespace atrest::tamper {
namespace {

// A page (cluster.md 1.1): header, then elements, each 16 bytes.
constexpr size_t kHeaderBytes = 16;
constexpr size_t kFlagsAt = 8;
constexpr size_t kCountAt = 10;
constexpr size_t kElementBytes = 16;
constexpr uint16_t kLeaf = 2;
constexpr size_t kBucketHeaderBytes = 16;

// The data of ENTRY, if it is a command.
std::optional<Range> DataOfCommand(ByteView entry) {
  const auto read = stores::ReadRaftEntry(entry);
  if (!read || read->type != stores::EntryType::kCommand || read->data.empty()) {
    return std::nullopt;
  }
  return Range{static_cast<size_t>(read->data.data() - entry.data()), read->data.size()};
}

uint16_t LoadLe16(const uint8_t* from) { return static_cast<uint16_t>(from[0] | from[1] << 8); }
void StoreLe16(uint8_t* into, uint16_t value) {
  into[0] = static_cast<uint8_t>(value);
  into[1] = static_cast<uint8_t>(value >> 8);
}

struct LeafPage {
  size_t offset = 0;
  size_t count = 0;
  size_t ElementAt(size_t number) const { return offset + kHeaderBytes + number * kElementBytes; }
};

std::optional<LeafPage> LeafAt(ByteView file, size_t offset) {
  if (offset + kHeaderBytes > file.size()) return std::nullopt;
  const LeafPage page{offset, LoadLe16(file.data() + offset + kCountAt)};
  const bool is_leaf = LoadLe16(file.data() + offset + kFlagsAt) == kLeaf;
  if (!is_leaf || page.ElementAt(page.count) > file.size()) return std::nullopt;
  return page;
}

// The element of PAGE whose key stands at KEY.
std::optional<size_t> ElementOf(ByteView file, const LeafPage& page, size_t key) {
  for (size_t i = 0; i < page.count; ++i) {
    const size_t at = page.ElementAt(i);
    if (at + LoadLe32(file.data() + at + 4) == key) return i;
  }
  return std::nullopt;
}

// Key and value of command NUMBER; both views are of FILE.
std::optional<stores::BoltPair> PairOf(const stores::BoltFile& database, uint64_t number) {
  const auto logs = database.buckets.find("logs");
  if (logs == database.buckets.end()) return std::nullopt;
  uint64_t seen = 0;
  for (const stores::BoltPair& pair : logs->second) {
    if (DataOfCommand(pair.value) && ++seen == number) return pair;
  }
  return std::nullopt;
}

// Where the value of BUCKET begins, which the root page, a leaf, has.
std::optional<size_t> BucketValue(ByteView file, const LeafPage& root, const std::string& bucket) {
  for (size_t i = 0; i < root.count; ++i) {
    const size_t at = root.ElementAt(i);
    const size_t key = at + LoadLe32(file.data() + at + 4);
    const size_t key_size = LoadLe32(file.data() + at + 8);
    const size_t end = key + key_size + kBucketHeaderBytes + kHeaderBytes;
    if (key_size != bucket.size() || end > file.size()) continue;
    if (AsText(file.subspan(key, key_size)) == bucket) return key + key_size;
  }
  return std::nullopt;
}

}  // namespace

bool IsRaftLog(const std::string& file) { return file.ends_with("/raft.log"); }

std::optional<RecordPlace> FindCommand(ByteView file, uint64_t number) {
  stores::BoltFile database;
  stores::ReadBoltFile(file, database);
  const auto pair = PairOf(database, number);
  if (!pair) return std::nullopt;
  const auto entry = static_cast<size_t>(pair->offset + pair->key.size());
  const Range data = DataOfCommand(pair->value).value_or(Range{});
  return RecordPlace{entry, {entry, pair->value.size()}, {entry + data.offset, data.size}};
}

bool RemoveCommand(Bytes& file, uint64_t number) {
  stores::BoltFile database;
  stores::ReadBoltFile(file, database);
  const auto pair = PairOf(database, number);
  if (!pair) return false;
  const auto key = static_cast<size_t>(pair->offset);
  const size_t page_size = database.meta->page_size;
  // Its page is the last one before it that has it: an entry may be long.
  for (size_t id = key / page_size + 1; id-- > 0;) {
    const auto page = LeafAt(file, id * page_size);
    const auto element = page ? ElementOf(file, *page, key) : std::nullopt;
    if (!element) continue;
    for (size_t i = *element; i + 1 < page->count; ++i) {
      uint8_t* to = file.data() + page->ElementAt(i);
      std::copy_n(to + kElementBytes, kElementBytes, to);
      // Positions count from the element itself, which has moved.
      StoreLe32(to + 4, LoadLe32(to + 4) + static_cast<uint32_t>(kElementBytes));
    }
    StoreLe16(file.data() + page->offset + kCountAt, static_cast<uint16_t>(page->count - 1));
    return true;
  }
  return false;
}

bool EmptyBucket(Bytes& file, const std::string& bucket) {
  stores::BoltFile database;
  stores::ReadBoltFile(file, database);
  if (database.meta == nullptr) return false;
  const size_t page_size = database.meta->page_size;
  const auto root = LeafAt(file, database.meta->root * page_size);
  const auto value = root ? BucketValue(file, *root, bucket) : std::nullopt;
  if (!value) return false;
  const uint64_t tree = LoadLe64(file.data() + *value);
  const size_t page = tree == 0 ? *value + kBucketHeaderBytes : tree * page_size;
  if (page + kHeaderBytes > file.size()) return false;
  StoreLe16(file.data() + page + kFlagsAt, kLeaf);
  StoreLe16(file.data() + page + kCountAt, 0);
  return true;
}

}  // namespace atrest::tamper
