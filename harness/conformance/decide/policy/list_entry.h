// One line of a list of expected failures, other than the id of a defect:
//
//   SCENARIOS FACTS # COMMENT            These scenarios may show this failure, but need not.
//   ID FACTS must-fail # COMMENT         The scenario must show it.
//   ID FACTS may-pass # COMMENT          Its failure depends on a race, so a pass proves nothing.
//
// An entry also accepts the same failure in the variants of its scenario, which need not show it.
// Errors: kInvalid for a line that is no entry.
// Threads: values.
#pragma once

#include <optional>
#include <string>

#include "harness/conformance/cases/suite/fact_pattern.h"
#include "harness/conformance/decide/policy/failure.h"
#include "reference/base/status.h"

namespace atrest::policy {

struct ListEntry {
  enum class Kind { kOccasional, kRace, kCertain };
  static constexpr char kAnyScenario[] = "*";
  static constexpr char kMayPass[] = "may-pass";
  static constexpr char kMustFail[] = "must-fail";

  static Result<ListEntry> Parse(const std::string& line, const std::string& reason);

  // The line without a comment that decides nothing.
  std::string Key() const;
  std::string Line() const;
  // Whether the entry is for the scenario of the verdict, or for its original.
  bool AppliesTo(const verdict::Verdict& verdict) const;
  // REQUIRES: it applies to the failure's verdict.
  bool Matches(const Failure& failure, suite::FactPattern::Latitude latitude) const;
  // Whether it may be of something on disk that the run of the verdict could not see.
  bool MayBeUnseen(const verdict::Verdict& verdict) const;

  std::string scenarios = {};  // A glob pattern.
  Kind kind = Kind::kOccasional;
  // An entry of release 0.11 or earlier has none, and quotes a message (quoted_entry.h).
  std::optional<suite::FactPattern> facts = {};
  std::string requirement = {};  // Only an occasional entry restricts it.
  std::string comment = {};
  std::string reason = {};  // Its lines, without the signs of a comment.
};

// A message as the comment of an entry.
std::string AsComment(const std::string& message);
// The text without the blanks and no-break spaces at its end, which editors take away.
std::string WithoutBlankEnd(std::string text);

}  // namespace atrest::policy
