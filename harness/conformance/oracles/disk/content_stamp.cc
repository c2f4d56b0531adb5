#include "harness/conformance/oracles/disk/content_stamp.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "harness/stores/content_digest.h"

namespace atrest::disktruth {
namespace {

constexpr off_t kStampChunkBytes = off_t{1} << 18;
// The search for plaintext reads no more than this in one step.
constexpr off_t kStampedBytesMax = off_t{4} << 30;

uint64_t StampOfOpenFile(int file) {
  struct stat status = {};
  if (fstat(file, &status) != 0 || !S_ISREG(status.st_mode)) return 0;
  const off_t size = std::min(status.st_size, kStampedBytesMax);
  Bytes chunk(static_cast<size_t>(std::min(size, kStampChunkBytes)));
  uint64_t stamp = 0;
  for (off_t at = 0; at < size;) {
    const off_t data = lseek(file, at, SEEK_DATA);
    if (data < 0 && errno == ENXIO) break;
    at = std::max(at, data);
    const ssize_t got = pread(file, chunk.data(), chunk.size(), at);
    if (got < 0) return 0;
    if (got == 0) break;
    const uint64_t digest = ContentDigest(ByteView(chunk).first(static_cast<size_t>(got)));
    stamp = (stamp + static_cast<uint64_t>(at)) * 0x9E3779B97F4A7C15 + digest;
    at += got;
  }
  return stamp | 1;
}

}  // namespace

uint64_t ContentStamp(const std::string& path) {
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) return 0;
  const uint64_t stamp = StampOfOpenFile(file);
  close(file);
  return stamp;
}

}  // namespace atrest::disktruth
