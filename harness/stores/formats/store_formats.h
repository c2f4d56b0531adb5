// The table of store formats: detects the format of a store and opens it.
// Threads: none shared.
#pragma once

#include <memory>
#include <string>

#include "harness/stores/format.h"

namespace atrest::stores {

// Returns the first format that recognises ADDRESS, or null.
const Format* DetectFormat(env::FileSystem& files, const std::string& address);

// Opens a store for reading. Nothing is written or locked, so its server may be running.
// Errors: kUnsupported if no format recognises the location; otherwise those of the format.
Result<std::unique_ptr<Store>> OpenStore(const Location& location, const OpenOptions& options);

}  // namespace atrest::stores
