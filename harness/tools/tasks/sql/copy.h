// `atrest rescue` and `atrest reseal` for an SQL store. Both write a new dump or a file store, and
// verify it before it gets its name. Neither writes to a database.
// Errors: an Ending. Threads: one.
#pragma once

#include "harness/tools/source/source.h"
#include "harness/tools/tasks/new_store.h"

namespace atrest::tasks {

Ending RescueSql(const source::Source& input, const source::Request& given, const NewStore& output,
                 const Console& console);
// Of the server's options, only the limits matter.
Ending ResealSql(const source::Source& input, const source::Request& given, const NewStore& output,
                 bool as_stored, const Console& console);

}  // namespace atrest::tasks
