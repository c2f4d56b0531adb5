#include "harness/conformance/oracles/publish_tally.h"

#include <variant>

namespace atrest::judge {

void PublishTally::Add(const verdict::Outcome& outcome) {
  if (const auto* published = std::get_if<verdict::Published>(&outcome)) {
    has_stored_ = has_stored_ || published->acked > 0;
    if (refusal_.empty()) refusal_ = published->error;
  } else if (const auto* overlapped = std::get_if<verdict::Overlapped>(&outcome)) {
    for (const verdict::Overlapped::Publisher& publisher : overlapped->publishers) {
      for (const verdict::Overlapped::Ack& ack : publisher.acks) {
        has_stored_ = has_stored_ || ack.error.empty();
        if (refusal_.empty()) refusal_ = ack.error;
      }
    }
  } else if (const auto* started = std::get_if<verdict::Started>(&outcome)) {
    if (start_refusal_.empty()) start_refusal_ = started->refusal;
  }
}

std::string PublishTally::WhyNothingWasTested() const {
  const std::string& reason = refusal_.empty() ? start_refusal_ : refusal_;
  return "nothing was tested, because the target accepted no message" +
         (reason.empty() ? "" : ": " + reason);
}

}  // namespace atrest::judge
