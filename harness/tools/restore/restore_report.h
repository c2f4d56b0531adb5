// The report of a restore, as text and as JSON: what became of each stream on the server, and what
// the source had lost or needed repaired.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/base/conclusion.h"
#include "harness/tools/rescue/report.h"
#include "harness/tools/restore/restore.h"

namespace atrest::restore {

struct RestoreReport {
  std::string server = {};  // Without credentials.
  rescue::Report source = {};
  std::vector<StreamOutcome> streams = {};
  std::string error = {};  // Why the run ended early, if it did.

  // Whether everything in the source was recovered, and is verified on the server.
  bool is_complete() const;
  Conclusion conclusion() const;
};

std::string RestoreReportText(const RestoreReport& report, bool is_verbose);
std::string RestoreReportJson(const RestoreReport& report);

}  // namespace atrest::restore
