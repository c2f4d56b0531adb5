// Follows the step of a client whose answer the scenario has listed as right.
#include <optional>
#include <utility>

#include "harness/conformance/oracles/model/jetstream/model.h"
#include "harness/conformance/oracles/model/jetstream/rules.h"
#include "harness/scenario/kinds.h"

namespace atrest::oracle {
namespace {

// Whether the server has certainly declined a single request, which then has had no effect.
bool IsDeclined(const scenario::Action& action, const verdict::Outcome& outcome) {
  if (const auto* published = std::get_if<verdict::Published>(&outcome)) {
    const auto* publish = scenario::As<scenario::Publish>(action);
    return publish != nullptr && publish->batch != scenario::Publish::Batch::kFast &&
           IsApiError(published->error);
  }
  const auto* answered = std::get_if<verdict::Answered>(&outcome);
  const auto* removal = scenario::As<scenario::RemoveMessages>(action);
  const bool has_several_requests =
      scenario::Is<scenario::PutObject, scenario::RemoveObject>(action) ||
      (removal != nullptr && removal->sequences.size() > 1);
  return answered != nullptr && IsApiError(answered->error) && !has_several_requests;
}

// No expectation can list whether a message was taken for a duplicate.
bool MayBeDuplicate(const scenario::Action& action) {
  const auto* publish = scenario::As<scenario::Publish>(action);
  return publish != nullptr && publish->headers.contains("Nats-Msg-Id");
}

}  // namespace

void JetstreamModel::FollowListed(const scenario::Action& action, const verdict::Outcome& outcome,
                                  ListedAnswer listed) {
  if (listed == ListedAnswer::kNone) return FollowClient(action, outcome);
  std::optional<Contents> before;
  if (IsDeclined(action, outcome)) before = contents_;
  std::vector<Finding> earlier = std::exchange(findings_, {});
  FollowClient(action, outcome);
  if (before && !findings_.empty()) {
    // After a refusal that it does not expect, the model doubts or forgets what the step has named.
    findings_.clear();
    contents_ = *std::move(before);
    if (const auto* published = std::get_if<verdict::Published>(&outcome)) {
      scenario::Publish accepted = std::get<scenario::Publish>(action);
      accepted.payloads.resize(published->acked);
      Follow(accepted, {published->acked, "", published->sequences, published->duplicates});
    }
    std::erase_if(findings_, [](const Finding& finding) { return !verdict::HasEffect(finding); });
  } else if (std::holds_alternative<verdict::Read>(outcome)) {
    for (Finding& finding : findings_) finding.level = verdict::Level::kInfo;
  } else if (listed == ListedAnswer::kRefusal) {
    findings_.clear();
  } else if (!MayBeDuplicate(action)) {
    std::erase_if(findings_, [](const Finding& finding) {
      return finding.oracle == Oracle::kModel && !verdict::HasEffect(finding);
    });
  }
  findings_.insert(findings_.begin(), earlier.begin(), earlier.end());
}

}  // namespace atrest::oracle
