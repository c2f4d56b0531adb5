// Audits an SQL store of NATS Streaming, in a dump or in a live database.
// Values count with their decoded size, and the classes add up to the decompressed size of a dump.
// Other tables, columns, routines, comments and trailing bytes are unknown.
// Errors: a Status if the rows cannot be read. Threads: one caller.
#pragma once

#include <string>

#include "harness/stores/sql/rows.h"
#include "harness/tools/audit/input.h"

namespace atrest::audit::sql {

// NAME is the path of the dump, or the data source without its password.
Status AuditRows(const std::string& name, stores::sql::Rows& rows, const Settings& settings);

}  // namespace atrest::audit::sql
