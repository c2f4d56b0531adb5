#include "harness/stores/live/pinned_file.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "harness/stores/file_tree.h"
#include "reference/env/posix_mapping.h"

namespace atrest::stores::live {
namespace {

constexpr uint64_t kPinnedMemoryMax = 128 << 20;
constexpr uint64_t kDescriptorLimitMax = 1 << 20;
constexpr uint64_t kComparedEndBytes = 32;

FileState StateIn(const struct stat& file) {
  return {static_cast<uint64_t>(file.st_size),
          FileTimeNs(file.st_mtim.tv_sec, file.st_mtim.tv_nsec)};
}

}  // namespace

std::optional<FileState> StateOfFile(const std::string& path) {
  struct stat file = {};
  if (::stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode)) return std::nullopt;
  return StateIn(file);
}

bool PinBudget::HasMemory(uint64_t bytes) const { return bytes_ + bytes <= kPinnedMemoryMax; }

// A quarter of the limit is left to the rest of the program.
bool PinBudget::HasDescriptor(bool are_recent) {
  const auto fits = [&] { return descriptors_ < descriptor_limit_ / 4 * (are_recent ? 3 : 2); };
  if (fits()) return true;
  struct rlimit limit = {};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return false;
  descriptor_limit_ = limit.rlim_cur;
  if (fits()) return true;
  limit.rlim_cur = std::max(limit.rlim_cur, std::min<rlim_t>(limit.rlim_max, kDescriptorLimitMax));
  if (::setrlimit(RLIMIT_NOFILE, &limit) == 0) descriptor_limit_ = limit.rlim_cur;
  return fits();
}

PinnedFile::PinnedFile(int descriptor, PinBudget& budget)
    : budget_(budget), descriptor_(descriptor) {
  ++budget_.descriptors_;
}

PinnedFile::~PinnedFile() {
  if (is_copy()) {
    budget_.bytes_ -= bytes_.size();
  } else {
    ::close(descriptor_);
    --budget_.descriptors_;
  }
}

std::shared_ptr<PinnedFile> PinnedFile::Open(const std::string& path, PinBudget& budget) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (descriptor < 0) return nullptr;
  std::shared_ptr<PinnedFile> pinned(new PinnedFile(descriptor, budget));
  struct stat file = {};
  if (::fstat(descriptor, &file) != 0 || !S_ISREG(file.st_mode)) return nullptr;
  pinned->state_ = StateIn(file);
  pinned->inode_ = file.st_ino;
  return pinned;
}

bool PinnedFile::CopyToMemory() {
  bytes_.resize(state_.size);
  const auto read = ReadAt(0, bytes_);
  if (!read.ok() || read.value() < state_.size) return false;
  ::close(std::exchange(descriptor_, -1));
  --budget_.descriptors_;
  budget_.bytes_ += bytes_.size();
  return true;
}

bool PinnedFile::KeepOpen(bool may_be_mapped) {
  may_be_mapped_ = may_be_mapped;
  return ReadEnd(bytes_);
}

bool PinnedFile::ReadEnd(Bytes& end) const {
  end.resize(std::min(state_.size, kComparedEndBytes));
  const auto read = ReadAt(state_.size - end.size(), end);
  return read.ok() && read.value() == end.size();
}

bool PinnedFile::Continues(const PinnedFile& earlier, bool is_append_only) const {
  if (inode_ != earlier.inode_) return false;
  if (is_append_only && state_.size > earlier.state_.size) return true;
  return state_ == earlier.state_ && (is_copy() != earlier.is_copy() || bytes_ == earlier.bytes_);
}

bool PinnedFile::IsIntact(bool is_append_only) const {
  if (is_copy()) return true;
  struct stat file = {};
  if (::fstat(descriptor_, &file) != 0) return false;
  if (StateIn(file) == state_) return true;
  // A file that was truncated and has grown again ends differently at its former size.
  Bytes end;
  return is_append_only && StateIn(file).size > state_.size && ReadEnd(end) && end == bytes_;
}

Result<size_t> PinnedFile::ReadAt(uint64_t offset, std::span<uint8_t> into) const {
  if (offset >= state_.size) return size_t{0};
  const size_t wanted = std::min<uint64_t>(into.size(), state_.size - offset);
  if (is_copy()) {
    std::copy_n(bytes_.data() + offset, wanted, into.data());
    return wanted;
  }
  size_t have = 0;
  while (have < wanted) {
    const ssize_t got =
        ::pread(descriptor_, into.data() + have, wanted - have, static_cast<off_t>(offset + have));
    if (got < 0) return Status(Code::kIo, std::strerror(errno));
    if (got == 0) break;
    have += static_cast<size_t>(got);
  }
  return have;
}

std::unique_ptr<env::Mapping> PinnedFile::Map(uint64_t offset, size_t size) const {
  return may_be_mapped_ ? env::MapPosixFile(descriptor_, offset, size) : nullptr;
}

uint64_t PinnedFile::Size() const {
  struct stat file = {};
  if (is_copy() || ::fstat(descriptor_, &file) != 0) return state_.size;
  return std::min(state_.size, StateIn(file).size);
}

}  // namespace atrest::stores::live
