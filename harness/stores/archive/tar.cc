#include "harness/stores/archive/tar.h"

#include <archive.h>
#include <archive_entry.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <new>
#include <utility>

#include "reference/base/assign.h"

namespace atrest::stores::archive {
namespace {

constexpr uint64_t kTarBlockBytes = 512;
constexpr uint64_t kTarSearchBytes = 256 << 10;
constexpr uint64_t kTarSizeMax = uint64_t{1} << 60;
constexpr uint64_t kListingBytesMax = 384 << 20;
constexpr uint64_t kHeadsBytesMax = 24 << 20;

// Feeds libarchive from some offset on.
struct HeaderInput {
  Expansion& contents;
  uint64_t at = 0;
  Bytes buffer = {};
  Status status = {};

  static la_ssize_t Read(struct archive* /*reader*/, void* self, const void** bytes) {
    HeaderInput& input = *static_cast<HeaderInput*>(self);
    auto read = input.contents.Read(input.at, 4 * kTarBlockBytes);
    input.status = read.status();
    if (!read.ok()) return ARCHIVE_FATAL;
    input.buffer = std::move(read).value();
    input.at += input.buffer.size();
    *bytes = input.buffer.data();
    return static_cast<la_ssize_t>(input.buffer.size());
  }
};

struct FreeTarReader {
  void operator()(struct archive* reader) const { archive_read_free(reader); }
};

// Returns PATH as OutsidePaths::kMovedInside describes it.
std::string PathInside(const std::string& path) {
  std::string inside;
  for (const auto& name : std::filesystem::path(path).lexically_normal().relative_path()) {
    if (name.empty() || name == ".") continue;
    inside.append(inside.empty() ? "" : "/").append(name == ".." ? "_up_" : name.string());
  }
  return inside;
}

std::optional<TarEntry> EntryOf(archive_entry* header) {
  const char* const path = archive_entry_pathname(header);
  TarEntry entry{path != nullptr ? path : ""};
  entry.stored = entry.size = static_cast<uint64_t>(archive_entry_size(header));
  if (path == nullptr || entry.size > kTarSizeMax) return std::nullopt;
  entry.modified_ns = FileTimeNs(archive_entry_mtime(header), archive_entry_mtime_nsec(header));
  if (const char* hard = archive_entry_hardlink(header)) {
    entry.kind = TarEntry::Kind::kLink;
    entry.target = PathInside(hard);
  } else if (const char* symbolic = archive_entry_symlink(header)) {
    entry.kind = TarEntry::Kind::kLink;
    const std::string directory = entry.path.substr(0, entry.path.rfind('/') + 1);
    entry.target = *symbolic == '/' ? symbolic : PathInside(directory + symbolic);
  } else if (archive_entry_filetype(header) != AE_IFREG) {
    entry.kind = archive_entry_filetype(header) == AE_IFDIR ? TarEntry::Kind::kDirectory
                                                            : TarEntry::Kind::kOther;
  }
  if (archive_entry_sparse_reset(header) > 0) entry.stored = 0;
  la_int64_t offset = 0;
  la_int64_t size = 0;
  while (archive_entry_sparse_next(header, &offset, &size) == ARCHIVE_OK) {
    entry.extents.push_back({static_cast<uint64_t>(offset), static_cast<uint64_t>(size)});
    entry.stored += static_cast<uint64_t>(size);
  }
  return entry;
}

// Returns nothing if no valid header begins at OFFSET. The path is as the archive has it.
Result<std::optional<TarEntry>> ReadTarHeader(Expansion& contents, uint64_t offset) {
  HeaderInput input{contents, offset};
  const std::unique_ptr<struct archive, FreeTarReader> reader(archive_read_new());
  if (reader == nullptr) throw std::bad_alloc();
  archive_read_support_format_tar(reader.get());
  archive_entry* header = nullptr;
  int result = archive_read_open(reader.get(), &input, nullptr, HeaderInput::Read, nullptr);
  if (result == ARCHIVE_OK) result = archive_read_next_header(reader.get(), &header);
  ATREST_TRY(input.status);
  // The warning is usually that a name is not ASCII, and has been left as it is.
  if (result != ARCHIVE_OK && result != ARCHIVE_WARN) return std::optional<TarEntry>();
  std::optional<TarEntry> entry = EntryOf(header);
  if (!entry) return entry;
  entry->header_at = offset;
  entry->at = offset + static_cast<uint64_t>(archive_filter_bytes(reader.get(), 0));
  return entry;
}

Status NormalizePath(TarEntry& entry, OutsidePaths outside) {
  const bool has_dots = ("/" + entry.path + "/").contains("/../");
  auto path = has_dots ? std::nullopt : NormalPath(entry.path);
  if (!path && outside == OutsidePaths::kRefused)
    return {Code::kInvalid, "its entry " + entry.path + " points outside the archive"};
  entry.path = path ? std::move(*path) : PathInside(entry.path);
  return {};
}

class TarWalk {
 public:
  TarWalk(Expansion& contents, uint64_t file_size,
          const std::function<bool(const TarEntry&)>& is_plausible, OutsidePaths outside)
      : contents_(contents),
        file_size_(file_size),
        is_plausible_(is_plausible),
        outside_(outside) {}

  Result<TarListing> Run() {
    for (uint64_t at = 0;;) {  // Each round takes at least one header.
      ATREST_ASSIGN(auto entry, ReadTarHeader(contents_, at));
      if (!entry) {
        ATREST_ASSIGN(const uint64_t zeros_end, SkipZeros(at));
        ATREST_ASSIGN(const Bytes rest, contents_.Read(zeros_end, kTarBlockBytes));
        listing_.has_end = rest.empty() && zeros_end - at >= kTarBlockBytes;
        if (rest.size() < kTarBlockBytes && (rest.empty() || zeros_end == at)) break;
        listing_.bad_headers.push_back(at);
        ATREST_ASSIGN(entry, FindHeader(at + 1, UINT64_MAX));
        if (!entry) break;
      }
      ATREST_ASSIGN(at, Add(std::move(*entry)));
    }
    ATREST_ASSIGN(const uint64_t end, contents_.Finish());
    if (!listing_.entries.empty()) CutAt(end, listing_.entries.back());
    return std::move(listing_);
  }

 private:
  static void CutAt(uint64_t end, TarEntry& entry) {
    if (entry.at + entry.stored <= end) return;
    entry.stored = end - std::min(end, entry.at);
    entry.size = entry.extents.empty() ? entry.stored : entry.size;
    entry.is_cut = true;
  }

  Result<uint64_t> SkipZeros(uint64_t at) {
    for (;;) {  // Each round takes bytes.
      ATREST_ASSIGN(const Bytes bytes, contents_.Read(at, kTarSearchBytes));
      const auto other = std::ranges::find_if(bytes, [](uint8_t byte) { return byte != 0; });
      at += static_cast<uint64_t>(other - bytes.begin());
      if (bytes.empty() || other != bytes.end()) return at;
    }
  }

  // Bytes may be missing, so a header can begin at any offset from BEGIN up to END.
  Result<std::optional<TarEntry>> FindHeader(uint64_t begin, uint64_t end) {
    constexpr std::string_view kMagic = "ustar";
    constexpr uint64_t kMagicAt = 257;
    for (; begin < end; begin += kTarSearchBytes) {
      ATREST_ASSIGN(const Bytes bytes,
                    contents_.Read(begin + kMagicAt, kTarSearchBytes + kMagic.size() - 1));
      if (bytes.empty()) break;
      for (size_t at = AsText(bytes).find(kMagic); at != std::string::npos && begin + at < end;
           at = AsText(bytes).find(kMagic, at + 1)) {
        ATREST_ASSIGN(auto entry, ReadTarHeader(contents_, begin + at));
        if (entry && is_plausible_(*entry)) return entry;
      }
    }
    return std::optional<TarEntry>();
  }

  // Returns where the next header begins.
  Result<uint64_t> Add(TarEntry entry) {
    constexpr uint64_t kSmallFileMax = 4096;
    constexpr uint64_t kHeadBytes = 64;
    ATREST_TRY(NormalizePath(entry, outside_));
    expanded_ += entry.size;
    ATREST_TRY(CheckExpandedSize(file_size_, expanded_));
    listing_bytes_ += 4 * sizeof(TarEntry) + 2 * entry.path.size() + entry.target.size() +
                      entry.extents.size() * sizeof(TarEntry::Extent);
    if (listing_bytes_ > kListingBytesMax)
      return Status(Code::kInvalid,
                    "its list of entries exceeds 384 MiB; unpack it and name the directory");
    if (entry.extents.empty() && heads_bytes_ < kHeadsBytesMax) {
      const uint64_t wanted = entry.size <= kSmallFileMax ? entry.size : kHeadBytes;
      ATREST_ASSIGN(entry.head, contents_.Read(entry.at, wanted));
      heads_bytes_ += entry.head.size();
    }
    uint64_t next =
        entry.at + (entry.stored + kTarBlockBytes - 1) / kTarBlockBytes * kTarBlockBytes;
    ATREST_TRY(contents_.Read(next, 1).status());  // This finds the flaws up to there.
    if (const Flaw* flaw = contents_.FlawIn(entry.at, next)) {
      ATREST_ASSIGN(const auto early, FindHeader(std::max(flaw->at, entry.at), next));
      if (early) CutAt(next = early->header_at, entry);
    }
    listing_.entries.push_back(std::move(entry));
    return next;
  }

  Expansion& contents_;
  const uint64_t file_size_;
  const std::function<bool(const TarEntry&)>& is_plausible_;
  const OutsidePaths outside_;
  TarListing listing_;
  uint64_t expanded_ = 0;
  uint64_t listing_bytes_ = 0;
  uint64_t heads_bytes_ = 0;
};

}  // namespace

bool BeginsWithTarHeader(Expansion& contents) {
  const auto entry = ReadTarHeader(contents, 0);
  return entry.ok() && entry.value();
}

Result<TarListing> ListTar(Expansion& contents, uint64_t file_size,
                           const std::function<bool(const TarEntry&)>& is_plausible,
                           OutsidePaths outside) {
  return TarWalk(contents, file_size, is_plausible, outside).Run();
}

Result<Bytes> ReadTarFile(Expansion& contents, const TarEntry& entry, uint64_t offset,
                          uint64_t size) {
  if (offset >= entry.size) return Bytes();
  size = std::min(size, entry.size - offset);
  if (offset + size <= entry.head.size()) {
    const ByteView part = ByteView(entry.head).subspan(offset, size);
    return Bytes(part.begin(), part.end());
  }
  if (entry.extents.empty()) return contents.Read(entry.at + offset, size);
  Bytes bytes(size);
  uint64_t at = entry.at;
  for (const TarEntry::Extent& extent : entry.extents) {
    const uint64_t begin = std::max(offset, extent.offset);
    const uint64_t end = std::min(offset + size, extent.offset + extent.size);
    if (begin < end) {
      ATREST_ASSIGN(const Bytes part, contents.Read(at + begin - extent.offset, end - begin));
      std::ranges::copy(part, bytes.begin() + static_cast<std::ptrdiff_t>(begin - offset));
    }
    at += extent.size;
  }
  return bytes;
}

std::optional<std::string> NormalPath(std::string_view path) {
  if (path.starts_with('/')) return std::nullopt;
  std::string normal;
  while (!path.empty()) {
    const std::string_view name = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(path.size(), name.size() + 1));
    if (name == "..") {
      if (normal.empty()) return std::nullopt;
      const size_t slash = normal.rfind('/');
      normal.resize(slash == std::string::npos ? 0 : slash);
    } else if (!name.empty() && name != ".") {
      normal.append(normal.empty() ? "" : "/").append(name);
    }
  }
  return normal;
}

}  // namespace atrest::stores::archive
