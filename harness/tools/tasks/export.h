// `atrest export`: writes the messages of a source as JSON lines or files.
// Errors: an Ending. Threads: one caller.
#pragma once

#include <string>

#include "harness/tools/export/export.h"
#include "harness/tools/source/request.h"
#include "harness/tools/tasks/export_buckets.h"
#include "harness/tools/tasks/task.h"

namespace atrest::tasks {

// At most one of `out` and `folder` is set. Without either, the lines go to stdout.
struct ExportTask {
  source::Request source = {};
  std::string out = {};
  std::string folder = {};
  BucketArguments bucket = {};
  exporting::ExportOptions options = {};
  bool has_json_report = false;
};

// The report goes to Console::err.
Ending Export(ExportTask task, const Console& console);

}  // namespace atrest::tasks
