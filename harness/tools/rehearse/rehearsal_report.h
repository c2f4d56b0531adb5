// What a rehearsal came to: for people as text, for scripts as JSON.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/tools/rehearse/rehearsal.h"

namespace atrest::rehearse {

// What the report knows about the plan, besides its outcome.
struct Context {
  analysis::Commands commands = {};
  size_t stores = 1;
};

std::string PrintReport(const Rehearsal& rehearsal, const Context& context);
std::string ReportJson(const Rehearsal& rehearsal, const Context& context);

}  // namespace atrest::rehearse
