// Confirms that the steps of a scenario have the effects that they state with `reaches`. A scenario
// that misses one has not asked its question, so its pass becomes a skip. That blames nobody, since
// a correct server may keep its blocks in another way.
// Errors: none; an effect that cannot be observed is reported as not checked.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "harness/conformance/oracles/run/stored_blocks.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/recording.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

// Finds the blocks of Raft logs that lose their end and keep their beginning. A listing would miss
// that, because the leader's entries follow at once.
class RaftCuts {
 public:
  // Returns the files that were cut. It must be given all recordings of a run, in order.
  std::set<uint64_t> Follow(const verdict::Recording& recording);

 private:
  std::map<uint64_t, uint64_t> sizes_;  // By file.
};

class EffectWatch {
 public:
  EffectWatch(const scenario::Scenario& scenario, driver::Driver& driver);

  void Before(size_t index);
  // `recording` is null if the target's calls are not recorded.
  void After(size_t index, const verdict::Recording* recording);
  void Conclude(verdict::Verdict& verdict) const;

 private:
  struct Awaited {
    size_t step = 0;
    scenario::BlockEffect effect;
    std::optional<StoredBlocks> before;
    uint64_t blocks = 0;        // How many have shown the effect.
    bool is_observable = true;  // Nothing has hidden it.
    bool is_over = false;       // It has been reached, or the server has ended.
  };

  const scenario::Scenario& scenario_;
  driver::Driver& driver_;
  bool awaits_cut_;
  RaftCuts cuts_;
  std::vector<Awaited> awaited_;
};

}  // namespace atrest::runner
