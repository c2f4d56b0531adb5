// `atrest inspect`: reports what a source contains, and what a server does with it.
// Errors: an Ending. Threads: one caller.
#pragma once

#include "harness/tools/source/request.h"
#include "harness/tools/tasks/task.h"

namespace atrest::tasks {

struct Inspection {
  source::Request source = {};
  bool json = false;
  bool messages = false;
  bool payloads = false;           // This needs `messages`.
  bool check = false;              // Without it, every report counts as complete.
  bool exits_with_answer = false;  // See OutcomeOfAnswer.
  bool is_verbose = false;
};

Ending Inspect(const Inspection& inspection, const Console& console);

// The one rule of `inspect --check`, for every format.
Outcome OutcomeOfCheck(const analysis::Findings& findings);

// The outcome for --exit-code. CHECKED is the outcome without it, and never turns into a success.
Outcome OutcomeOfAnswer(analysis::Answer answer, Outcome checked);

}  // namespace atrest::tasks
