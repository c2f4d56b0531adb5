// For tests: what a file system in memory refuses.
// Threads: none shared.
#pragma once

#include <string>
#include <utility>

#include "reference/env/mem_file_system.h"

namespace atrest::env {

// Every change of KIND to a path that ends with SUFFIX fails with TEXT; of writes BYTES are done.
inline FaultHook Refuse(Mutation::Kind kind, std::string suffix, const std::string& text = "full",
                        size_t bytes = 0) {
  return [kind, suffix = std::move(suffix), text, bytes](const Mutation& change) {
    const bool refused = change.kind == kind && change.path.ends_with(suffix);
    return refused ? Fault::Fail(Status(Code::kIo, text), bytes) : Fault();
  };
}

}  // namespace atrest::env
