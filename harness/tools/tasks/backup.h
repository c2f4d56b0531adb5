// `atrest backup`: writes a JetStream backup from stores, without a server.
// Errors: an Ending. Threads: one caller.
#pragma once

#include "harness/tools/tasks/new_store.h"
#include "harness/tools/tasks/recovered_source.h"

namespace atrest::tasks {

Ending BackUp(const StreamChoice& choice, const NewStore& output, const Console& console);

}  // namespace atrest::tasks
