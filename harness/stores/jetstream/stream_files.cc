#include "harness/stores/jetstream/stream_files.h"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>

#include "harness/base/parse_json.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/named_hash.h"

namespace atrest::stores::jetstream {
namespace {

constexpr uint64_t kMetaMax = 16 << 20;
constexpr uint64_t kIndexMax = 256 << 20;
constexpr size_t kIndexHashBytes = 8;

bool IsObject(ByteView bytes) {
  if (bytes.empty() || bytes[0] != '{') return false;
  const auto parsed = ParseJsonMessage(AsText(bytes));
  return parsed.ok() && parsed.value().is_object();
}

class FilesReader {
 public:
  FilesReader(Tree& tree, const StreamFolder& folder, Keyring& keys)
      : tree_(tree), folder_(folder), keys_(keys) {}

  StreamFiles Read() {
    found_.meta = ReadMeta("", "");
    CheckSum("", folder_.stream);
    for (const auto& [path, entry] : folder_.files) {
      if (path.starts_with("msgs/") && path.ends_with(".key")) ReadBlockKey(path);
    }
    FindMissingKeys();
    ReadIndexes();
    FindMissingBlocks();
    ReadSideFiles();
    for (const std::string& name : folder_.consumers) ReadConsumer(name);
    return std::move(found_);
  }

  std::vector<ConsumerFiles> ReadConsumers() {
    for (const std::string& name : folder_.consumers) ReadConsumer(name);
    return std::move(found_.consumers);
  }

 private:
  void Complain(const std::string& path, const std::string& why) {
    const TreeEntry* entry = folder_.Find(path);
    found_.damage.push_back(
        {folder_.shown, folder_.PathOf(path), 0, entry == nullptr ? 0 : entry->size, why});
  }

  // nullopt where there is none, or it cannot be read, which is said.
  std::optional<Bytes> Whole(const std::string& path, uint64_t max) {
    const TreeEntry* entry = folder_.Find(path);
    if (entry == nullptr) return std::nullopt;
    if (entry->size > max) {
      Complain(path, "the file is too large to have been written by a server");
      return std::nullopt;
    }
    auto bytes = tree_.Read(*entry, 0);
    if (bytes.ok()) return std::move(bytes).value();
    Complain(path, "the file cannot be read: " + bytes.status().message());
    return std::nullopt;
  }

  std::optional<KeyFile> ReadKey(const std::string& path, const std::string& of) {
    const auto bytes = Whole(path, kMetaMax);
    if (!bytes) return std::nullopt;
    KeyFile key{folder_.PathOf(path), CipherOfKeyFile(bytes->size()), std::nullopt};
    key.opened = keys_.Open(folder_, of, *bytes);
    if (!key.cipher) {
      Complain(path, "a key file has 64 bytes (AES) or 72 (ChaCha20), not " +
                         std::to_string(bytes->size()));
    }
    return key;
  }

  // Of the files in FOLDER, "" or "obs/C/", which are sealed for OF.
  Metafile ReadMeta(const std::string& folder, const std::string& of) {
    Metafile meta;
    meta.key = ReadKey(folder + "meta.key", of);
    const auto bytes = Whole(folder + "meta.inf", kMetaMax);
    if (!bytes) return meta;
    const auto take = [&](ByteView json) { meta.json = AsText(json); };
    if (IsObject(*bytes)) {
      take(*bytes);
    } else if (!meta.key) {
      Complain(folder + "meta.inf", "it is encrypted or damaged, and meta.key is missing");
    } else if (meta.key->opened) {
      const auto opened = OpenWithNonce(meta.key->opened->seed, *bytes);
      if (opened && IsObject(*opened)) take(*opened);
      meta.is_of_other_key = meta.json.empty();
    }
    return meta;
  }

  void CheckSum(const std::string& folder, const std::string& name) {
    const auto bytes = Whole(folder + "meta.inf", kMetaMax);
    const auto sum = Whole(folder + "meta.sum", kMetaMax);
    if (!bytes || !sum) {
      if (bytes.has_value() != sum.has_value()) {
        Complain(folder + (bytes ? "meta.sum" : "meta.inf"), "the file is missing");
      }
      return;
    }
    if (IsSumOf(*bytes, *sum, name)) return;
    Complain(folder + "meta.inf", "its checksum does not match the one in meta.sum");
  }

  void ReadBlockKey(const std::string& path) {
    uint64_t number = 0;
    const std::string_view digits = std::string_view(path).substr(5);
    std::from_chars(digits.data(), digits.data() + digits.size(), number);
    if (auto key = ReadKey(path, ":" + std::to_string(number))) {
      found_.block_keys[number] = std::move(*key);
    }
  }

  // A block without a key file is in clear, unless the stream is encrypted and it cannot be read
  // so.
  void FindMissingKeys() {
    for (const uint64_t number : folder_.blocks) {
      const TreeEntry& entry = *folder_.Find("msgs/" + std::to_string(number) + ".blk");
      const bool may_miss = found_.meta.key && entry.size > 0;
      if (!may_miss || found_.block_keys.contains(number)) continue;
      BlockFile file(tree_, entry, nullptr);
      BlockWalk walk(file.records(), folder_.stream, number);
      std::optional<FoundMessage> message;
      std::optional<Unread> unread;
      if (walk.Next(message, unread) && message && message->is_right) continue;
      const std::string path = "msgs/" + std::to_string(number) + ".key";
      found_.block_keys[number] = {folder_.path + path, std::nullopt, std::nullopt};
      Complain(path, "the key file is missing, so the block cannot be decrypted");
    }
  }

  // Servers delete the first blocks when their messages are gone, and an index can be older than
  // that; the last block always stays.
  void FindMissingBlocks() {
    const auto see = [&](uint64_t number) {
      if (!folder_.blocks.contains(number)) found_.missing_blocks.insert(number);
    };
    for (const auto& [number, key] : found_.block_keys) see(number);
    if (!found_.index || found_.index->messages == 0) return;
    const uint64_t first = folder_.blocks.empty() ? 0 : *folder_.blocks.begin();
    const uint64_t last = folder_.blocks.empty() ? 0 : *folder_.blocks.rbegin();
    for (const BlockIndex& block : found_.index->blocks) {
      if (block.number > first) see(block.number);
    }
    if (found_.index->last_block > last) see(found_.index->last_block);
  }

  void ReadIndexes() {
    ReadStreamsIndex();
    for (const uint64_t number : folder_.blocks) {
      const std::string path = "msgs/" + std::to_string(number) + ".idx";
      auto bytes = Whole(path, kIndexMax);
      if (!bytes) continue;
      const auto key = found_.block_keys.find(number);
      if (key != found_.block_keys.end()) {
        if (!key->second.opened) continue;
        bytes = OpenWithout(key->second.opened->seed, *bytes);
      }
      auto index = bytes ? ReadBlockIndex(number, *bytes) : std::nullopt;
      if (index) {
        found_.block_indexes[number] = std::move(*index);
      } else {
        Complain(path, "it is not a valid block index");
      }
    }
  }

  void ReadSideFiles() {
    for (const auto& [path, entry] : folder_.files) {
      const std::string name = path.substr(path.rfind('/') + 1);
      const auto bytes = IsSideFile(name) ? Whole(path, kMetaMax) : std::nullopt;
      if (!bytes) continue;
      auto entries = ReadSideFile(name, *bytes);
      if (!entries) Complain(path, "its contents are not valid for a file of this name");
      if (entries) found_.side_files[path] = std::move(*entries);
    }
  }

  void ReadStreamsIndex() {
    const std::string path = "msgs/index.db";
    const auto bytes = Whole(path, kIndexMax);
    if (!bytes) return;
    if (bytes->size() < kIndexHashBytes) return Complain(path, "it is too short for an index");
    const ByteView content = ByteView(*bytes).first(bytes->size() - kIndexHashBytes);
    const bool is_right =
        NamedHash(folder_.stream)(content) == LoadLe64(bytes->data() + content.size());
    if (!is_right) Complain(path, "its checksum is wrong");
    found_.index = ReadStreamIndex(content);
    found_.is_index_clear = found_.index && found_.meta.key;
    if (found_.index) return;
    const bool is_sealed = found_.meta.key.has_value();
    if (is_sealed && !found_.meta.key->opened) return;
    const auto opened =
        is_sealed ? OpenWithNonce(found_.meta.key->opened->seed, content) : std::nullopt;
    if (opened) found_.index = ReadStreamIndex(*opened);
    if (!found_.index && is_right) {
      Complain(path, opened || !is_sealed ? "it is not in an index format that atrest knows"
                                          : "it is not encrypted with the key in meta.key");
    }
  }

  void ReadConsumer(const std::string& name) {
    const std::string folder = "obs/" + name + "/";
    const std::string own = OriginalName(tree_, folder_, folder, folder_.stream + "/", name);
    ConsumerFiles consumer{own, ReadMeta(folder, "." + own), std::nullopt};
    CheckSum(folder, folder_.stream + "/" + own);
    auto bytes = Whole(folder + "o.dat", kIndexMax);
    const bool is_locked = consumer.meta.key && !consumer.meta.key->opened;
    if (bytes && !is_locked) {
      if (consumer.meta.key) bytes = OpenWithNonce(consumer.meta.key->opened->seed, *bytes);
      if (bytes) consumer.state = ReadConsumerState(*bytes);
      if (!consumer.state) Complain(folder + "o.dat", "it is not a valid consumer state");
    }
    found_.consumers.push_back(std::move(consumer));
  }

  Tree& tree_;
  const StreamFolder& folder_;
  Keyring& keys_;
  StreamFiles found_;
};

}  // namespace

bool StreamFiles::IsRemoved(uint64_t block, uint64_t sequence) const {
  const auto own = block_indexes.find(block);
  if (own != block_indexes.end()) {
    return sequence <= own->second.last.sequence && own->second.IsRemoved(sequence);
  }
  if (!index || sequence > index->last.sequence) return false;
  const BlockIndex* of_block = index->Find(block);
  return sequence < index->first.sequence || (of_block != nullptr && of_block->IsRemoved(sequence));
}

StreamFiles ReadStreamFiles(Tree& tree, const StreamFolder& folder, Keyring& keys) {
  return FilesReader(tree, folder, keys).Read();
}

std::vector<ConsumerFiles> ReadConsumerFiles(Tree& tree, const StreamFolder& folder,
                                             Keyring& keys) {
  return FilesReader(tree, folder, keys).ReadConsumers();
}

}  // namespace atrest::stores::jetstream
