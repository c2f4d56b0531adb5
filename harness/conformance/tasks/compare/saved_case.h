// Asks one server whether it shows the difference for which a comparison has saved a case.
// Threads: one.
#pragma once

#include "harness/conformance/tasks/compare/pair_run.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::compare {

// The verdict is about `one.shows` alone. A dense history meets known defects that both servers
// have, and no model knows every answer.
verdict::Verdict VerdictOfSaved(const Case& one, const suite::Suite& suite,
                                env::FileSystem& fixtures, const driver::DriverFactory& make);

}  // namespace atrest::compare
