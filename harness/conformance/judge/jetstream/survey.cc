#include "harness/conformance/judge/jetstream/survey.h"

#include <utility>

#include "harness/conformance/judge/model/jetstream/model.h"

namespace atrest::judge {

Survey::Survey(oracle::JetstreamModel& model) : model_(model) {}
Survey::~Survey() = default;

std::vector<verdict::Finding> Survey::Observe(size_t index, const scenario::Action& action,
                                              const verdict::Observation& seen,
                                              const std::string& node) {
  constexpr size_t kFindingsMax = 500;
  const bool is_damage = std::holds_alternative<scenario::Tamper>(action);
  if (is_damage && !model_.is_silent())
    undamaged_ = std::make_unique<oracle::JetstreamModel>(model_);
  model_.set_step(index);
  const std::vector<verdict::Finding> found = model_.Observe(action, seen, node);
  if (!model_.is_silent()) undamaged_.reset();
  if (is_damage) return found;
  if (undamaged_) undamaged_->set_step(index);
  for (verdict::Finding finding : undamaged_ ? undamaged_->Observe(action, seen, node) : found) {
    finding.step = index;
    if (finding.oracle == verdict::Oracle::kModel && findings_.size() < kFindingsMax)
      findings_.push_back(std::move(finding));
  }
  return found;
}

std::vector<scenario::Step> Survey::Reads() const {
  std::vector<scenario::Step> steps;
  for (const oracle::StoredStream& stream : (undamaged_ ? *undamaged_ : model_).Stored()) {
    steps.push_back({"", scenario::UseAccount{stream.account}});
    steps.push_back({"", scenario::Read{stream.name}});
    for (const auto& [consumer, acknowledged] : stream.consumers)
      steps.push_back({"", scenario::Fetch{stream.name, consumer}});
  }
  return steps;
}

}  // namespace atrest::judge
