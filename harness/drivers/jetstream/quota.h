// Unless it is configured, a nats-server takes three quarters of the free space for its quota, and
// counts each stream's max_bytes against that, however little is stored. On a small disk, atrest
// therefore sets the quota. Where it cannot, it notes a shortage (process/disk_watch.h) once its
// own steps have asked for too much. What the server answers plays no part.
// Threads: one for each object.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "harness/scenario/scenario.h"

namespace atrest::driver {

// On any other disk, the server's default is tested.
bool NeedsExplicitQuota(const std::string& store);

// The quota of one start of a server that derives it from the free space.
class DerivedQuota {
 public:
  // Make it before the start, and call NoteStart after it.
  explicit DerivedQuota(std::string store);
  void NoteStart();

  void Check(uint64_t demanded_bytes) const;

 private:
  std::string store_;
  uint64_t free_bytes_;  // The server has seen at least so many.
};

// An upper bound of what the steps on one store have asked of the quota.
class QuotaDemand {
 public:
  void Add(const scenario::JetstreamStep& step);
  void Add(const scenario::Publish& publish);
  uint64_t bytes() const;

 private:
  std::map<std::string, uint64_t> reserved_;  // By stream.
  uint64_t published_ = 0;
};

}  // namespace atrest::driver
