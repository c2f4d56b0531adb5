// What a rehearsal came to: for people as text, for scripts as JSON.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/tools/rehearse/rehearsal.h"

namespace atrest::rehearse {

std::string PrintReport(const Rehearsal& rehearsal, const analysis::Commands& commands);
std::string ReportJson(const Rehearsal& rehearsal);

}  // namespace atrest::rehearse
