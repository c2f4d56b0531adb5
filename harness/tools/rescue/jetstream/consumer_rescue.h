// Writes the consumers of a stream to the new store, with their positions. The copies must have
// been merged.
// Errors: a Status of the disk. What cannot be recovered is in the outcome.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/tools/copies/jetstream/stream_output.h"
#include "harness/tools/rescue/report.h"

namespace atrest::rescue {

// Returns the configuration that the output gets in place of a stored one.
using Adapt = std::function<std::string(const std::string& json)>;

// Adds what became of each consumer to OUTCOME. Returns the highest sequence of the stream that a
// consumer has passed.
// With KEEPS_CLUSTER, the output also has the metadata of the node.
Result<uint64_t> RescueConsumers(const std::vector<const StreamCopy*>& copies,
                                 const Adapt& adapt, bool keeps_cluster, StreamOutput& output,
                                 Rescued& outcome);

}  // namespace atrest::rescue
