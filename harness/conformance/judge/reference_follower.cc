#include "harness/conformance/judge/reference_follower.h"

#include <algorithm>

#include "harness/conformance/judge/trace.h"
#include "harness/stores/sealing.h"

namespace atrest::judge {
namespace {

using verdict::Observation;

// What was sealed twice has two nonces.
bool SamePayload(const std::string& a, const std::string& b) {
  const auto cipher = stores::SealedWith(AsBytes(a));
  return a == b || (cipher && cipher == stores::SealedWith(AsBytes(b)) && a.size() == b.size());
}

bool Same(const verdict::Delivery& a, const verdict::Delivery& b) {
  return a.sequence == b.sequence && a.subject == b.subject && a.redelivered == b.redelivered &&
         SamePayload(a.payload, b.payload);
}

// Only outcomes of the same kind get here.
struct Comparer {
  const verdict::Outcome& other;

  bool operator()(const verdict::Started& a) const {
    const auto& b = std::get<verdict::Started>(other);
    return a.ok == b.ok && a.refusal == b.refusal;
  }
  bool operator()(const verdict::Published& a) const {
    const auto& b = std::get<verdict::Published>(other);
    return a.acked == b.acked && a.error == b.error;
  }
  bool operator()(const verdict::Read& a) const {
    const auto& b = std::get<verdict::Read>(other);
    return a.error == b.error && std::ranges::equal(a.deliveries, b.deliveries, Same);
  }
  bool operator()(const verdict::Answered& a) const {
    return a.error == std::get<verdict::Answered>(other).error;
  }
  bool operator()(const auto&) const { return true; }
};

std::vector<oracle::Finding> Difference(const Observation& own, const Observation& seen) {
  return {{.oracle = verdict::Oracle::kReference,
           .message = "the reference: " + SummariseForLists(own) +
                      "; the target: " + SummariseForLists(seen),
           .expected = "as on the reference, " + Summarise(own),
           .seen = Summarise(seen)}};
}

}  // namespace

Result<std::vector<oracle::Finding>> ReferenceFollower::Observe(const scenario::Action& action,
                                                                const Observation& seen) {
  broken_.clear();
  if (is_lost_) return std::vector<oracle::Finding>();
  const bool is_start = std::holds_alternative<scenario::Start>(action);
  if (std::holds_alternative<scenario::Interrupt>(action)) {
    is_lost_ = true;
    return std::vector<oracle::Finding>();
  }
  const auto own = on_reference_(action);
  // The reference in this process cannot do everything: from there on it has nothing to say.
  if (!own.ok() || own.value().outcome.index() != seen.outcome.index()) {
    is_lost_ = true;
    if (!own.ok() || std::holds_alternative<verdict::Undecided>(own.value().outcome))
      return std::vector<oracle::Finding>();
    return Difference(own.value(), seen);
  }
  broken_ = model_.Observe(action, own.value());
  if (std::visit(Comparer{own.value().outcome}, seen.outcome))
    return std::vector<oracle::Finding>();
  // After different starts everything differs.
  is_lost_ = is_start;
  return Difference(own.value(), seen);
}

bool ReferenceFollower::BreaksToo(const oracle::Finding& finding) const {
  return std::ranges::any_of(broken_, [&](const oracle::Finding& own) {
    return own.requirement == finding.requirement && own.message == finding.message;
  });
}

}  // namespace atrest::judge
