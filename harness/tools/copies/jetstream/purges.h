// Divides messages that were removed together into purges. In an encrypted store, an erasure leaves
// the record and a tombstone, as any deletion does. A purge differs only in that it leaves no older
// message that matches its filter.
// Ownership: the traces are borrowed. Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/tools/copies/jetstream/removal_traces.h"

namespace atrest::rescue {

class PurgeFinder {
 public:
  using Records = std::vector<const RemovalTraces::Record*>;

  struct Part {
    std::string filter = {};
    Records records = {};  // The last comes first.
    Records beside = {};   // They fit the purge too, but look more like single erasures.
  };

  explicit PurgeFinder(const RemovalTraces& traces) : traces_(traces) {}

  // Returns the runs of RECORDS that one purge each would explain, in their order. RECORDS are of
  // one series of tombstones, or have none. After a bounded effort, each subject is a run.
  std::vector<Part> Divide(const Records& records);

 private:
  uint64_t FirstSurvivor(const std::string& filter, size_t series, uint64_t end);

  const RemovalTraces& traces_;
  std::map<std::string, uint64_t> survivors_;  // For the records of the current call.
  uint64_t comparisons_ = 0;
};

}  // namespace atrest::rescue
