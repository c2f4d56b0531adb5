// Lists the file descriptors of this process, also in a root file system without /proc.
#pragma once

#include <vector>

namespace atrest::driver {

// The descriptors that are open. Without /proc, only the first 65,536 numbers are examined.
std::vector<int> OpenDescriptors();

}  // namespace atrest::driver
