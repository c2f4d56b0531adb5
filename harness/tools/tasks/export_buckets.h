// The part of `atrest export` that concerns key-value buckets and object stores.
// Errors: a Status. Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/export/jetstream/buckets.h"

namespace atrest::tasks {

// At most one of the two is set, to [ACCOUNT/]BUCKET.
struct BucketArguments {
  std::string values;
  std::string objects;

  bool is_given() const { return !values.empty() || !objects.empty(); }
};

// Returns the name of the bucket's stream, as a user would give it. STREAMS are those of the store.
Result<std::string> StreamOfBucket(const BucketArguments& arguments,
                                   const std::vector<std::string>& streams);

// The name of the file with the JSON lines in an output directory.
const char* BucketLinesName(const BucketArguments& arguments);

Result<exporting::BucketSummary> ExportBucket(const BucketArguments& arguments,
                                              stores::Store& store,
                                              const exporting::ExportOptions& options,
                                              exporting::BucketOutput& output);

// WHERE is the output file or directory, or empty.
std::vector<std::string> BucketSentences(const BucketArguments& arguments,
                                         const exporting::BucketSummary& summary,
                                         const std::string& where);

}  // namespace atrest::tasks
