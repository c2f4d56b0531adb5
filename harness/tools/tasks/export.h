// `atrest export`: writes the messages of a source as JSON lines or files.
// Errors: an Ending. Threads: one caller.
#pragma once

#include <memory>
#include <string>

#include "harness/tools/export/export.h"
#include "harness/tools/export/output.h"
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

// The file PATH, or standard output if PATH is empty.
Result<std::unique_ptr<exporting::Output>> LinesOutput(env::FileSystem& files,
                                                       const std::string& path);

// The report goes to Console::err.
Ending Export(ExportTask task, const Console& console);

}  // namespace atrest::tasks
