// Decides which failures count, for every command. The rules form one ordered table, in which the
// first that applies wins. docs/reference/runs.md shows the same table.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string_view>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/conformance/decide/policy/lists.h"
#include "harness/conformance/decide/policy/question.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

inline constexpr char kLostEarlier[] = "The baseline has already lost what the finding is about";

// Returns the verdict with its defects named, and with the rule and the reason of each failure that
// is accepted. Harm beyond a known defect becomes a further finding. Only this file accepts any.
verdict::Verdict Decide(const verdict::Verdict& observed, const Lists& lists,
                        const Question& question = {});

// Decides a verdict of a run again, under other lists. What its repetitions and a baseline have
// shown stays, and so does the word of a signature if the verdict has no history to match again,
// unless these lists object.
verdict::Verdict Relisted(verdict::Verdict verdict, const Lists& lists);

// The rule for a failure of a decided verdict. The later rules depend on the mode of the run.
verdict::Rule RuleOf(const Failure& failure, const Mode& mode);
// The same for the verdict's own result. A skipped scenario and a plain pass have none.
std::optional<verdict::Rule> RuleOf(const verdict::Verdict& verdict, const Mode& mode);

// The rule for a failure that no list knows, in the light of its attempts. `sides` is null unless
// two servers have differed.
verdict::Rule RuleOfRepeated(verdict::Kind kind, const verdict::Recurrence& recurrence,
                             const Sides* sides = nullptr);

// Whether a failure under this rule keeps the exit code from being 0.
bool FailsRun(verdict::Rule rule);
const char* NameOfRule(verdict::Rule rule);
std::optional<verdict::Rule> RuleNamed(std::string_view name);

}  // namespace atrest::policy
