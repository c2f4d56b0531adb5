#include "harness/conformance/oracles/reference_follower.h"

#include <algorithm>

#include "harness/conformance/oracles/trace.h"
#include "harness/scenario/verdict/identity.h"

namespace atrest::judge {
namespace {

using verdict::Observation;

bool SameError(const std::string& a, const std::string& b) {
  return WithoutChecksums(a) == WithoutChecksums(b);
}

// Only outcomes of the same kind get here.
struct Comparer {
  const verdict::Outcome& other;
  const RandomBytes& random;

  bool operator()(const verdict::Started& a) const {
    const auto& b = std::get<verdict::Started>(other);
    return a.ok == b.ok && SameError(a.refusal, b.refusal);
  }
  bool operator()(const verdict::Published& a) const {
    const auto& b = std::get<verdict::Published>(other);
    return a.acked == b.acked && SameError(a.error, b.error);
  }
  bool operator()(const verdict::Read& a) const {
    const auto& b = std::get<verdict::Read>(other);
    const auto same = [&](const verdict::Delivery& own, const verdict::Delivery& seen) {
      return own.sequence == seen.sequence && own.subject == seen.subject &&
             own.redelivered == seen.redelivered && random.IsSamePayload(own.payload, seen.payload);
    };
    return SameError(a.error, b.error) && std::ranges::equal(a.deliveries, b.deliveries, same);
  }
  bool operator()(const verdict::Answered& a) const {
    return SameError(a.error, std::get<verdict::Answered>(other).error);
  }
  bool operator()(const auto&) const { return true; }
};

std::vector<oracle::Finding> Difference(const Observation& own, const Observation& seen) {
  return {{.oracle = verdict::Oracle::kReference,
           .check = verdict::Check::kReference,
           .message = "the reference: " + SummariseForLists(own) +
                      "; the target: " + SummariseForLists(seen),
           .expected = "as on the reference, " + Summarise(own),
           .seen = Summarise(seen),
           .symptom = "differs from the reference",
           .evidence = SummariseForLists(seen)}};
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
  random_.Follow(action);
  const auto own = on_reference_(action);
  // The reference in this process cannot do everything: from there on it has nothing to say.
  if (!own.ok() || own.value().outcome.index() != seen.outcome.index()) {
    is_lost_ = true;
    if (!own.ok() || std::holds_alternative<verdict::Undecided>(own.value().outcome))
      return std::vector<oracle::Finding>();
    return Difference(own.value(), seen);
  }
  broken_ = model_.Observe(action, own.value());
  if (std::visit(Comparer{own.value().outcome, random_}, seen.outcome))
    return std::vector<oracle::Finding>();
  // After different starts everything differs.
  is_lost_ = is_start;
  return Difference(own.value(), seen);
}

bool ReferenceFollower::BreaksToo(const oracle::Finding& finding) const {
  return std::ranges::any_of(broken_, [&](const oracle::Finding& own) {
    return own.requirement == finding.requirement && IsSameHarm(own, finding);
  });
}

}  // namespace atrest::judge
