#include "harness/tools/reseal/jetstream/reseal.h"

#include <algorithm>
#include <functional>
#include <mutex>
#include <utility>

#include "harness/stores/jetstream/named_hash.h"
#include "harness/tools/common/jetstream/cluster_check.h"
#include "harness/tools/common/jetstream/index_writer.h"
#include "harness/tools/common/jetstream/sealer.h"
#include "harness/tools/common/jetstream/stream_copy.h"
#include "reference/base/assign.h"

namespace atrest::reseal {
namespace {

namespace jetstream = stores::jetstream;
using jetstream::KeyFile;
using jetstream::Seed;
using jetstream::StreamFolder;
using rescue::StreamCopy;
using stores::Cipher;

constexpr size_t kHashBytes = 8;  // behind index.db

// How a file of a stream or Raft group is sealed.
struct Part {
  enum class Form { kClear, kDerived, kMetafile, kState, kIndex, kBlock, kBlockIndex };
  Form form = Form::kClear;
  std::string folder = {};    // within the stream's: "", "msgs/" or "obs/C/"
  std::string key_file = {};  // within the stream's folder
  std::string consumer = {};
  std::string block = {};
};

Part PartAt(const std::string& path) {
  using enum Part::Form;
  const std::string folder = path.substr(0, path.rfind('/') + 1);
  const std::string name = path.substr(folder.size());
  if (name.ends_with(".key") || name == "meta.sum") return {kDerived};
  if (name == "index.db") return {kIndex, folder, "meta.key"};
  if (name == "meta.inf" || name == "o.dat") {
    const size_t begin = folder.find('/') + 1;
    const std::string consumer = folder.substr(begin, folder.rfind('/') - begin);
    return {name == "o.dat" ? kState : kMetafile, folder, folder + "meta.key", consumer};
  }
  if (folder != "msgs/" || !(name.ends_with(".blk") || name.ends_with(".idx"))) return {kClear};
  const std::string block = name.substr(0, name.find('.'));
  return {name.ends_with(".blk") ? kBlock : kBlockIndex, folder, folder + block + ".key", "",
          block};
}

// By their paths in the store.
std::map<std::string, const KeyFile*> KeyFilesOf(const jetstream::StreamFiles& files) {
  std::map<std::string, const KeyFile*> all;
  if (files.meta.key) all[files.meta.key->path] = &*files.meta.key;
  for (const auto& [number, key] : files.block_keys) all[key.path] = &key;
  for (const jetstream::ConsumerFiles& consumer : files.consumers) {
    if (consumer.meta.key) all[consumer.meta.key->path] = &*consumer.meta.key;
  }
  return all;
}

// With all its messages read, and found whole.
Result<StreamCopy> ReadWholeStream(const stores::StoreToRead& store, const StreamFolder& folder) {
  jetstream::Keyring keys(store.keys);
  StreamCopy copy;
  copy.store = &store;
  copy.folder = folder;
  copy.files = ReadStreamFiles(store.tree, folder, keys);
  if (!copy.files.damage.empty())
    return Damaged(copy.files.damage.front().file, copy.files.damage.front().why);
  for (const auto& [path, key] : KeyFilesOf(copy.files)) {
    if (key->opened) continue;
    return Status(Code::kInvalid,
                  "none of the given keys decrypts " + path +
                      "; pass every key that the store has used, each with its own --key-file");
  }
  ATREST_TRY(rescue::Look(copy));
  if (!copy.unread.empty()) return Damaged(copy.unread.front().file, copy.unread.front().why);
  if (!copy.wrong.empty()) return Damaged(folder.shown, "the checksum of a message is wrong");
  // The index of a Raft log is often older than its last compaction.
  if (copy.lacking > 0 && !folder.is_raft)
    return Damaged(folder.shown, "its index lists messages that are in no block file");
  return copy;
}

// SEED: null for a file in clear.
std::optional<Bytes> Unsealed(Part::Form form, const Seed* seed, Bytes bytes) {
  if (form == Part::Form::kIndex) bytes.resize(bytes.size() - std::min(bytes.size(), kHashBytes));
  if (seed == nullptr || bytes.empty()) return bytes;
  if (form == Part::Form::kBlockIndex) return jetstream::OpenWithout(*seed, bytes);
  if (form != Part::Form::kBlock) return jetstream::OpenWithNonce(*seed, bytes);
  jetstream::Decrypt(*seed, 0, bytes);
  return bytes;
}

using VisitPart = std::function<Status(const std::string& path, const Part& part, Bytes plain)>;

Result<Bytes> ReadPart(const StreamCopy& copy, const std::map<std::string, const KeyFile*>& keys,
                       const stores::TreeEntry& entry, const Part& part) {
  const auto key = keys.find(copy.folder.PathOf(part.key_file));
  const bool is_clear =
      key == keys.end() || (part.form == Part::Form::kIndex && copy.files.is_index_clear);
  ATREST_ASSIGN(Bytes stored, copy.store->tree.Read(entry, 0));
  auto plain =
      Unsealed(part.form, is_clear ? nullptr : &key->second->opened->seed, std::move(stored));
  if (plain) return std::move(*plain);
  // Servers replace the key file of a Raft group's configuration, which they never read.
  if (copy.folder.is_raft && part.form == Part::Form::kMetafile) return ToBytes("{}");
  return Damaged(entry.path, "its key file does not decrypt it");
}

// Each file but those that follow from others, in clear, on several threads. Returns their digests.
Result<std::vector<Digest>> ReadParts(const StreamCopy& copy, const VisitPart& visit) {
  std::vector<std::string> paths;
  std::vector<uint64_t> sizes;
  for (const auto& [path, entry] : copy.folder.files) {
    if (PartAt(path).form == Part::Form::kDerived) continue;
    paths.push_back(path);
    sizes.push_back(entry.size);
  }
  const auto keys = KeyFilesOf(copy.files);
  std::vector<Digest> digests(paths.size());
  const auto read = [&](size_t i) -> Status {
    const Part part = PartAt(paths[i]);
    ATREST_ASSIGN(Bytes plain, ReadPart(copy, keys, *copy.folder.Find(paths[i]), part));
    digests[i].Add(AsBytes(paths[i]), plain);
    return visit(paths[i], part, std::move(plain));
  };
  ATREST_TRY(copy.store->workers.ForEachFile(sizes, read));
  return digests;
}

// Writes the files of one stream or Raft group, and a key file when it is first needed.
class PartWriter {
 public:
  PartWriter(Work& work, const StreamFolder& folder, Cipher cipher)
      : out_(work.out), folder_(folder), cipher_(cipher) {
    if (work.request.key) sealer_.emplace(work.request.key->key, work.env.entropy);
  }

  Status Put(const std::string& path, const Part& part, Bytes bytes) {
    if (sealer_ && part.form != Part::Form::kClear) {
      ATREST_ASSIGN(const Seed seed, SeedOf(part));
      Seal(part.form, seed, bytes);
    }
    if (part.form == Part::Form::kMetafile) {
      const std::string name = folder_.stream + (part.consumer.empty() ? "" : "/" + part.consumer);
      return rescue::PutMetafile(out_, folder_.path + part.folder, name, bytes);
    }
    if (part.form == Part::Form::kIndex)
      rescue::AppendLe(bytes, jetstream::NamedHash(folder_.stream)(bytes), kHashBytes);
    return out_.Put(folder_.path + path, bytes);
  }

 private:
  Result<Seed> SeedOf(const Part& part) {
    const std::lock_guard lock(mutex_);
    if (const auto made = seeds_.find(part.key_file); made != seeds_.end()) return made->second;
    const Seed& seed = seeds_[part.key_file] = sealer_->NewSeed(cipher_);
    std::string context = folder_.stream;
    if (!part.consumer.empty()) context += "." + part.consumer;
    if (!part.block.empty()) context += ":" + part.block;
    const std::string& info = folder_.is_raft ? folder_.name : folder_.account;
    ATREST_TRY(out_.Put(folder_.path + part.key_file, sealer_->KeyFile(seed, info, context)));
    return seed;
  }

  void Seal(Part::Form form, const Seed& seed, Bytes& bytes) {
    if (bytes.empty()) return;
    if (form == Part::Form::kBlock) {
      jetstream::Decrypt(seed, 0, bytes);
    } else if (form == Part::Form::kBlockIndex) {
      bytes = jetstream::SealWithNonce(seed.cipher, seed.key, seed.nonce, bytes);
      bytes.erase(bytes.begin(), bytes.begin() + std::ssize(seed.nonce));
    } else {
      bytes = sealer_->Seal(seed, bytes);
    }
  }

  rescue::OutFolder& out_;
  const StreamFolder& folder_;
  const Cipher cipher_;
  std::optional<rescue::JetstreamSealer> sealer_;
  std::mutex mutex_;                   // of seeds_
  std::map<std::string, Seed> seeds_;  // by key file
};

Cipher CipherOfStore(const std::vector<StreamFolder>& folders) {
  for (const StreamFolder& folder : folders) {
    const stores::TreeEntry* key = folder.Find("meta.key");
    if (folder.is_raft || key == nullptr) continue;
    if (const auto cipher = jetstream::CipherOfKeyFile(key->size)) return *cipher;
  }
  return Cipher::kChaCha;
}

class JetstreamReseal {
 public:
  explicit JetstreamReseal(Work& work)
      : work_(work),
        request_(work.request),
        folders_(jetstream::FoldersOf(request_.store)),
        cipher_(request_.cipher.value_or(CipherOfStore(folders_))) {}

  Status Run() {
    for (const StreamFolder& folder : folders_) ATREST_TRY(Write(folder));
    ATREST_TRY(Verify());
    WarnOfClusterProblems();
    work_.summary.start = "without `key` or `prev_key`";
    if (request_.key) SayOfSealed();
    return {};
  }

 private:
  using Contents = std::pair<std::vector<Digest>, rescue::ContentSum>;

  // Servers seal Raft logs with ChaCha20, whatever is configured.
  Cipher CipherFor(const StreamFolder& folder) const {
    return folder.is_raft ? Cipher::kChaCha : cipher_;
  }

  Status Write(const StreamFolder& folder) {
    // Keys are derived from the account's name, and one key has to open all that a server has.
    if (std::ranges::count(folder.path, '/') < 3 || folder.account.empty()) {
      return {Code::kInvalid, "this is only a part of a store; specify the server's store_dir"};
    }
    ATREST_ASSIGN(const StreamCopy copy, ReadWholeStream(request_.store, folder));
    PartWriter writer(work_, folder, CipherFor(folder));
    ATREST_ASSIGN(const auto digests, ReadParts(copy, std::bind_front(&PartWriter::Put, &writer)));
    written_[folder.path] = {digests, copy.live};
    Count(copy);
    return cluster_.Add(copy);
  }

  void WarnOfClusterProblems() {
    const std::vector<std::string> problems = cluster_.Problems();
    if (problems.empty()) return;
    for (const std::string& problem : problems) work_.summary.to_check.push_back(problem + ".");
    work_.summary.is_unsafe_to_start = true;
  }

  void Count(const StreamCopy& copy) {
    Summary& summary = work_.summary;
    const StreamFolder& folder = copy.folder;
    (folder.is_raft ? summary.log_entries : summary.messages)[folder.shown] = copy.live.count();
    for (const auto& [path, key] : KeyFilesOf(copy.files))
      summary.opened_by.insert(key->opened->by->name);
    for (const auto& [path, entry] : folder.files) work_.known.insert(entry.path);
    has_clear_names_ = has_clear_names_ || folder.is_raft || !copy.files.side_files.empty();
    is_before_2_10_ = is_before_2_10_ || !copy.files.block_indexes.empty();
    if (!folder.is_raft && !copy.files.index) without_index_ = folder.shown;
  }

  Status Verify() const {
    stores::PosixTree tree(work_.out.path());
    ATREST_ASSIGN(auto files, tree.List());
    stores::StoreToRead store{tree, std::move(files)};
    store.workers = request_.store.workers;
    if (request_.key) store.keys = {*request_.key};
    std::map<std::string, Contents> read;
    for (const StreamFolder& folder : jetstream::FoldersOf(store)) {
      const auto copy = ReadWholeStream(store, folder);
      if (!copy.ok()) return NotAsWritten(folder.shown);
      const auto check = [&](const std::string& path, const Part& part, const Bytes&) {
        const stores::TreeEntry* key = folder.Find(part.key_file);
        const bool is_sealed =
            key != nullptr && jetstream::CipherOfKeyFile(key->size) == CipherFor(folder);
        const bool is_to_be = request_.key && part.form != Part::Form::kClear;
        return is_sealed == is_to_be ? Status() : NotAsWritten(path);
      };
      const auto digests = ReadParts(copy.value(), check);
      if (!digests.ok()) return NotAsWritten(folder.shown);
      read[folder.path] = {digests.value(), copy.value().live};
    }
    return read == written_ ? Status() : NotAsWritten("the store");
  }

  void SayOfSealed() {
    Summary& summary = work_.summary;
    summary.start = std::string("with `cipher: ") + (cipher_ == Cipher::kAes ? "aes" : "chacha") +
                    "` and without `prev_key`";
    if (has_clear_names_) {
      summary.notes.emplace_back(
          "nats-server never encrypts some of its files, so they are in plaintext in the copy too. "
          "They contain subjects and names but no payloads.");
    }
    if (without_index_.empty()) return;
    auto& said = is_before_2_10_ ? summary.notes : summary.to_check;
    said.push_back(without_index_ +
                   " has no index.db. nats-server 2.10.0 to 2.11.11 and 2.12.0 to 2.12.3 lose such "
                   "streams at their second start. If you use one of these versions, first run "
                   "`atrest rescue` on the copy to create the indexes.");
  }

  Work& work_;
  const Request& request_;
  const std::vector<StreamFolder> folders_;
  const Cipher cipher_;
  std::map<std::string, Contents> written_;  // by folder
  rescue::ClusterCheck cluster_;
  std::string without_index_;  // one such stream
  bool has_clear_names_ = false;
  bool is_before_2_10_ = false;
};

}  // namespace

Status ResealJetstream(Work& work) { return JetstreamReseal(work).Run(); }

}  // namespace atrest::reseal
