// Reads the tables out of the SQL scripts that pg_dump, mysqldump and mariadb-dump write (sql.md
// 10). It reads CREATE TABLE, INSERT and COPY, and skips the other statements that those programs
// write. Any other statement is noted, because it may hold or change rows. Nothing is run.
// Errors: kCorrupt for a script that is cut short or malformed. Threads: none shared.
#pragma once

#include <optional>
#include <string_view>

#include "harness/stores/sql/dump_contents.h"
#include "harness/stores/sql/dump_input.h"

namespace atrest::stores::sql {

// Returns the dialect of the script that begins with HEAD, or nothing if it is not a dump.
std::optional<Dialect> DialectOfScript(std::string_view head);

// Reads a whole script, or the statements of one entry of a pg_dump archive. If the entry is the
// data of a table, DATA_OF names that table.
Result<DumpEnd> ReadScript(DumpInput& input, DumpContents& contents, const TableName& data_of = {});

}  // namespace atrest::stores::sql
