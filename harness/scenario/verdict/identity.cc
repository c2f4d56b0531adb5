#include "harness/scenario/verdict/identity.h"

#include <algorithm>
#include <tuple>
#include <vector>

#include "harness/scenario/verdict/message_pattern.h"
#include "harness/scenario/verdict/stable_text.h"

namespace atrest::verdict {
namespace {

const Impact& FirstImpactOf(const Finding& finding) {
  static const Impact kNoImpact;
  return finding.impacts.empty() ? kNoImpact : finding.impacts.front();
}

// The other oracles may cite the requirement of their scenario.
bool NamesItsRequirement(const Finding& finding) {
  return finding.oracle == Oracle::kDisk || finding.oracle == Oracle::kIdeal ||
         finding.oracle == Oracle::kExperiment;
}

std::string StreamWithSequences(const Finding& finding) {
  const Impact& impact = FirstImpactOf(finding);
  return impact.sequences.empty() || finding.oracle == Oracle::kDisk ? "" : impact.stream;
}

int GravityOf(const Finding& finding) {
  if (finding.is_layout || finding.is_harmless) return 0;
  if (HarmOf(finding) == Harm::kLoss || IsReadablePayload(finding)) return 4;
  if (HarmOf(finding) == Harm::kExposure) return 3;
  return HasEffect(finding) ? 2 : 1;
}

}  // namespace

const std::string& FileOf(const Finding& finding) {
  return finding.check == Check::kRecordedWrites && finding.file.empty() ? finding.place
                                                                         : finding.file;
}

std::string KindOf(const Finding& finding) {
  const Effect effect = FirstImpactOf(finding).effect;
  // An effect says more than the error by which a client has learnt of it.
  return finding.symptom + '\n' + NameIn(kEffects, effect) + '\n' +
         MessagePattern(FileOf(finding)) + '\n' +
         (effect == Effect::kNone || finding.crash ? MessagePattern(finding.evidence) : "");
}

bool IsSameKind(const Finding& one, const Finding& other) {
  return one.requirement == other.requirement && one.trigger == other.trigger &&
         StableText(FirstImpactOf(one).consumer) == StableText(FirstImpactOf(other).consumer) &&
         StreamWithSequences(one) == StreamWithSequences(other) && KindOf(one) == KindOf(other);
}

std::string IdentityOf(const Finding& finding) {
  const Impact& impact = FirstImpactOf(finding);
  // The server's timers decide which secret a passing write holds, and many crashes lead to one
  // loss (same_failure.cc).
  const bool has_steady_evidence =
      finding.check != Check::kRecordedWrites && !(finding.crash && HasEffect(finding));
  std::string identity = NamesItsRequirement(finding) ? finding.requirement : "";
  for (const std::string& fact :
       {finding.symptom, finding.record, impact.stream, StableText(impact.consumer),
        StableText(FileOf(finding)), std::to_string(finding.count),
        finding.crash ? "" : finding.trigger,
        has_steady_evidence ? StableText(finding.evidence) : ""})
    identity += '\n' + fact;
  return identity;
}

bool IsSameHarm(const Finding& one, const Finding& other) {
  const Impact& own = FirstImpactOf(one);
  const Impact& seen = FirstImpactOf(other);
  return std::tie(one.symptom, own.effect, own.sequences) ==
             std::tie(other.symptom, seen.effect, seen.sequences) &&
         IdentityOf(one) == IdentityOf(other);
}

bool IsGraver(const Finding& one, const Finding& other) {
  return GravityOf(one) > GravityOf(other);
}

}  // namespace atrest::verdict
