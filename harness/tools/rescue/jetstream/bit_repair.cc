#include "harness/tools/rescue/jetstream/bit_repair.h"

#include <algorithm>
#include <functional>
#include <optional>

#include "harness/stores/jetstream/keyring.h"
#include "harness/stores/jetstream/named_hash.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::KeyFile;
using stores::jetstream::Keyring;
using stores::jetstream::Metafile;
using stores::jetstream::StreamFiles;
using stores::jetstream::StreamFolder;

constexpr size_t kBytesMax = 4096;              // of a file: the tries grow with the square
constexpr size_t kSnapshotBytesMax = 16 << 10;  // a hash is much faster than a cipher
constexpr size_t kFilesMax = 1000;              // of a folder

class Repairer {
 public:
  Repairer(const StreamFolder& folder, const stores::NamedKeys& keys, RepairedTree& tree)
      : folder_(folder), keys_(keys), tree_(tree) {}

  std::vector<std::string> Run(const StreamFiles& files) {
    for (const auto& [number, key] : files.block_keys) {
      const std::string name = std::to_string(number);
      TryKey("msgs/" + name + ".key", ":" + name, key);
    }
    TryMeta("", "", files.meta);
    if (!files.meta.key) TryPlaintext("", folder_.name);
    for (const auto& consumer : files.consumers) {
      const std::string folder = "obs/" + consumer.name + "/";
      TryMeta(folder, "." + consumer.name, consumer.meta);
      const auto& key = consumer.meta.key;
      if (!key && !consumer.is_checksum_right)
        TryPlaintext(folder, folder_.name + "/" + consumer.name);
      if (!consumer.state && key && key->opened) TrySealed(folder + "o.dat", key->opened->seed);
    }
    return std::move(repaired_);
  }

  std::vector<std::string> RunOnSnapshots() {
    constexpr size_t kHashBytes = 8;
    const stores::jetstream::NamedHash hash(folder_.name);
    const auto is_intact = [&](const Bytes& file) {
      const size_t size = file.size() - kHashBytes;
      return hash(ByteView(file).first(size)) == LoadLe64(file.data() + size);
    };
    for (const auto& [path, entry] : folder_.files) {
      if (!path.starts_with("snapshots/") || entry.size > kSnapshotBytesMax) continue;
      const auto file = tree_.Read(entry, 0);
      if (file.ok() && file.value().size() > kHashBytes && !is_intact(file.value()))
        Try(path, is_intact, kSnapshotBytesMax);
    }
    return std::move(repaired_);
  }

 private:
  using Opens = std::function<bool(const Bytes&)>;

  void TryMeta(const std::string& folder, const std::string& of, const Metafile& meta) {
    if (!meta.key) return;
    TryKey(folder + "meta.key", of, *meta.key);
    if (meta.is_of_other_key) TrySealed(folder + "meta.inf", meta.key->opened->seed);
  }

  // A plaintext meta.inf and its checksum, which is made with NAME, confirm each other.
  void TryPlaintext(const std::string& folder, const std::string& name) {
    const auto meta = Read(folder + "meta.inf", kBytesMax);
    const auto sum = Read(folder + "meta.sum", kBytesMax);
    if (!meta || !sum || stores::jetstream::IsSumOf(*meta, *sum, name)) return;
    Try(folder + "meta.sum",
        [&](const Bytes& file) { return stores::jetstream::IsSumOf(*meta, file, name); });
    Try(folder + "meta.inf",
        [&](const Bytes& file) { return stores::jetstream::IsSumOf(file, *sum, name); });
  }

  std::optional<Bytes> Read(const std::string& path, size_t bytes_max) {
    const auto* entry = folder_.Find(path);
    if (entry == nullptr || entry->size > bytes_max) return std::nullopt;
    auto read = tree_.Read(*entry, 0);
    if (!read.ok()) return std::nullopt;
    return std::move(read).value();
  }

  void TryKey(const std::string& path, const std::string& of, const KeyFile& key) {
    if (key.opened || !key.cipher) return;
    Try(path, [&](const Bytes& file) { return keys_.Open(folder_, of, file).has_value(); });
  }

  void TrySealed(const std::string& path, const stores::jetstream::Seed& seed) {
    Try(path, [&](const Bytes& file) { return OpenWithNonce(seed, file).has_value(); });
  }

  void Try(const std::string& path, const Opens& opens, size_t bytes_max = kBytesMax) {
    const auto* entry = folder_.Find(path);
    if (entry == nullptr || entry->size > bytes_max || ++tried_ > kFilesMax) return;
    auto read = tree_.Read(*entry, 0);
    if (!read.ok()) return;
    Bytes bytes = std::move(read).value();
    for (size_t bit = 0; bit < 8 * bytes.size(); ++bit) {
      const auto mask = static_cast<uint8_t>(1 << bit % 8);
      bytes[bit / 8] ^= mask;
      if (opens(bytes)) {
        tree_.Repair(entry->path, bytes);
        repaired_.push_back(entry->path);
        return;
      }
      bytes[bit / 8] ^= mask;
    }
  }

  const StreamFolder& folder_;
  Keyring keys_;
  RepairedTree& tree_;
  size_t tried_ = 0;
  std::vector<std::string> repaired_;
};

}  // namespace

Result<Bytes> RepairedTree::Read(const stores::TreeEntry& entry, uint64_t from) {
  const auto repaired = repaired_.find(entry.path);
  if (repaired == repaired_.end()) return tree_.Read(entry, from);
  const Bytes& bytes = repaired->second;
  const size_t end = std::min<size_t>(bytes.size(), static_cast<size_t>(entry.size));
  const size_t begin = std::min<size_t>(end, static_cast<size_t>(from));
  return Bytes(bytes.begin() + static_cast<std::ptrdiff_t>(begin),
               bytes.begin() + static_cast<std::ptrdiff_t>(end));
}

std::vector<std::string> RepairBits(const StreamFolder& folder, const StreamFiles& files,
                                    const stores::NamedKeys& keys, RepairedTree& tree) {
  return Repairer(folder, keys, tree).Run(files);
}

std::vector<std::string> RepairSnapshotBits(const StreamFolder& folder, RepairedTree& tree) {
  const stores::NamedKeys no_keys;
  return Repairer(folder, no_keys, tree).RunOnSnapshots();
}

}  // namespace atrest::rescue
