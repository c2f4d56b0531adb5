// The forms of an audit's report. Each escapes the names that come from the store.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>

#include "harness/tools/audit/report/report.h"

namespace atrest::audit {

std::string AsConsoleText(const Report& report);
// docs/reference/audit.md describes its members.
std::string AsJson(const Report& report);
// A page without scripts or external resources.
std::string AsHtml(const Report& report);
// The text format of Prometheus. NAME tells the audits of one machine apart.
std::string AsMetrics(const Report& report, const std::string& name);
// The same for an audit that gave no answer.
std::string MetricsOfError(const std::string& name, int64_t time_ns);

}  // namespace atrest::audit
