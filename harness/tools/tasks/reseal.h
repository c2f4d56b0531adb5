// `atrest reseal`: writes a copy of a store with another key or cipher, or in plaintext.
// Errors: an Ending. Threads: one caller.
#pragma once

#include "harness/tools/source/request.h"
#include "harness/tools/tasks/new_store.h"

namespace atrest::tasks {

struct ResealTask {
  source::Request source = {};
  NewStore output = {};    // Without a key, the copy is in plaintext.
  bool as_stored = false;  // A payload that no key decrypts is taken for plaintext.
};

Ending Reseal(const ResealTask& task, const Console& console);

}  // namespace atrest::tasks
