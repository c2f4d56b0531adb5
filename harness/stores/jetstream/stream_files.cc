#include "harness/stores/jetstream/stream_files.h"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>

#include "harness/base/parse_json.h"
#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/named_hash.h"
#include "harness/stores/tree_source.h"

namespace atrest::stores::jetstream {
namespace {

constexpr uint64_t kMetaMax = 16 << 20;
constexpr uint64_t kIndexMax = INT32_MAX;
// These two are read at once. The first has a few bytes for each deleted message of one block, and
// the second has room for ten million pending messages.
constexpr uint64_t kBlockIndexMax = 32 << 20;
constexpr uint64_t kConsumerStateMax = 128 << 20;
constexpr size_t kSideEntriesMax = 10'000;  // Of one stream.
constexpr size_t kIndexHashBytes = 8;

bool IsObject(ByteView bytes) {
  if (bytes.empty() || bytes[0] != '{') return false;
  const auto parsed = ParseJsonMessage(AsText(bytes));
  return parsed.ok() && parsed.value().is_object();
}

void AddPlaintext(Source& file, uint64_t size, StreamIndexReader& reader) {
  constexpr uint64_t kPieceBytes = 1 << 20;
  for (uint64_t at = 0; at < size; at += kPieceBytes) {
    if (!reader.Add(file.At(at, static_cast<size_t>(std::min(kPieceBytes, size - at))))) return;
  }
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
  void NoteUnread(const std::string& path, const std::string& why) {
    Complain(path, why);
    found_.damage.back().is_read_error = true;
  }

  std::optional<Bytes> Whole(const std::string& path, uint64_t max) {
    const TreeEntry* entry = folder_.Find(path);
    if (entry == nullptr) return std::nullopt;
    if (entry->size > max) {
      NoteUnread(path, "the file is too large: atrest reads at most " + std::to_string(max >> 20) +
                         " MiB of such a file");
      return std::nullopt;
    }
    auto bytes = tree_.Read(*entry, 0);
    if (bytes.ok()) return std::move(bytes).value();
    NoteUnread(path, "the file cannot be read: " + bytes.status().message());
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
      meta.is_plaintext = meta.key.has_value();
    } else if (!meta.key) {
      Complain(folder + "meta.inf", "it is encrypted or damaged, and meta.key is missing");
    } else if (meta.key->opened) {
      const auto opened = OpenWithNonce(meta.key->opened->seed, *bytes);
      if (opened && IsObject(*opened)) take(*opened);
      meta.is_of_other_key = meta.json.empty();
    }
    return meta;
  }

  bool CheckSum(const std::string& folder, const std::string& name) {
    const auto bytes = Whole(folder + "meta.inf", kMetaMax);
    const auto sum = Whole(folder + "meta.sum", kMetaMax);
    if (!bytes || !sum) {
      if (bytes.has_value() != sum.has_value()) {
        Complain(folder + (bytes ? "meta.sum" : "meta.inf"), "the file is missing");
      }
      return false;
    }
    if (IsSumOf(*bytes, *sum, name)) return true;
    Complain(folder + "meta.inf", "its checksum does not match the one in meta.sum");
    return false;
  }

  void ReadBlockKey(const std::string& path) {
    uint64_t number = 0;
    const std::string_view digits = std::string_view(path).substr(5);
    std::from_chars(digits.data(), digits.data() + digits.size(), number);
    const std::string of = ":" + std::to_string(number);
    const bool is_retired = !folder_.blocks.contains(number);
    const bool is_plaintext = !is_retired && IsPlaintext(number);
    const size_t complaints = found_.damage.size();
    auto key = ReadKey(path, of);
    // No message depends on such a key file.
    if (is_retired) found_.damage.resize(complaints);
    if (!key && !is_retired && !is_plaintext)
      key = KeyFile{folder_.PathOf(path), std::nullopt, std::nullopt};
    if (!key) return;
    auto& keys = is_retired     ? found_.retired_keys
                 : is_plaintext ? found_.plaintext_block_keys
                                : found_.block_keys;
    keys[number] = std::move(*key);
  }

  bool IsPlaintext(uint64_t number) {
    return IsPlaintextBlock(tree_, folder_.BlockEntry(number), folder_.stream, number);
  }

  // A block without a key file is in clear, unless the stream is encrypted and it cannot be read
  // so.
  void FindMissingKeys() {
    for (const uint64_t number : folder_.blocks) {
      const std::string path = "msgs/" + std::to_string(number) + ".key";
      const bool may_miss = found_.meta.key && folder_.BlockEntry(number).size > 0;
      if (!may_miss || folder_.Find(path) != nullptr || IsPlaintext(number)) continue;
      found_.block_keys[number] = {folder_.path + path, std::nullopt, std::nullopt};
      Complain(path, "the key file is missing, so the block cannot be decrypted");
    }
  }

  void ReadIndexes() {
    ReadStreamsIndex();
    for (const uint64_t number : folder_.indexed_blocks) {
      const std::string path = "msgs/" + std::to_string(number) + ".idx";
      auto bytes = Whole(path, kBlockIndexMax);
      const bool has_block = folder_.blocks.contains(number);
      // 2.9 creates the index of a new block some time before it first writes it.
      if (!bytes || (bytes->empty() && has_block && number == *folder_.blocks.rbegin())) continue;
      const auto& keys = has_block ? found_.block_keys : found_.retired_keys;
      const auto key = keys.find(number);
      if (key != keys.end()) {
        if (!key->second.opened) continue;
        bytes = OpenWithout(key->second.opened->seed, *bytes);
      }
      auto index = bytes ? ReadBlockIndex(number, *bytes) : std::nullopt;
      if (index) {
        found_.block_indexes[number] = std::move(*index);
      } else if (has_block) {
        Complain(path, "it is not a valid block index");
      }
    }
  }

  void ReadSideFiles() {
    size_t room = kSideEntriesMax;
    for (const auto& [path, entry] : folder_.files) {
      const std::string name = path.substr(path.rfind('/') + 1);
      if (!IsSideFile(name)) continue;
      TreeSource file(tree_, entry);
      auto entries = ReadSideFile(name, file, std::max<size_t>(room, 1));
      if (!file.status().ok()) {
        NoteUnread(path, "the file cannot be read: " + file.status().message());
      } else if (!entries) {
        Complain(path, "its contents are not valid for a file of this name");
      } else {
        room -= std::min(room, entries->size());
        found_.side_files[path] = std::move(*entries);
      }
    }
  }

  void ReadStreamsIndex() {
    const std::string path = "msgs/index.db";
    const TreeEntry* entry = folder_.Find(path);
    found_.has_index_file = entry != nullptr;
    if (entry == nullptr) return;
    if (entry->size > kIndexMax)
      return NoteUnread(path, "the file is too large to have been written by a server");
    if (entry->size < kIndexHashBytes) return Complain(path, "it is too short for an index");
    TreeSource file(tree_, *entry);
    const uint64_t size = entry->size - kIndexHashBytes;
    const uint64_t hash = NamedHash(folder_.stream)(file, size);
    const bool is_right = hash == LoadLe64(file.At(size, kIndexHashBytes).data());
    if (!file.status().ok())
      return NoteUnread(path, "the file cannot be read: " + file.status().message());
    if (!is_right) Complain(path, "its checksum is wrong");
    const std::optional<KeyFile>& key = found_.meta.key;
    StreamIndexReader reader;
    AddPlaintext(file, size, reader);
    found_.index = reader.Finish();
    found_.is_index_clear = found_.index && key;
    bool is_plaintext = !key && (!found_.meta.json.empty() || found_.block_keys.empty());
    if (!found_.index && key) {
      if (!key->opened) return;
      reader = StreamIndexReader();
      is_plaintext =
          OpenInPieces(key->opened->seed, file, size, [&](ByteView piece) { reader.Add(piece); });
      if (is_plaintext) found_.index = reader.Finish();
    }
    found_.is_index_intact = found_.index && is_right;
    if (found_.index || !is_right) return;
    if (is_plaintext && reader.is_too_large())
      return NoteUnread(path, "it lists more blocks than atrest's limit");
    if (is_plaintext && reader.is_later_version())
      found_.unknown_versions.insert(folder_.PathOf(path));
    Complain(path, is_plaintext ? "it is not in an index format that atrest knows"
                                : "it is not encrypted with the key in meta.key");
  }

  void ReadState(const std::string& path, ConsumerFiles& consumer) {
    auto bytes = Whole(path, kConsumerStateMax);
    if (!bytes) return;
    const std::optional<KeyFile>& key = consumer.meta.key;
    auto opened = key && key->opened ? OpenWithNonce(key->opened->seed, *bytes) : std::nullopt;
    // Ciphertext can look like a state by chance, so a locked one is not tried as plaintext.
    const bool may_be_plaintext = !key || key->opened || consumer.meta.is_plaintext;
    if (!may_be_plaintext) return;
    const bool is_plaintext = !opened;
    if (opened) bytes = std::move(opened);
    consumer.state = ReadConsumerState(*bytes);
    if (consumer.state) {
      consumer.is_state_plaintext = is_plaintext && key;
      consumer.state_bytes = std::move(*bytes);
    } else if (!key || key->opened) {
      if (!is_plaintext) found_.unknown_versions.insert(folder_.PathOf(path));
      Complain(path, "it is not a valid consumer state");
    }
  }

  void ReadConsumer(const std::string& name) {
    const std::string folder = "obs/" + name + "/";
    const std::string own = OriginalName(tree_, folder_, folder, folder_.stream + "/", name);
    ConsumerFiles consumer{own, ReadMeta(folder, "." + own), std::nullopt};
    consumer.is_checksum_right = CheckSum(folder, folder_.stream + "/" + own);
    ReadState(folder + "o.dat", consumer);
    found_.consumers.push_back(std::move(consumer));
  }

  Tree& tree_;
  const StreamFolder& folder_;
  Keyring& keys_;
  StreamFiles found_;
};

}  // namespace

std::string WhyLocked(const KeyFile& key, bool has_keys) {
  const std::string file = key.path.substr(key.path.rfind('/') + 1);
  if (!key.cipher)
    return "the block is encrypted, and its key file " + file + " is damaged or missing";
  return has_keys ? "the block is encrypted, and no given key decrypts " + file
                  : "the block is encrypted: a key is needed";
}

const KeyFile* StreamFiles::KeyOfBlock(uint64_t block) const {
  const auto key = block_keys.find(block);
  return key == block_keys.end() ? nullptr : &key->second;
}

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
