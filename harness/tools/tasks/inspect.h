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
  bool payloads = false;  // This needs `messages`.
  bool is_verbose = false;
};

Ending Inspect(const Inspection& inspection, const Console& console);

}  // namespace atrest::tasks
