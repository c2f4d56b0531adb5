// The processors and the memory that this process may use, within the limits of its container.
// Errors: none. What the system does not reveal counts as unlimited, and no processor as idle.
// Threads: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace atrest {

class Machine {
 public:
  // The times only grow, and only their differences have a meaning.
  struct Load {
    int64_t now_ns = 0;
    int64_t idle_ns = 0;                    // Of all processors that this process may run on.
    std::optional<int64_t> unused_ns = {};  // What a container has left of its CPU quota.
    uint64_t free_bytes = UINT64_MAX;
  };

  // `root` has the folders proc and sys. `processors` are the numbers of those that may be used.
  Machine(std::string root, std::vector<size_t> processors);
  static const Machine& Own();

  // A part of a processor in a quota counts as a whole one.
  size_t cores() const;
  Load LoadAt(int64_t now_ns) const;

 private:
  std::string root_;
  std::vector<size_t> processors_;
  std::vector<std::string> groups_;  // The folders of the control group and of those above it.
  std::optional<double> quota_;      // In processors.
  std::string group_with_quota_;
};

inline size_t Processors() { return Machine::Own().cores(); }

}  // namespace atrest
