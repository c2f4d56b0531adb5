// The three forms of an audit's report. Each escapes the names that come from the store.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/tools/audit/report/report.h"

namespace atrest::audit {

std::string AsConsoleText(const Report& report);
// docs/reference/audit.md describes its members.
std::string AsJson(const Report& report);
// A page without scripts or external resources.
std::string AsHtml(const Report& report);

}  // namespace atrest::audit
