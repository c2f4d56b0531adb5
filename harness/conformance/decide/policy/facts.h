// Gathers what the rules of decision.h need to know about a verdict: its dispute, the entries and
// signatures that match its findings, their defects, and any harm beyond those. It accepts nothing.
// Threads: pure functions.
#pragma once

#include "harness/conformance/decide/policy/lists.h"
#include "harness/conformance/decide/policy/question.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

verdict::Verdict WithFacts(verdict::Verdict verdict, const Lists& lists, const Question& question);

// Whether these lists let a signature of the failure's defect accept it.
bool MayAcceptBySignature(const Failure& failure, const Lists& lists);

}  // namespace atrest::policy
