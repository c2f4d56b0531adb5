// Tells the disk oracle which messages a JetStream server must have in its files. It follows the
// steps of a scenario with a model of its own, so limits, retention and all other rules are written
// down only in the model. Where the model knows nothing, nothing is expected.
// Threads: none shared.
#pragma once

#include <memory>

#include "harness/conformance/oracles/disk/jetstream/history.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::oracle {
class JetstreamModel;
}  // namespace atrest::oracle

namespace atrest::judge {

class HistoryFollower {
 public:
  explicit HistoryFollower(const scenario::Scenario& scenario);
  ~HistoryFollower();

  // Must be given every step. It updates HISTORY whenever a server has ended.
  void Follow(const scenario::Step& step, const verdict::Observation& seen,
              disktruth::JetstreamHistory& history);

 private:
  std::unique_ptr<oracle::JetstreamModel> model_;
};

}  // namespace atrest::judge
