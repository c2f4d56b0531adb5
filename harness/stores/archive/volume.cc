#include "harness/stores/archive/volume.h"

#include <algorithm>
#include <utility>

#include "reference/base/assign.h"

namespace atrest::stores::archive {
namespace {

// An archive does not record the name of its top directory. If that holds the accounts of
// JetStream, it was the directory "jetstream" of a store.
void NameTopDirectory(std::vector<TarEntry>& entries) {
  const auto is_of_account = [](const TarEntry& entry) {
    const std::string& path = entry.path;
    return std::ranges::count(path, '/') == 3 && path.ends_with("/meta.inf") &&
           path.find("/streams/") == path.find('/');
  };
  const auto is_named = [](const TarEntry& entry) { return entry.path.starts_with("jetstream/"); };
  if (std::ranges::none_of(entries, is_of_account) || std::ranges::any_of(entries, is_named))
    return;
  for (TarEntry& entry : entries) {
    for (std::string* path : {&entry.path, &entry.target})
      *path = path->empty() ? "jetstream" : "jetstream/" + *path;
  }
}

bool LeadsThroughJetStream(const std::string& path) {
  return ("/" + path + "/").contains("/jetstream/");
}

}  // namespace

Volume::Volume(std::unique_ptr<Expansion> contents) : contents_(std::move(contents)) {
  entries_[""] = {"", TarEntry::Kind::kDirectory};
}

Result<Volume> Volume::Open(std::unique_ptr<Expansion> contents, uint64_t file_size) {
  const auto is_aligned = [](const TarEntry& entry) { return entry.header_at % 512 == 0; };
  ATREST_ASSIGN(TarListing listing,
                ListTar(*contents, file_size, is_aligned, OutsidePaths::kMovedInside));
  Volume volume(std::move(contents));
  for (const Flaw& flaw : volume.contents_->flaws()) volume.damage_.push_back(flaw.why);
  if (!listing.bad_headers.empty()) {
    volume.damage_.push_back("the tar header at byte " +
                             std::to_string(listing.bad_headers.front()) + " is not valid");
  }
  if (volume.damage_.empty() && !listing.has_end) volume.damage_.emplace_back("it is cut off");
  if (!listing.entries.empty() && listing.entries.back().is_cut)
    volume.damage_.push_back("it ends within " + listing.entries.back().path);
  NameTopDirectory(listing.entries);
  for (TarEntry& entry : listing.entries) ATREST_TRY(volume.Add(std::move(entry)));
  ATREST_TRY(volume.ResolveLinks(file_size));
  return volume;
}

Result<Volume> Volume::OfOneFile(std::unique_ptr<Expansion> contents, const std::string& name) {
  TarEntry entry{name};
  ATREST_ASSIGN(entry.size, contents->Finish());
  Volume volume(std::move(contents));
  ATREST_TRY(volume.Add(std::move(entry)));
  return volume;
}

// A later entry replaces an earlier one, as it does when the archive is unpacked.
Status Volume::Add(TarEntry entry) {
  constexpr std::ptrdiff_t kDepthMax = 64;
  constexpr size_t kPathBytesMax = 4096;
  constexpr size_t kEntriesMax = 400'000;
  const std::string path = std::exchange(entry.path, {});
  if (std::ranges::count(path, '/') > kDepthMax || path.size() > kPathBytesMax)
    return {Code::kInvalid, "it has a path with more than 64 folders or 4096 bytes"};
  for (size_t end = path.find('/'); end != std::string::npos; end = path.find('/', end + 1))
    entries_.try_emplace(path.substr(0, end), TarEntry{"", TarEntry::Kind::kDirectory});
  // tar writes a link to itself for a file that it is given twice.
  if (entry.kind == TarEntry::Kind::kLink && entry.target == path && entries_.contains(path))
    return {};
  if (const TarEntry* earlier = Find(path)) replaced_bytes_ += earlier->stored;
  if (!path.empty()) entries_[path] = std::move(entry);
  if (entries_.size() - 1 <= kEntriesMax) return {};  // The top directory does not count.
  return {Code::kInvalid, "it has more than 400000 entries; unpack it and name the directory"};
}

Status Volume::ResolveLinks(uint64_t file_size) {
  constexpr int kLinksMax = 8;
  uint64_t expanded = 0;
  for (auto& [path, entry] : entries_) {
    const TarEntry* target = &entry;
    for (int i = 0; i < kLinksMax && target != nullptr && target->kind == TarEntry::Kind::kLink;
         ++i)
      target = Find(target->target);
    if (target != &entry && target != nullptr && target->kind == TarEntry::Kind::kFile &&
        target->extents.empty()) {
      entry = *target;
      entry.head = Bytes();
    }
    expanded += entry.size;
    ATREST_TRY(CheckExpandedSize(file_size, expanded));
  }
  return {};
}

const TarEntry* Volume::Find(const std::string& path) const {
  const auto found = entries_.find(path);
  return found == entries_.end() ? nullptr : &found->second;
}

std::map<std::string, const TarEntry*> Volume::Below(const std::string& directory,
                                                     bool is_deep) const {
  const std::string prefix = directory.empty() ? "" : directory + "/";
  std::map<std::string, const TarEntry*> below;
  for (auto at = entries_.upper_bound(prefix);
       at != entries_.end() && at->first.starts_with(prefix);) {
    const size_t slash = at->first.find('/', prefix.size());
    if (is_deep || slash == std::string::npos) {
      below[at->first.substr(prefix.size())] = &at->second;
      ++at;
    } else {
      // '0' follows '/', so this skips the subdirectory.
      at = entries_.lower_bound(at->first.substr(0, slash) + '0');
    }
  }
  return below;
}

Result<Bytes> Volume::Read(const TarEntry& file, uint64_t offset, uint64_t size) const {
  return ReadTarFile(*contents_, file, offset, size);
}

// Whether DIRECTORY is or contains the store_dir of a nats-server, and no NATS Streaming store,
// which may have a channel named "jetstream".
bool Volume::HasStoreDir(const std::string& directory) const {
  bool has_one = false;
  for (const auto& [path, entry] : Below(directory, true)) {
    if (("/" + path).ends_with("/server.dat")) return false;
    // A stream or consumer may have that name too.
    const std::string full = "/" + directory + "/" + path;
    has_one |= full.ends_with("/jetstream") && !full.contains("/streams/");
  }
  return has_one;
}

std::vector<std::string> Volume::Problems(const std::string& directory) const {
  std::vector<std::string> problems;
  std::string damage;
  for (const std::string& clause : damage_) damage += (damage.empty() ? "" : ", and ") + clause;
  if (!damage.empty())
    problems.push_back("The archive is damaged: " + damage + ". Files may be missing or wrong");
  const bool has_store_dir = HasStoreDir(directory);
  for (const auto& [path, entry] : Below(directory, true)) {
    if (entry->kind != TarEntry::Kind::kLink || (has_store_dir && !LeadsThroughJetStream(path)))
      continue;
    problems.push_back(path +
                       " is a link that atrest cannot follow in an archive. Create the archive "
                       "with `tar -h`, which stores what a link leads to");
  }
  return problems;
}

}  // namespace atrest::stores::archive
