#include "harness/base/conclusion.h"

#include <algorithm>
#include <csignal>

#include "harness/base/printable.h"
#include "harness/base/text.h"

namespace atrest {
namespace {

using Clauses = std::vector<std::string>;

void AppendDistinct(const Clauses& more, Clauses& clauses) {
  for (const std::string& clause : more) {
    if (!clause.empty() && !std::ranges::contains(clauses, clause)) clauses.push_back(clause);
  }
}

ExitCode CodeOfSignal(int signal) {
  if (signal == SIGHUP) return ExitCode::kHungUp;
  return signal == SIGTERM ? ExitCode::kTerminated : ExitCode::kInterrupted;
}

LastLine AnswerWithoutReasons(const Conclusion& it) {
  if (it.signal != 0) return {CodeOfSignal(it.signal), "INTERRUPTED", ""};
  if (!it.invalid.empty()) return {ExitCode::kUsage, "INVALID", ""};
  if (!it.error.empty()) return {ExitCode::kHarnessFailed, "ERROR", ""};
  if (!it.failures.empty()) return {ExitCode::kFailed, it.words.bad, ""};
  if (!it.doubts.empty()) return {ExitCode::kUndecided, it.words.unknown, ""};
  if (!it.nothing.empty()) return {ExitCode::kNothingRun, it.words.nothing, ""};
  return {ExitCode::kAsExpected, it.words.good, ""};
}

}  // namespace

void Conclusion::Add(const Conclusion& other) {
  if (signal == 0) signal = other.signal;
  if (invalid.empty()) invalid = other.invalid;
  if (error.empty()) error = other.error;
  if (nothing.empty()) nothing = other.nothing;
  AppendDistinct(other.failures, failures);
  AppendDistinct(other.doubts, doubts);
  AppendDistinct(other.accepted, accepted);
  AppendDistinct(other.unchecked, unchecked);
}

std::string LastLine::Text() const {
  return report::Printable(word + ", exit " + std::to_string(static_cast<int>(code)) +
                           (reasons.empty() ? "" : ": " + reasons));
}

LastLine Conclude(const Conclusion& conclusion) {
  Clauses clauses;
  AppendDistinct({conclusion.invalid, conclusion.error}, clauses);
  AppendDistinct(conclusion.failures, clauses);
  AppendDistinct(conclusion.doubts, clauses);
  if (clauses.empty()) AppendDistinct({conclusion.nothing}, clauses);
  AppendDistinct({conclusion.scope}, clauses);
  AppendDistinct(conclusion.accepted, clauses);
  AppendDistinct(conclusion.unchecked, clauses);
  LastLine line = AnswerWithoutReasons(conclusion);
  line.reasons = Join(clauses, "; ");
  return line;
}

}  // namespace atrest
