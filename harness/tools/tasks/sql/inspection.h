// The parts of `atrest inspect` that only an SQL store has.
// Errors: those of the rows. Threads: one.
#pragma once

#include <ostream>

#include "harness/tools/source/source.h"
#include "harness/tools/tasks/inspect.h"

namespace atrest::tasks {

Status PrintSqlJson(const source::Source& input, const Inspection& inspection,
                    const analysis::Analysis& found, std::ostream& out);
Status PrintSqlMessages(const source::Source& input, const Inspection& inspection,
                        std::ostream& out);

}  // namespace atrest::tasks
