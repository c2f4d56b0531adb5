// Exports a key-value bucket or an object store as its clients see it. The stream is read twice:
// first to find the newest message of each key or object, and then to write. The JSON lines are
//     {"bucket", "key", "revision", "time", "value" or "value_base64" or "file", "doubt"}
//     {"bucket", "name", "size", "digest", "time", "file" or "link", "error", ...}
// and those of sinks.h for what could not be read.
// Memory: up to 48 bytes for each key or object. Errors and threads: as export.h.
#pragma once

#include <cstdint>
#include <string>

#include "harness/tools/export/export.h"
#include "harness/tools/export/jetstream/bucket_output.h"

namespace atrest::exporting {

struct BucketSummary {
  ExportSummary read = {};  // Of the stream's messages.
  uint64_t written = 0;     // Values, or objects that match their digests.
  uint64_t deleted = 0;
  uint64_t expired = 0;
  uint64_t doubtful = 0;  // Of the written.
  uint64_t renamed = 0;   // Of the written: their names cannot be those of their files.
  uint64_t links = 0;
  uint64_t failed = 0;  // Objects that are incomplete or wrong.
};

// OPTIONS.channels is the one stream of BUCKET. Its selection applies to the revisions of the keys,
// or to the descriptions of the objects, before the newest is chosen.
Result<BucketSummary> ExportValues(stores::Store& store, const ExportOptions& options,
                                   const std::string& bucket, BucketOutput& output);
Result<BucketSummary> ExportObjects(stores::Store& store, const ExportOptions& options,
                                    const std::string& bucket, BucketOutput& output);

}  // namespace atrest::exporting
