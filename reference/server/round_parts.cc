#include "reference/server/round_parts.h"

#include <linux/magic.h>
#include <sys/vfs.h>

namespace atrest::server {

size_t NextPart(size_t waiting) {
  const size_t parts = waiting / kPartMessagesMin;
  return parts < 2 ? 0 : waiting / parts;
}

bool IsInMemory(const std::string& path) {
  struct statfs file_system = {};
  return ::statfs(path.c_str(), &file_system) == 0 && file_system.f_type == TMPFS_MAGIC;
}

}  // namespace atrest::server
