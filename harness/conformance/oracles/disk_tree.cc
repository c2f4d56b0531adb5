#include "harness/conformance/oracles/disk_tree.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/execute/condensed_file.h"
#include "harness/stores/content_digest.h"
#include "harness/conformance/oracles/disk/content_stamp.h"
#include "harness/scenario/verdict/recording.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::judge {
namespace {

using stores::TreeEntry;

constexpr uint64_t kReadMax = uint64_t{1} << 30;
constexpr size_t kOutputMax = size_t{16} << 20;

// A target's directory in a file system that may count changes. Where it does not, every file is
// read at every look, and what did not change is not judged again.
class EnvTree : public stores::Tree {
 public:
  EnvTree(env::FileSystem& files, std::string directory)
      : files_(files), directory_(std::move(directory)) {}

  Result<std::vector<TreeEntry>> List() override {
    std::vector<TreeEntry> entries;
    if (files_.Exists(directory_)) ATREST_TRY(ListBelow("", entries));
    return entries;
  }

  Result<Bytes> Read(const TreeEntry& entry, uint64_t from) override {
    const auto file = files_.Open(directory_ + "/" + entry.path, env::FileSystem::Mode::kRead);
    if (file.status().code() == Code::kNotFound) return Bytes();  // removed since it was listed
    if (!file.ok()) return file.status();
    ATREST_ASSIGN(const auto size, file.value()->Size());
    const uint64_t end = std::min(size, entry.size);
    if (end > from + kReadMax) return Status(Code::kCorrupt, entry.path + " is too large");
    Bytes bytes(end > from ? end - from : 0);
    ATREST_ASSIGN(const auto count, file.value()->ReadAt(from, bytes));
    bytes.resize(count);
    return bytes;
  }

 private:
  Status ListBelow(const std::string& folder, std::vector<TreeEntry>& entries) {
    const auto listed = files_.List(directory_ + "/" + folder);
    if (listed.status().code() == Code::kNotFound) return {};
    if (!listed.ok()) return listed.status();
    for (const env::DirectoryEntry& entry : listed.value()) {
      const std::string path = folder + entry.name;
      if (entry.is_directory) {
        if (folder.empty()) entries.push_back({path, TreeEntry::Kind::kDirectory, 0, 0, 0});
        ATREST_TRY(ListBelow(path + "/", entries));
        continue;
      }
      const auto kind = entry.is_regular ? TreeEntry::Kind::kStored : TreeEntry::Kind::kOther;
      const bool has_size = entry.change != 0 || !entry.is_regular;
      entries.push_back(
          {path, kind, has_size ? entry.size : SizeOf(path), entry.change, entry.rewrite});
    }
    return {};
  }

  // 0 for a file that cannot be opened: reading it says why.
  uint64_t SizeOf(const std::string& path) {
    const auto file = files_.Open(directory_ + "/" + path, env::FileSystem::Mode::kRead);
    if (!file.ok()) return 0;
    const auto size = file.value()->Size();
    return size.ok() ? size.value() : 0;
  }

  env::FileSystem& files_;
  std::string directory_;
};

}  // namespace

void DiskTree::Open() {
  ignored_ = driver_.barrier_channel();
  knows_layout_ = driver_.Info().observables().knows_layout;
  if (dynamic_cast<env::PosixFileSystem*>(&driver_.files()) != nullptr) {
    auto posix = std::make_unique<stores::PosixTree>(driver_.directory());
    posix_ = posix.get();
    files_ = std::move(posix);
  } else {
    files_ = std::make_unique<EnvTree>(driver_.files(), driver_.directory());
  }
}

// A file with more data than there is room for is read in parts as it is.
void DiskTree::Condense(std::vector<TreeEntry>& entries) {
  constexpr uint64_t kCondensedFileMin = uint64_t{256} << 10;
  uint64_t room = uint64_t{256} << 20;
  condensed_.clear();
  for (TreeEntry& entry : entries) {
    if (entry.kind != TreeEntry::Kind::kStored || entry.size < kCondensedFileMin) continue;
    auto bytes = ReadCondensed(driver_.files(), driver_.directory() + "/" + entry.path, room);
    if (!bytes.ok()) continue;
    entry.size = bytes.value().size();
    entry.stamp = disktruth::ContentDigest(AsBytes(bytes.value())) | 1;
    room -= entry.size;
    condensed_[entry.path] = std::move(bytes).value();
  }
}

// A saved run has its files in the condensed form already.
uint64_t DiskTree::FileOffset(const std::string& path, uint64_t position) const {
  if (const auto held = condensed_.find(path); held != condensed_.end())
    return FileOffsetOf(held->second, position);
  if (knows_layout_ || posix_ != nullptr) return position;
  const auto saved = ReadCondensed(driver_.files(), driver_.directory() + "/" + path, kReadMax);
  return saved.ok() ? FileOffsetOf(saved.value(), position) : position;
}

// The times of a file do not show what the target writes through a memory mapping.
void DiskTree::StampByContents(std::vector<TreeEntry>& entries) {
  for (TreeEntry& entry : entries) {
    if (entry.kind == TreeEntry::Kind::kOpen) entry.stamp = 0;
    if (entry.kind != TreeEntry::Kind::kStored || condensed_.contains(entry.path)) continue;
    auto& [times, contents] = stamps_[entry.path];
    if (!is_recorded_ || entry.stamp == 0 || entry.stamp != times)
      contents = disktruth::ContentStamp(driver_.directory() + "/" + entry.path);
    times = entry.stamp;
    entry.stamp = (times + contents) | 1;
  }
}

// A mapping is a gap in the recording. After a stop or tampering, every file is read anyway.
void DiskTree::NoteWrites(const verdict::Observation& seen) {
  has_gaps_ = has_gaps_ || !seen.recording || !seen.recording->gaps.empty();
  is_recorded_ = !has_gaps_ && !std::holds_alternative<verdict::Done>(seen.outcome);
  if (!is_recorded_) return stamps_.clear();
  for (const verdict::FileCall& call : seen.recording->calls) stamps_.erase(call.path);
}

void DiskTree::AddOutput(const verdict::Observation& seen) {
  for (const verdict::LogLine& line : seen.log) {
    if (output_.size() > kOutputMax) return;
    Append(output_, AsBytes(line.text));
    output_.push_back('\n');
  }
  if (output_.size() <= kOutputMax) Append(output_, AsBytes(seen.output));
}

Result<std::vector<TreeEntry>> DiskTree::List() {
  if (files_ == nullptr) Open();
  if (posix_ != nullptr) posix_->LookInto(driver_.process());
  auto entries = files_->List();
  if (!entries.ok()) return entries;
  if (!ignored_.empty()) {
    std::erase_if(entries.value(), [&](const TreeEntry& entry) {
      return entry.path == ignored_ || entry.path.starts_with(ignored_ + "/") ||
             entry.path.find("/" + ignored_ + "/") != std::string::npos;
    });
  }
  if (posix_ != nullptr && !knows_layout_) Condense(entries.value());
  if (posix_ != nullptr) StampByContents(entries.value());
  if (!output_.empty()) {
    // It only grows: its size is all that changes.
    entries.value().push_back({kOutput, TreeEntry::Kind::kLog, output_.size(), output_.size(), 1});
  }
  return entries;
}

Result<Bytes> DiskTree::Read(const TreeEntry& entry, uint64_t from) {
  const auto held = condensed_.find(entry.path);
  const bool is_log = entry.kind == TreeEntry::Kind::kLog;
  if (!is_log && held == condensed_.end()) return files_->Read(entry, from);
  const ByteView all = is_log ? ByteView(output_) : AsBytes(held->second);
  const ByteView listed = all.first(std::min<uint64_t>(entry.size, all.size()));
  const ByteView rest = listed.subspan(std::min<uint64_t>(from, listed.size()));
  return Bytes(rest.begin(), rest.end());
}

}  // namespace atrest::judge
