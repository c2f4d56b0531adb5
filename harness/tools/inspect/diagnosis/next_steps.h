// What to do next, for somebody whose store does not open: which key to look for, how a server
// would go on (remedies.h), how to get the messages without one. Part of PrintDiagnosis.
// Threads: a pure function.
#pragma once

#include "harness/base/paragraphs.h"
#include "harness/tools/analysis/stan/diagnosis.h"

namespace atrest::diagnosis {

void PrintNext(const Diagnosis& diagnosis, Paragraphs& out);

}  // namespace atrest::diagnosis
