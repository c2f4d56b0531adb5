// Establishes what remains of a JetStream store when a scenario has failed, so that a known defect
// cannot hide a larger loss. The model gives up when files are tampered with, so the survey keeps a
// copy that goes on as if nothing had been damaged.
// Ownership: the model is borrowed.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <memory>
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

  // The steps that read every stream and every durable consumer.
  std::vector<scenario::Step> Reads() const;
  const std::vector<verdict::Finding>& findings() const { return findings_; }

 private:
  oracle::JetstreamModel& model_;
  std::unique_ptr<oracle::JetstreamModel> undamaged_;  // Null while `model_` is not silent.
  std::vector<verdict::Finding> findings_;
};

}  // namespace atrest::judge
