#include "harness/tools/analysis/finding.h"

#include <algorithm>
#include <array>
#include <cstddef>

namespace atrest::analysis {
namespace {

Answer AnswerOfSome(const Findings& findings, bool only_files) {
  Answer answer = Answer::kSafe;
  for (const Finding& finding : findings) {
    if (IsSafe(finding.effect) || (only_files && !IsAboutFiles(finding.effect))) continue;
    const bool is_open = finding.depends_on_release || finding.effect == Effect::kNotUnderstood ||
                         finding.effect == Effect::kUnpredictable;
    if (!is_open) return Answer::kNotSafe;
    answer = Answer::kUnknown;
  }
  return answer;
}

}  // namespace

Answer AnswerOf(const Findings& findings) { return AnswerOfSome(findings, false); }

Answer AnswerAboutFiles(const Findings& findings) { return AnswerOfSome(findings, true); }

int RankOf(Effect effect) {
  constexpr std::array kWorstFirst = {
      Effect::kNoStart,       Effect::kDeleted, Effect::kMissing,       Effect::kNotServed,
      Effect::kServedWrongly, Effect::kExposed, Effect::kNotUnderstood, Effect::kUnpredictable,
      Effect::kExpired,       Effect::kHarmless};
  return static_cast<int>(std::ranges::find(kWorstFirst, effect) - kWorstFirst.begin());
}

bool IsSafe(Effect effect) { return effect == Effect::kHarmless || effect == Effect::kExpired; }

bool IsAboutFiles(Effect effect) {
  return effect == Effect::kMissing || effect == Effect::kNotUnderstood;
}

bool PreventsStart(const Findings& findings) {
  return std::ranges::any_of(
      findings, [](const Finding& finding) { return finding.effect == Effect::kNoStart; });
}

const char* NameOf(Effect effect) {
  constexpr std::array kNames = {"harmless",      "expired", "missing",        "not_understood",
                                 "not_served",    "deleted", "served_wrongly", "no_start",
                                 "unpredictable", "exposed"};
  return kNames.at(static_cast<size_t>(effect));
}

const char* NameOf(Answer answer) {
  constexpr std::array kNames = {"safe", "not_safe", "unknown"};
  return kNames.at(static_cast<size_t>(answer));
}

}  // namespace atrest::analysis
