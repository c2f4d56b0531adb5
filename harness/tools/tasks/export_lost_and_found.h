// `atrest export` of a lost-and-found folder: the messages that were set aside, and a line for each
// piece of the bytes that could not be placed.
// Errors: an Ending. Threads: one caller.
#pragma once

#include "harness/tools/tasks/export.h"

namespace atrest::tasks {

Ending ExportLostAndFound(const ExportTask& task, const Console& console);

}  // namespace atrest::tasks
