#include "harness/tools/rehearse/store_copies.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <map>
#include <set>
#include <system_error>

#include "harness/stores/volume_files.h"
#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

namespace fs = std::filesystem;

constexpr int kTries = 3;
// A server that opens a store writes, too.
constexpr uint64_t kRoomBeside = 64u << 20;
constexpr uint64_t kShareBeside = 10;  // of the copy, a tenth

struct FileState {
  uint64_t size = 0;
  fs::file_time_type written;
  bool operator==(const FileState&) const = default;
};
struct Listing {
  std::vector<std::string> folders;  // each behind the one that it is in
  std::map<std::string, FileState> files;
  std::set<std::string> links;  // Those of the folders and files that are symbolic links.
  bool operator==(const Listing&) const = default;
};

Status Trouble(const std::string& what, const std::string& path, const std::error_code& error) {
  return Status(Code::kIo, "cannot " + what + " " + path + ": " + error.message());
}

Status CheckLink(const fs::directory_entry& link, const StoreCopies::Wanted& store) {
  const std::string path = link.path().string();
  if (!store.follows_links) {
    return {Code::kInvalid, path +
                                " is a symbolic link, and links are not followed; copy the "
                                "store with `cp -rL` and use the copy"};
  }
  std::error_code error;
  const std::string target = fs::canonical(path, error).string() + "/";
  if (error) return {Code::kInvalid, "cannot follow the link " + path + ": " + error.message()};
  if ((fs::canonical(link.path().parent_path(), error).string() + "/").starts_with(target))
    return {Code::kInvalid, "the link " + path + " forms a loop"};
  return {};
}

// No server needs these, and they often belong to root.
bool IsExpendable(const fs::path& path) {
  std::error_code error;
  if (stores::IsLostAndFound(path.native())) return fs::is_empty(path, error) || error;
  return stores::IsNamedLikeProcessFile(path.native()) && fs::is_regular_file(path, error) &&
         (fs::is_symlink(path, error) || ::access(path.c_str(), R_OK) != 0);
}

Result<Listing> ListAll(const StoreCopies::Wanted& wanted) {
  const std::string& store = wanted.from;
  Listing listing;
  std::error_code error;
  fs::recursive_directory_iterator entry(store, fs::directory_options::follow_directory_symlink,
                                         error);
  for (const fs::recursive_directory_iterator end; !error && entry != end; entry.increment(error)) {
    const std::string path = entry->path().string().substr(store.size() + 1);
    std::error_code gone;  // a server may remove files meanwhile
    if (IsExpendable(entry->path())) {
      entry.disable_recursion_pending();
      continue;
    }
    if (entry->is_symlink(gone)) {
      ATREST_TRY(CheckLink(*entry, wanted));
      listing.links.insert(path);
    }
    if (entry->is_directory(gone)) {
      listing.folders.push_back(path);
    } else if (entry->is_regular_file(gone)) {
      FileState state;
      state.size = entry->file_size(gone);
      state.written = entry->last_write_time(gone);
      if (!gone) listing.files[path] = state;
    }
  }
  if (error) return Trouble("read", store, error);
  return listing;
}

class OpenFile {
 public:
  OpenFile(const std::string& path, int flags)
      : file_(::open(path.c_str(), flags | O_CLOEXEC, 0600)) {}
  ~OpenFile() {
    if (file_ >= 0) ::close(file_);
  }
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;
  int get() const { return file_; }

 private:
  const int file_;
};

std::error_code LastError() { return {errno, std::generic_category()}; }

// TO is new, and shares the blocks of FROM. False where the file system cannot do that.
bool ShareBlocks(const std::string& from, const std::string& to) {
  const OpenFile source(from, O_RDONLY);
  const OpenFile target(to, O_WRONLY | O_CREAT | O_TRUNC);
  return source.get() >= 0 && target.get() >= 0 &&
         ::ioctl(target.get(), FICLONE, source.get()) == 0;
}

Status CopyBytes(const std::string& from, const std::string& to) {
  const OpenFile source(from, O_RDONLY);
  // What a server removed meanwhile is missed in the listing.
  if (source.get() < 0 && errno == ENOENT) return Status();
  if (source.get() < 0) return Trouble("read", from, LastError());
  const OpenFile target(to, O_WRONLY | O_CREAT | O_TRUNC);
  if (target.get() < 0) return Trouble("write", to, LastError());
  constexpr size_t kPiece = 64u << 20;
  for (ssize_t copied = 1; copied != 0;) {
    copied = ::copy_file_range(source.get(), nullptr, target.get(), nullptr, kPiece, 0);
    if (copied >= 0 || errno == EINTR) continue;
    if (errno == ENOSPC || errno == EIO) return Trouble("write", to, LastError());
    // Between some file systems the kernel does not copy by itself.
    std::error_code error;
    fs::copy_file(from, to, fs::copy_options::overwrite_existing, error);
    return error ? Trouble("copy", from, error) : Status();
  }
  return Status();
}

std::string Size(uint64_t bytes) {
  constexpr uint64_t kMega = 1u << 20;
  return std::to_string((bytes + kMega - 1) / kMega) + " MB";
}

// Whether the files of STORE can share their blocks with copies in FOLDER.
bool CanShare(const std::string& store, const Listing& listing, const std::string& folder) {
  const auto largest = std::ranges::max_element(listing.files, {},
                                                [](const auto& file) { return file.second.size; });
  if (largest == listing.files.end() || largest->second.size == 0) return false;
  const std::string probe = folder + "/probe";
  const bool is_shared = ShareBlocks(store + "/" + largest->first, probe);
  std::error_code ignored;
  fs::remove(probe, ignored);
  return is_shared;
}

// The targets of links are placed in TARGETS, so that a server meets the links as they were.
Status CopyAll(const std::string& store, const Listing& listing, const std::string& copy,
               const std::string& targets, bool shares_blocks, const stores::Workers& workers) {
  std::error_code error;
  fs::create_directories(copy, error);
  if (!error && !listing.links.empty()) fs::create_directories(targets, error);
  size_t links = 0;
  const auto place_of = [&](const std::string& path) {
    if (!listing.links.contains(path)) return copy + "/" + path;
    std::string target = fs::absolute(targets).string() + "/" + std::to_string(++links);
    fs::create_symlink(target, copy + "/" + path, error);
    return target;
  };
  for (const std::string& folder : listing.folders) {
    const std::string to = error ? "" : place_of(folder);
    if (!error) fs::create_directories(to, error);
  }
  std::vector<std::pair<std::string, std::string>> paths;
  std::vector<uint64_t> sizes;
  for (const auto& [file, state] : listing.files) {
    paths.emplace_back(store + "/" + file, error ? "" : place_of(file));
    sizes.push_back(state.size);
  }
  if (error) return Trouble("write", copy, error);
  return workers.ForEachFile(sizes, [&](size_t i) {
    const auto& [from, to] = paths[i];
    if (!shares_blocks || !ShareBlocks(from, to)) ATREST_TRY(CopyBytes(from, to));
    // The analysis goes by the time of a stream's configuration. Without it, it is only less sure.
    std::error_code unknown;
    const fs::file_time_type time = fs::last_write_time(from, unknown);
    if (!unknown) fs::last_write_time(to, time, unknown);
    return Status();
  });
}

}  // namespace

StoreCopies::StoreCopies(std::vector<Wanted> stores, stores::Workers workers,
                         const Progress& progress)
    : stores_(std::move(stores)), workers_(std::move(workers)) {
  workers_.on_progress = [progress](size_t done, size_t all, uint64_t) {
    progress(done, all, "files copied");
  };
}

Result<std::vector<std::string>> StoreCopies::Make() {
  for (int i = 0; i < kTries; ++i) {
    bool has_changed = false;
    auto copies = CopyOnce(has_changed);
    if (!copies.ok() || !has_changed) return copies;
  }
  return Status(Code::kInvalid,
                "the store keeps changing while it is being copied; stop its server first, or use "
                "a snapshot of the file system");
}

Status StoreCopies::CheckRoom(uint64_t needed) const {
  std::error_code error;
  const auto room = fs::space(folder_.path(), error);
  if (error) return Trouble("determine the free space in", folder_.path(), error);
  const uint64_t wanted = needed + needed / kShareBeside + kRoomBeside;
  if (room.available >= wanted) return Status();
  return Status(Code::kInvalid,
                "a copy needs " + Size(wanted) + ", but " + driver::TemporaryParent() +
                    " has only " + Size(room.available) +
                    " free; set TMPDIR to a directory on a larger disk. If the store is on Btrfs, "
                    "or on XFS with reflinks, a copy on the same file system takes no extra space");
}

Result<std::vector<std::string>> StoreCopies::CopyOnce(bool& has_changed) {
  folder_ = driver::TemporaryFolder();
  ATREST_ASSIGN(folder_, driver::TemporaryFolder::Make());
  std::vector<Listing> listings;
  uint64_t needed = 0;
  bytes_ = 0;
  std::vector<bool> shares;
  for (const Wanted& store : stores_) {
    ATREST_ASSIGN(Listing listing, ListAll(store));
    uint64_t size = 0;
    for (const auto& [path, state] : listing.files) size += state.size;
    shares.push_back(CanShare(store.from, listing, folder_.path()));
    if (!shares.back()) needed += size;
    bytes_ += size;
    listings.push_back(std::move(listing));
  }
  ATREST_TRY(CheckRoom(needed));
  std::vector<std::string> copies;
  for (size_t i = 0; i < stores_.size(); ++i) {
    const Wanted& store = stores_[i];
    copies.push_back(folder_.path() + "/store" + std::to_string(i + 1));
    const std::string within = store.within.empty() ? "" : "/" + store.within;
    ATREST_TRY(CopyAll(store.from, listings[i], copies.back() + within, copies.back() + "-links",
                       shares[i], workers_));
    ATREST_ASSIGN(const Listing now, ListAll(store));
    has_changed = has_changed || !(now == listings[i]);
  }
  return copies;
}

}  // namespace atrest::rehearse
