#include "harness/stores/archive/mounts.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/stores/address.h"
#include "harness/stores/archive/compressed_file.h"
#include "harness/stores/archive/packing.h"
#include "harness/stores/archive/store_search.h"
#include "harness/stores/archive/volume.h"
#include "harness/stores/live/view.h"
#include "harness/stores/volume_files.h"
#include "reference/base/assign.h"

namespace atrest::stores::archive {
namespace {

namespace fs = std::filesystem;

struct Mount {
  std::unique_ptr<Tree> disk;  // The directory that contains the archive.
  Volume volume;
};

std::map<std::string, Mount>& Mounts() {
  static std::map<std::string, Mount> mounts;
  return mounts;
}

struct MountedPath {
  const Volume* volume = nullptr;
  std::string inner;
};

std::optional<MountedPath> Locate(const std::string& path) {
  for (const auto& [archive, mount] : Mounts()) {
    if (path != archive && !path.starts_with(archive + "/")) continue;
    if (auto inner = NormalPath("." + path.substr(archive.size())))
      return MountedPath{&mount.volume, std::move(*inner)};
  }
  return std::nullopt;
}

Status NotInArchive(const std::string& path) {
  return {Code::kNotFound, "open " + path + ": no such file or directory"};
}

Status ArchiveIsReadOnly() { return {Code::kIo, "an archive can only be read"}; }

class ArchivedFile : public env::File {
 public:
  ArchivedFile(const Volume& volume, const TarEntry& entry) : volume_(volume), entry_(entry) {}

  Result<size_t> ReadAt(uint64_t offset, std::span<uint8_t> into) const override {
    ATREST_ASSIGN(const Bytes bytes, volume_.Read(entry_, offset, into.size()));
    std::ranges::copy(bytes, into.begin());
    return bytes.size();
  }
  Status WriteAt(uint64_t /*offset*/, ByteView /*bytes*/) override { return ArchiveIsReadOnly(); }
  Status Append(ByteView /*bytes*/) override { return ArchiveIsReadOnly(); }
  Status Truncate(uint64_t /*size*/) override { return ArchiveIsReadOnly(); }
  Status Sync() override { return {}; }
  Result<bool> TryLock() override { return true; }
  Result<uint64_t> Size() const override { return entry_.size; }

 private:
  const Volume& volume_;
  const TarEntry& entry_;
};

class ArchivedTree : public Tree {
 public:
  explicit ArchivedTree(const MountedPath& top)
      : volume_(*top.volume), entries_(volume_.Below(top.inner, true)) {}

  Result<std::vector<TreeEntry>> List() override {
    std::vector<TreeEntry> files;
    for (const auto& [path, entry] : entries_) {
      if (entry->kind == TarEntry::Kind::kFile) {
        files.push_back({path, TreeEntry::Kind::kStored, entry->size, 0, 0, entry->modified_ns});
      } else if (entry->kind != TarEntry::Kind::kDirectory) {
        files.push_back({path, TreeEntry::Kind::kOther});
      } else if (!path.contains('/')) {
        files.push_back({path, TreeEntry::Kind::kDirectory});
      }
    }
    return files;
  }
  Result<Bytes> Read(const TreeEntry& entry, uint64_t from) override {
    const auto found = entries_.find(entry.path);
    if (found == entries_.end() || from >= entry.size) return Bytes();
    return volume_.Read(*found->second, from, entry.size - from);
  }

 private:
  const Volume& volume_;
  const std::map<std::string, const TarEntry*> entries_;
};

// Returns the shortest beginning of PATH that is a file, or "".
std::string FileAlong(const std::string& path) {
  std::error_code error;
  for (size_t end = path.find('/', 1);; end = path.find('/', end + 1)) {
    if (fs::is_regular_file(path.substr(0, end), error)) return path.substr(0, end);
    if (end == std::string::npos) return "";
  }
}

std::string DirectoryOfFile(const std::string& file) {
  const std::string parent = fs::path(file).parent_path().string();
  return parent.empty() ? "." : parent;
}

bool IsNamedLikeTar(std::string_view name) {
  constexpr std::string_view kEndings[] = {".tar", ".tar.gz", ".tgz", ".tar.zst", ".tzst"};
  return std::ranges::any_of(kEndings, [&](std::string_view it) { return name.ends_with(it); });
}

// Returns nothing if FILE is no archive.
Result<std::optional<Volume>> OpenVolume(Tree& disk, const TreeEntry& file) {
  std::unique_ptr<Expansion> contents = OpenUncompressed(disk, file);
  ATREST_ASSIGN(const Bytes head, contents->Read(0, kPackingHeadBytes));
  const Packing packing = PackingOf(AsText(head));
  if (packing == Packing::kS2) {
    ATREST_ASSIGN(Volume volume, Volume::OfOneFile(std::move(contents), kBackupArchive));
    return std::optional(std::move(volume));
  }
  if (packing == Packing::kGzip) contents = OpenGzip(disk, file);
  if (packing == Packing::kZstd) contents = OpenZstd(disk, file);
  ATREST_ASSIGN(const Bytes inner_head, contents->Read(0, kPackingHeadBytes));
  if (!BeginsWithTarHeader(*contents)) {
    ATREST_TRY(RefuseOtherPacking(AsText(inner_head)));
    if (!IsNamedLikeTar(file.path)) return std::optional<Volume>();
  }
  ATREST_ASSIGN(Volume volume, Volume::Open(std::move(contents), file.size));
  return std::optional(std::move(volume));
}

Status MountFile(const std::string& file) {
  std::error_code error;
  const TreeEntry entry{fs::path(file).filename().string(), TreeEntry::Kind::kStored,
                        fs::file_size(file, error)};
  if (error) return {Code::kIo, error.message()};
  auto disk = std::make_unique<PosixTree>(DirectoryOfFile(file));
  ATREST_ASSIGN(auto volume, OpenVolume(*disk, entry));
  if (volume) Mounts().emplace(file, Mount{std::move(disk), std::move(*volume)});
  return {};
}

Status NoStoreIn(const std::string& file, const Volume& volume) {
  constexpr size_t kProblemsShownMax = 3;
  std::string text = file + " contains no store";
  if (const std::string dump = FindDump(volume); !dump.empty()) {
    text += " directory. Its entry " + dump +
            " seems to be an SQL dump, which atrest does not read inside a tar archive; unpack the "
            "archive and name the dump";
  }
  const std::vector<std::string> problems = volume.Problems("");
  for (size_t i = 0; i < std::min(problems.size(), kProblemsShownMax); ++i)
    text += ". " + problems[i];
  return {Code::kInvalid, text};
}

// A later error would quote PATH, and a password with it.
Status RefuseDataSource(const std::string& path) {
  std::error_code error;
  if (!ResemblesDataSource(path) || fs::exists(path, error)) return {};
  return {Code::kInvalid,
          "a source is not an existing path, and looks like the address of a server or database, "
          "which cannot be used in this place. It is not repeated here, because it may contain a "
          "password"};
}

}  // namespace

Result<std::string> MountSource(const std::string& path, Wanted wanted) {
  const std::string file = FileAlong(path);
  if (file.empty()) {
    ATREST_TRY(RefuseDataSource(path));
    return path;
  }
  const std::string name = fs::path(file).filename().string();
  if (IsBackupArchiveName(name) || name == kBackupDescription) return DirectoryOfFile(file);
  if (!Mounts().contains(file))
    ATREST_TRY(MountFile(file).WithPrefix("cannot read " + file + ": "));
  const auto mounted = Locate(path);
  if (!mounted) return path;
  if (mounted->volume->Find(mounted->inner) == nullptr) return NotInArchive(path);
  if (!mounted->inner.empty()) return path;
  std::vector<std::string> found = FindStores(*mounted->volume, wanted);
  for (std::string& store : found) store = store.empty() ? file : file + "/" + store;
  if (found.size() == 1) return found.front();
  if (found.empty()) return NoStoreIn(file, *mounted->volume);
  std::string text = file + " contains several stores; name one of them:";
  constexpr size_t kShownMax = 20;
  for (size_t i = 0; i < std::min(found.size(), kShownMax); ++i) text += "\n  " + found[i];
  return Status(Code::kInvalid, text);
}

std::string ArchiveOrPath(const std::string& path) { return Locate(path) ? FileAlong(path) : path; }

std::vector<std::string> ArchiveProblems(const std::string& directory) {
  const auto mounted = Locate(directory);
  return mounted ? mounted->volume->Problems(mounted->inner) : std::vector<std::string>();
}

uint64_t ReplacedBytes(const std::string& path) {
  const auto mounted = Locate(path);
  return mounted ? mounted->volume->replaced_bytes() : 0;
}

std::unique_ptr<Tree> OpenTree(const std::string& directory, PosixTree::Options options) {
  if (const auto mounted = Locate(directory)) return std::make_unique<ArchivedTree>(*mounted);
  if (live::View* view = live::View::Current()) {
    if (auto viewed = view->OpenTree(directory, options)) return viewed;
  }
  return std::make_unique<PosixTree>(directory, std::move(options));
}

Result<std::unique_ptr<env::File>> SourceFileSystem::Open(const std::string& path, Mode mode) {
  const auto mounted = Locate(path);
  if (const live::View* view = live::View::Current(); view != nullptr && mode == Mode::kRead) {
    if (auto viewed = view->OpenFile(path)) return viewed;
  }
  if (!mounted) return PosixFileSystem::Open(path, mode);
  if (mode != Mode::kRead) return ArchiveIsReadOnly();
  const TarEntry* entry = mounted->volume->Find(mounted->inner);
  if (entry != nullptr && entry->kind == TarEntry::Kind::kDirectory)
    return Status(Code::kIo, "open " + path + ": is a directory");
  if (entry == nullptr || entry->kind != TarEntry::Kind::kFile) return NotInArchive(path);
  return std::unique_ptr<env::File>(std::make_unique<ArchivedFile>(*mounted->volume, *entry));
}

Result<std::vector<env::DirectoryEntry>> SourceFileSystem::List(const std::string& directory) {
  ATREST_ASSIGN(std::vector<env::DirectoryEntry> entries, ListAll(directory));
  std::erase_if(entries, [&](const env::DirectoryEntry& entry) {
    if (!entry.is_directory || entry.name != kLostAndFound) return false;
    const auto inside = ListAll(directory + "/" + entry.name);
    return !inside.ok() || inside.value().empty();
  });
  return entries;
}

Result<std::vector<env::DirectoryEntry>> SourceFileSystem::ListAll(const std::string& directory) {
  const auto mounted = Locate(directory);
  if (!mounted) {
    auto listed = PosixFileSystem::List(directory);
    if (const live::View* view = live::View::Current()) view->Adjust(directory, listed);
    return listed;
  }
  const TarEntry* top = mounted->volume->Find(mounted->inner);
  if (top == nullptr) return NotInArchive(directory);
  if (top->kind != TarEntry::Kind::kDirectory)
    return Status(Code::kIo, "readdirent " + directory + ": not a directory");
  std::vector<env::DirectoryEntry> entries;
  for (const auto& [name, entry] : mounted->volume->Below(mounted->inner, false)) {
    entries.push_back(
        {name, entry->kind == TarEntry::Kind::kDirectory, entry->kind == TarEntry::Kind::kFile});
  }
  return entries;
}

bool SourceFileSystem::Exists(const std::string& path) {
  const auto mounted = Locate(path);
  if (mounted) return mounted->volume->Find(mounted->inner) != nullptr;
  const live::View* view = live::View::Current();
  return PosixFileSystem::Exists(path) || (view != nullptr && view->Has(path));
}

}  // namespace atrest::stores::archive
