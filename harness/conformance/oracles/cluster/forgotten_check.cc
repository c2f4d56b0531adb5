#include "harness/conformance/oracles/cluster/forgotten_check.h"

namespace atrest::cluster {

void ForgottenCheck::JudgeNode(const History& history, size_t) {
  for (; judged_ < history.forgotten.size(); ++judged_) {
    const ForgottenChannel& claim = history.forgotten[judged_];
    const std::string why_not = view_.forgotten().WhyNot(history, claim);
    if (why_not.empty()) continue;
    Say(claim.node, "K-acked-stored",
        "channel " + claim.channel + ", id " + std::to_string(claim.id) +
            ", is called forgotten by start " + std::to_string(claim.start + 1) + "; but " +
            why_not);
  }
}

}  // namespace atrest::cluster
