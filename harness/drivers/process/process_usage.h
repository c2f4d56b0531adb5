// What the running processes of a group have used: a server, and a script that has started it.
// Errors: what the system does not tell counts as nothing. Threads: any.
#pragma once

#include <cstdint>
#include <string>

namespace atrest::driver {

struct ProcessUsage {
  int64_t processor_ns = 0;
  uint64_t peak_bytes = 0;  // resident
};

ProcessUsage UsageOfGroup(int group);

// As the system calls it.
std::string ProcessorName();

}  // namespace atrest::driver
