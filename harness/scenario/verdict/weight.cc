#include "harness/scenario/verdict/weight.h"

#include <algorithm>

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

// Of requirements that begin so, and against the bytes on disk; the first that fits. The disk
// oracle knows the format of the real server too, which the documentation does not promise:
// conformance asks only for what is documented, and for messages that are not lost.
struct RequirementRow {
  const char* begins;
  Suite asks;
  bool of_any_store;
  InSuite on_disk;
};
constexpr InSuite kEverywhere = {Counts::kIfMust, Counts::kIfMust, Counts::kIfMust};
constexpr InSuite kNotDocumented = {Counts::kIfAbout, Counts::kIfMust, Counts::kIfMust};
// Other nonces than those of 0.25.6 are only different, however hard one looks at them.
constexpr InSuite kOnlyDifferent = {Counts::kIfAbout, Counts::kIfMust, Counts::kIfAbout};
constexpr RequirementRow kRequirements[] = {
    {"K-acked-stored", Suite::kConformance, true, kEverywhere},
    {"K-delivered-stored", Suite::kConformance, true, kEverywhere},
    {"K-stored-sent", Suite::kConformance, true, kEverywhere},
    {"K-sequence-once", Suite::kConformance, true, kEverywhere},
    {"J-acked-stored", Suite::kConformance, true, kEverywhere},
    {"K-nonce-counter", Suite::kCompatibility, false, kOnlyDifferent},
    {"K-", Suite::kCompatibility, false, kNotDocumented},
    {"H-", Suite::kHardening, false, kNotDocumented},
    {"", Suite::kConformance, false, kEverywhere},
};

const RequirementRow& RowOf(const std::string& requirement) {
  return *std::ranges::find_if(kRequirements, [&](const RequirementRow& row) {
    return requirement.starts_with(row.begins);
  });
}

}  // namespace

Suite SuiteOf(const std::string& requirement) { return RowOf(requirement).asks; }

bool IsOfAnyStore(const std::string& requirement) { return RowOf(requirement).of_any_store; }

bool CountsAmongAnswers(Suite found_for, Level level, const Asked& asked) {
  const auto row = std::ranges::find(kAnswers, found_for, &AnswerRow::found_for);
  return Holds(row->counts.Of(asked.suite), level, asked);
}

bool CountsOnDisk(const std::string& requirement, Level level, const Asked& asked) {
  if (level == Level::kInfo) return false;
  return Holds(RowOf(requirement).on_disk.Of(asked.suite), level, asked);
}

Suite SuiteOfFurtherFinding(const std::string& requirement, Level level, Suite scenario) {
  const Suite own = SuiteOf(requirement);
  if (own != Suite::kConformance) return own;
  return level == Level::kMust ? scenario : Suite::kHardening;
}

}  // namespace atrest::verdict
