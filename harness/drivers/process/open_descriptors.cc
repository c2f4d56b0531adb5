#include "harness/drivers/process/open_descriptors.h"

#include <dirent.h>
#include <fcntl.h>

#include <cstdlib>

namespace atrest::driver {

std::vector<int> OpenDescriptors() {
  std::vector<int> open;
  DIR* const directory = ::opendir("/proc/self/fd");
  if (directory == nullptr) {
    constexpr int kProbedMax = 65'536;
    for (int fd = 0; fd < kProbedMax; ++fd) {
      if (::fcntl(fd, F_GETFD) >= 0) open.push_back(fd);
    }
    return open;
  }
  while (const dirent* entry = ::readdir(directory)) {
    const int fd = static_cast<int>(std::strtol(entry->d_name, nullptr, 10));
    if (entry->d_name[0] != '.' && fd != ::dirfd(directory)) open.push_back(fd);
  }
  ::closedir(directory);
  return open;
}

}  // namespace atrest::driver
