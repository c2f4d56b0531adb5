// Establishes what remains of a JetStream store when a scenario has failed, so that a known defect
// cannot hide a larger loss. The model gives up when files are tampered with, so the survey keeps a
// copy that goes on as if nothing had been damaged.
// Ownership: the model is borrowed.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::oracle {
class JetstreamModel;
}  // namespace atrest::oracle

namespace atrest::judge {

class Survey {
 public:
  explicit Survey(oracle::JetstreamModel& model);
  ~Survey();

  // Passes a step to the model, and returns the model's findings.
  std::vector<verdict::Finding> Observe(size_t index, const scenario::Action& action,
                                        const verdict::Observation& seen, const std::string& node);
  // Adds a loss that the disk oracle has seen after damage, which no verdict would report.
  void Add(const verdict::Finding& finding) { findings_.push_back(finding); }

  // Adds the bounds to the impacts that the disk oracle has found.
  void Measure(verdict::Finding& finding) const;
  // What the failure of a scenario's own expectation in step `index` has cost.
  std::vector<verdict::Impact> ImpactsOf(size_t index, const scenario::Scenario& scenario,
                                         const scenario::Expectation& expectation,
                                         const verdict::Outcome& outcome) const;
  // Decides from the later reads whether the messages that a request has missed are lost.
  void Resolve(verdict::Finding& finding) const;

  // The steps that read every stream and every durable consumer.
  std::vector<scenario::Step> Reads() const;
  const std::vector<verdict::Finding>& findings() const { return findings_; }

 private:
  struct WholeRead {
    size_t step = 0;
    std::string stream;
    std::set<uint64_t> delivered = {};
  };

  const oracle::JetstreamModel& informed() const { return undamaged_ ? *undamaged_ : model_; }
  const verdict::Impact* LaterImpact(size_t step, const verdict::Impact& open) const;

  oracle::JetstreamModel& model_;
  std::unique_ptr<oracle::JetstreamModel> undamaged_;  // Null while `model_` is not silent.
  std::vector<verdict::Finding> findings_;
  std::vector<WholeRead> reads_;
};

}  // namespace atrest::judge
