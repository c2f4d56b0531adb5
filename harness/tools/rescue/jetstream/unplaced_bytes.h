// Finds the bytes of a stream that do not reach the new store: damaged records, blocks that no key
// decrypts, damaged configurations and positions, and files that atrest does not know.
// Errors: a Status of the lost-and-found folder. What cannot be read even once is skipped.
// Threads: one.
#pragma once

#include <string>

#include "harness/tools/copies/jetstream/stream_copy.h"
#include "harness/tools/rescue/lost_and_found.h"

namespace atrest::rescue {

// STREAM is the name of COPY in the report.
Status SaveUnplacedBytes(const StreamCopy& copy, const std::string& stream, LostAndFound& lost);
// Saves the unknown files in the folders of the streams of STORE, which the user calls NAME.
Status SaveUnknownFiles(const stores::StoreToRead& store, const std::string& name,
                        LostAndFound& lost);

}  // namespace atrest::rescue
