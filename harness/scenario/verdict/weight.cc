#include "harness/scenario/verdict/weight.h"

#include <algorithm>

#include "harness/scenario/verdict/requirement_traits.h"

namespace atrest::verdict {
namespace {

enum class Counts {
  kNever,
  kIfAbout,    // the scenario is about it
  kIfMust,     // or it is a MUST
  kIfOracles,  // oracles alone judge the scenario
  kIfBoth,     // they do, and the scenario is about it
};

bool Holds(Counts counts, Level level, const Asked& asked) {
  switch (counts) {
    case Counts::kNever:
      return false;
    case Counts::kIfAbout:
      return asked.is_about_it;
    case Counts::kIfMust:
      return asked.is_about_it || level == Level::kMust;
    case Counts::kIfOracles:
      return asked.by_oracles;
    case Counts::kIfBoth:
      return asked.by_oracles && asked.is_about_it;
  }
  return false;
}

// By the suite of the scenario.
struct InSuite {
  Counts conformance;
  Counts compatibility;
  Counts hardening;

  Counts Of(Suite suite) const {
    if (suite == Suite::kConformance) return conformance;
    return suite == Suite::kCompatibility ? compatibility : hardening;
  }
};

// Against answers. The model speaks for the documentation, so only in that suite; in hardening a
// scenario asks only for what it is about.
struct AnswerRow {
  Suite found_for;
  InSuite counts;
};
constexpr AnswerRow kAnswers[] = {
    {Suite::kConformance, {Counts::kIfMust, Counts::kNever, Counts::kNever}},
    {Suite::kCompatibility, {Counts::kNever, Counts::kIfOracles, Counts::kNever}},
    {Suite::kHardening, {Counts::kNever, Counts::kNever, Counts::kIfBoth}},
};

// Against the bytes on disk. The disk oracle knows the format of the real server too, which the
// documentation does not promise: conformance asks only for what is documented, and for messages
// that are not lost.
constexpr InSuite kEverywhere = {Counts::kIfMust, Counts::kIfMust, Counts::kIfMust};
constexpr InSuite kNotDocumented = {Counts::kIfAbout, Counts::kIfMust, Counts::kIfMust};
constexpr InSuite kOnlyDifferent = {Counts::kIfAbout, Counts::kIfMust, Counts::kIfAbout};

const InSuite& OnDisk(const std::string& requirement) {
  if (SuiteOf(requirement) == Suite::kConformance) return kEverywhere;
  return TraitsOf(requirement).only_differs ? kOnlyDifferent : kNotDocumented;
}

}  // namespace

Suite SuiteOf(const std::string& requirement) {
  const RequirementTraits traits = TraitsOf(requirement);
  return traits.any_store ? Suite::kConformance : traits.suite;
}

bool CountsAmongAnswers(Suite found_for, Level level, const Asked& asked) {
  const auto row = std::ranges::find(kAnswers, found_for, &AnswerRow::found_for);
  return Holds(row->counts.Of(asked.suite), level, asked);
}

bool CountsOnDisk(const std::string& requirement, Level level, const Asked& asked) {
  if (level == Level::kInfo) return false;
  return Holds(OnDisk(requirement).Of(asked.suite), level, asked);
}

Suite SuiteOfFurtherFinding(const std::string& requirement, Level level, Suite scenario) {
  const Suite own = SuiteOf(requirement);
  if (own != Suite::kConformance) return own;
  return level == Level::kMust ? scenario : Suite::kHardening;
}

}  // namespace atrest::verdict
