// How readers get the files of a View.
#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/stores/live/store_paths.h"
#include "harness/stores/live/view.h"
#include "reference/base/assign.h"

namespace atrest::stores::live {
namespace {

class ViewedFile : public env::File {
 public:
  ViewedFile(std::shared_ptr<const PinnedFile> pinned, std::string path)
      : pinned_(std::move(pinned)), path_(std::move(path)) {}

  Result<size_t> ReadAt(uint64_t offset, std::span<uint8_t> into) const override {
    auto read = pinned_->ReadAt(offset, into);
    if (!read.ok()) return read.status().WithPrefix("read " + path_ + ": ");
    return read;
  }
  std::unique_ptr<env::Mapping> Map(uint64_t offset, size_t size) const override {
    return pinned_->Map(offset, size);
  }
  Result<uint64_t> Size() const override { return pinned_->Size(); }
  Status WriteAt(uint64_t /*offset*/, ByteView /*bytes*/) override { return ReadOnly(); }
  Status Append(ByteView /*bytes*/) override { return ReadOnly(); }
  Status Truncate(uint64_t /*size*/) override { return ReadOnly(); }
  Status Sync() override { return {}; }
  Result<bool> TryLock() override { return true; }

 private:
  Status ReadOnly() const { return {Code::kIo, path_ + " can only be read"}; }

  const std::shared_ptr<const PinnedFile> pinned_;
  const std::string path_;
};

// Calls VISIT with the elements of FOLDERS that lie below DIRECTORY.
template <typename Map, typename Visit>
void ForEachBelow(const Map& folders, const std::string& directory, const Visit& visit) {
  const std::string prefix = directory + "/";
  for (auto it = folders.lower_bound(prefix); it != folders.end() && it->first.starts_with(prefix);
       ++it)
    visit(it->first.substr(prefix.size()), it->second);
}

}  // namespace

class View::ViewedTree : public Tree {
 public:
  ViewedTree(View& view, std::string place, const std::string& directory,
             const PosixTree::Options& options)
      : view_(view),
        place_(std::move(place)),
        follows_links_(options.follow_links),
        disk_(directory, options) {}

  // The disk still says what is a link, and what may not be read.
  Result<std::vector<TreeEntry>> List() override {
    if (view_.folders_.empty()) return ListDisk();
    ATREST_ASSIGN(std::vector<TreeEntry> entries, disk_.List());
    std::erase_if(entries, [](const TreeEntry& it) { return it.kind == TreeEntry::Kind::kStored; });
    std::set<std::string> tops;
    std::vector<std::string> links;
    for (const TreeEntry& entry : entries) {
      tops.insert(entry.path);
      if (entry.kind != TreeEntry::Kind::kDirectory) links.push_back(entry.path);
    }
    const auto add = [&](const std::string& prefix, const Folder& folder) {
      for (const auto& [name, file] : folder) {
        std::string path = prefix + name;
        if (std::ranges::any_of(links, [&](const std::string& it) { return IsWithin(path, it); }))
          continue;
        entries.push_back({std::move(path), TreeEntry::Kind::kStored, file.state.size, 0, 0,
                           file.state.modified_ns});
      }
    };
    if (const auto top = view_.folders_.find(place_); top != view_.folders_.end())
      add("", top->second);
    ForEachBelow(view_.folders_, place_, [&](const std::string& path, const Folder& folder) {
      const std::string top = path.substr(0, path.find('/'));
      if (tops.insert(top).second) entries.push_back({top, TreeEntry::Kind::kDirectory});
      add(path + "/", folder);
    });
    std::ranges::sort(entries, {}, &TreeEntry::path);
    return entries;
  }

  Result<Bytes> Read(const TreeEntry& entry, uint64_t from) override {
    const File* file = view_.folders_.empty() ? nullptr : view_.Find(place_ + "/" + entry.path);
    if (file == nullptr || !file->pinned) return disk_.Read(entry, from);
    Bytes bytes(entry.size - std::min(entry.size, from));
    const auto read = file->pinned->ReadAt(from, bytes);
    if (!read.ok()) return read.status().WithPrefix("read " + place_ + "/" + entry.path + ": ");
    bytes.resize(read.value());
    return bytes;
  }

 private:
  Result<std::vector<TreeEntry>> ListDisk() {
    std::unique_lock lock(view_.mutex_);
    auto first = view_.first_listings_.extract(place_);
    lock.unlock();
    if (first && follows_links_) return std::move(first.mapped());
    return disk_.List();
  }

  View& view_;
  const std::string place_;
  const bool follows_links_;
  PosixTree disk_;
};

std::optional<std::string> View::Locate(const std::string& path) const {
  if (roots_.empty() || path.empty()) return std::nullopt;
  std::string located =
      DirectoryOf((working_directory_ / std::filesystem::path(path) / "").lexically_normal());
  // The longest alias comes last.
  for (auto alias = aliases_.rbegin(); alias != aliases_.rend(); ++alias) {
    if (!IsWithin(located, alias->first)) continue;
    located.replace(0, alias->first.size(), alias->second);
    break;
  }
  if (std::ranges::none_of(roots_, [&](const std::string& it) { return IsWithin(located, it); }))
    return std::nullopt;
  return located;
}

const View::File* View::Find(const std::string& located) const {
  const auto folder = folders_.find(DirectoryOf(located));
  if (folder == folders_.end()) return nullptr;
  const auto file = folder->second.find(std::string(NameIn(located)));
  return file == folder->second.end() ? nullptr : &file->second;
}

std::unique_ptr<Tree> View::OpenTree(const std::string& directory,
                                     const PosixTree::Options& options) {
  auto place = Locate(directory);
  if (!place) return nullptr;
  return std::make_unique<ViewedTree>(*this, *std::move(place), directory, options);
}

std::unique_ptr<env::File> View::OpenFile(const std::string& path) const {
  const File* file = folders_.empty() ? nullptr : Find(Locate(path).value_or(""));
  if (file == nullptr || !file->pinned) return nullptr;
  return std::make_unique<ViewedFile>(file->pinned, path);
}

bool View::Has(const std::string& path) const {
  const auto located = folders_.empty() ? std::nullopt : Locate(path);
  return located && (folders_.contains(*located) || Find(*located) != nullptr);
}

void View::Adjust(const std::string& directory,
                  Result<std::vector<env::DirectoryEntry>>& listed) const {
  const auto place = folders_.empty() ? std::nullopt : Locate(directory);
  if (!place || (!listed.ok() && listed.status().code() != Code::kNotFound)) return;
  std::map<std::string, env::DirectoryEntry> entries;
  const auto folder = folders_.find(*place);
  if (folder != folders_.end()) {
    for (const auto& [name, file] : folder->second) entries[name] = {name, false, true};
  }
  ForEachBelow(folders_, *place, [&](const std::string& path, const Folder& /*files*/) {
    const std::string name = path.substr(0, path.find('/'));
    entries[name] = {name, true, false};
  });
  if (entries.empty()) return;
  for (size_t i = 0; listed.ok() && i < listed.value().size(); ++i) {
    const env::DirectoryEntry& entry = listed.value()[i];
    // A directory whose files are all newer than the view is not part of it.
    const bool is_new = entry.is_directory && !entries.contains(entry.name) &&
                        changed_.contains(*place + "/" + entry.name);
    if (!entry.is_regular && !is_new) entries[entry.name] = entry;
  }
  std::vector<env::DirectoryEntry> sorted;
  sorted.reserve(entries.size());
  for (auto& [name, entry] : entries) sorted.push_back(std::move(entry));
  listed = std::move(sorted);
}

}  // namespace atrest::stores::live
