// The survey of a JetStream store. The model gives up on files that are tampered with, so the
// survey keeps a copy that goes on as if nothing had been damaged.
// Ownership: the model is borrowed.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/model/listed_answer.h"
#include "harness/conformance/oracles/survey.h"

namespace atrest::oracle {
class JetstreamModel;
}  // namespace atrest::oracle

namespace atrest::judge {

class StreamSurvey : public Survey {
 public:
  explicit StreamSurvey(oracle::JetstreamModel& model);
  ~StreamSurvey() override;

  std::vector<verdict::Finding> Observe(size_t index, const scenario::Action& action,
                                        const verdict::Observation& seen,
                                        const std::string& node) override {
    return Follow(index, action, seen, node, oracle::ListedAnswer::kNone);
  }
  // The same for a step whose answer may outrank the model.
  std::vector<verdict::Finding> Follow(size_t index, const scenario::Action& action,
                                       const verdict::Observation& seen, const std::string& node,
                                       oracle::ListedAnswer listed);
  std::vector<verdict::Impact> ImpactsOf(size_t index, const scenario::Scenario& scenario,
                                         const scenario::Expectation& expectation,
                                         const verdict::Outcome& outcome) const override;
  // It does not restart a cluster, and needs a start that has had the right keys.
  std::vector<scenario::Step> Plan(const scenario::Scenario& scenario,
                                   const verdict::History& history) const override;

  const oracle::JetstreamModel& model() const { return model_; }

  // Adds the bounds to the impacts that the disk oracle has found.
  void Measure(verdict::Finding& finding) const;
  // Decides from the later reads whether the messages that a request has missed are lost.
  void Resolve(verdict::Finding& finding) const;

 private:
  struct WholeRead {
    size_t step = 0;
    std::string stream;
    std::set<uint64_t> delivered = {};
  };

  const oracle::JetstreamModel& informed() const { return undamaged_ ? *undamaged_ : model_; }
  const verdict::Impact* LaterImpact(size_t step, const verdict::Impact& open) const;
  // The steps that read every stream and every durable consumer.
  std::vector<scenario::Step> Reads() const;

  oracle::JetstreamModel& model_;
  std::unique_ptr<oracle::JetstreamModel> undamaged_;  // Null while `model_` is not silent.
  std::vector<WholeRead> reads_;
};

}  // namespace atrest::judge
