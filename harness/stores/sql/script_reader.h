// Reads the tables out of the SQL scripts that pg_dump, mysqldump and mariadb-dump write (sql.md
// 10). It understands CREATE TABLE, INSERT and COPY, and skips other statements. Nothing is run.
// Errors: kCorrupt for a script that is cut short or malformed. Threads: none shared.
#pragma once

#include <optional>
#include <string_view>

#include "harness/stores/sql/dump_contents.h"
#include "harness/stores/sql/dump_input.h"

namespace atrest::stores::sql {

// Returns the dialect of the script that begins with HEAD, or nothing if it is not a dump.
std::optional<Dialect> DialectOfScript(std::string_view head);

// Reads a whole script, or the statements of one entry of a pg_dump archive.
Result<DumpEnd> ReadScript(DumpInput& input, DumpContents& contents);

}  // namespace atrest::stores::sql
