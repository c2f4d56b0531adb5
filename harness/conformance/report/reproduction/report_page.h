// The Markdown report of a failure. Whatever a server or a scenario has supplied stays plain text.
// Threads: a pure function.
#pragma once

#include <string>

#include "harness/conformance/report/reproduction/failure_folder.h"
#include "harness/conformance/report/reproduction/script.h"

namespace atrest::reproduction {

std::string ReportPage(const Failure& failure, const Launcher& launcher, const Script& script);

// The same page for a folder that has become that of a regression (MarkAsRegression).
std::string PageOfRegression(std::string page, const Launcher& launcher, bool has_right_script);

}  // namespace atrest::reproduction
