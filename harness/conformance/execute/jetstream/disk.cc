#include "harness/conformance/execute/jetstream/disk.h"

#include <cstdlib>
#include <set>

#include "harness/conformance/execute/workspace.h"
#include "harness/stores/jetstream/sealed_file.h"
#include "harness/stores/jetstream/streams.h"
#include "harness/stores/jetstream/surveyed.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

class DiskMessages : public stores::MessageVisitor {
 public:
  DiskMessages(const std::vector<stores::TreeEntry>& files, verdict::Disk& disk) : disk_(disk) {
    for (const stores::TreeEntry& file : files) sizes_[file.path] = file.size;
  }

  Status See(const stores::FoundMessage& found) override {
    if (found.kind != stores::FoundKind::kMessage || found.is_deleted) return {};
    verdict::DiskMessage& message = disk_.messages.emplace_back();
    message.channel = found.stream.substr(found.stream.rfind('/') + 1);
    message.sequence = found.sequence;
    message.subject = found.subject;
    message.data_size = found.payload.size();
    message.payload = AsText(found.payload);
    if (found.opened_by == nullptr) return {};
    message.opened_by = {found.opened_by->name};
    const std::string key_file = found.file.substr(0, found.file.rfind('.')) + ".key";
    const auto cipher = stores::jetstream::CipherOfKeyFile(sizes_[key_file]);
    if (cipher) message.cipher = stores::NameOf(*cipher);
    return {};
  }
  Status See(const stores::Unread& unread) override {
    disk_.damage.push_back(
        {unread.file, unread.offset, unread.is_locked ? "locked" : "unreadable", unread.why});
    return {};
  }

 private:
  verdict::Disk& disk_;
  std::map<std::string, uint64_t> sizes_;
};

// Collects the numbers of the blocks that are candidates for a named one.
class BlockCandidates : public stores::MessageVisitor {
 public:
  explicit BlockCandidates(const scenario::NamedBlock& block) : block_(block) {}

  void Add(const std::string& path) {
    const std::string prefix = block_.directory + "/";
    if (path.starts_with(prefix) && path.ends_with(".blk"))
      numbers_.insert(std::strtoull(path.c_str() + prefix.size(), nullptr, 10));
  }
  Status See(const stores::FoundMessage& found) override {
    if (found.kind == stores::FoundKind::kMessage && found.sequence == block_.sequence)
      Add(found.file);
    return {};
  }
  Status See(const stores::Unread&) override { return {}; }

  const std::set<uint64_t>& numbers() const { return numbers_; }

 private:
  const scenario::NamedBlock& block_;
  std::set<uint64_t> numbers_;
};

}  // namespace

Result<std::string> FindBlock(const scenario::NamedBlock& block, const std::string& directory,
                              const std::map<std::string, std::string>& keys) {
  using enum scenario::NamedBlock::Choice;
  stores::PosixTree tree(directory);
  ATREST_ASSIGN(auto listed, tree.List());
  stores::StoreToRead store{tree, std::move(listed)};
  for (const auto& [name, key] : keys)
    store.keys.push_back({name, stores::Secret(AsBytes(key)), true});
  BlockCandidates candidates(block);
  if (block.choice == kHolding) {
    ATREST_TRY(stores::jetstream::ReadStore(store, candidates));
  } else {
    for (const stores::TreeEntry& file : store.files) candidates.Add(file.path);
  }
  const std::set<uint64_t>& numbers = candidates.numbers();
  if (numbers.empty()) return Status(Code::kNotFound, "there is no block " + block.Placeholder());
  return block.PathOf(block.choice == kFirst ? *numbers.begin() : *numbers.rbegin());
}

Result<verdict::Disk> LookAtJetstream(env::FileSystem& files, const std::string& directory,
                                      const std::vector<std::string>& key_names,
                                      const std::map<std::string, std::string>& keys,
                                      const std::vector<std::string>& texts) {
  verdict::Disk disk;
  stores::PosixTree tree(directory);
  ATREST_ASSIGN(auto listed, tree.List());
  stores::StoreToRead store{tree, std::move(listed)};
  for (const std::string& name : key_names)
    store.keys.push_back({name, stores::Secret(AsBytes(keys.at(name))), true});
  DiskMessages messages(store.files, disk);
  if (stores::jetstream::IsStore(store.files)) {
    std::vector<stores::Unread> damaged;
    ATREST_TRY(stores::jetstream::ReadSurveyed(store, damaged).status());
    for (const stores::Unread& damage : damaged) ATREST_TRY(messages.See(damage));
    ATREST_TRY(stores::jetstream::ReadStore(store, messages));
  }
  if (files.Exists(directory)) {
    ATREST_TRY(Scan(files, directory, texts, disk));
  } else {
    for (const std::string& text : texts) disk.hits.push_back({text, {}, {}});
  }
  return disk;
}

}  // namespace atrest::runner
