// Opens an SQL store: a dump, or the data source of a live database. A data source may contain a
// password, so only Source::name may be printed.
// Errors: a Status. Threads: one.
#pragma once

#include <optional>
#include <string>

#include "harness/tools/source/source.h"

namespace atrest::source {

// Returns nothing unless one of the paths is an SQL store, which must then be the only one.
Result<std::optional<Source>> OpenSql(const Request& request);

// Fails if OUT, the path of an output, is a data source. The error does not quote it.
Status CheckIsNoDataSource(const std::string& out);

}  // namespace atrest::source
