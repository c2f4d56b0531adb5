// The file of `atrest audit --prometheus`. An earlier PASS must not outlive a run that gives no
// answer, so WithMetricsFile (command.h) takes the option from the command line before it is
// parsed. It writes the answer "error" if the run fails, or a signal ends it, before WriteMetrics.
// Errors: CommandError. Threads: one.
#pragma once

#include "harness/tools/audit/report/report.h"

namespace atrest::cli {

// Does nothing if the command line names no such file.
void WriteMetrics(const audit::Report& report);

}  // namespace atrest::cli
