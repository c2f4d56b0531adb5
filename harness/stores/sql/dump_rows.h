// Opens a dump of a NATS Streaming database: a script of pg_dump, pg_dumpall, mysqldump or
// mariadb-dump, or an archive of pg_dump. A file may be compressed with gzip or zstd, and a script
// may have a byte order mark and CRLF line ends. The whole dump is read when it is opened.
// Errors: a Status that begins with the path if the dump is cut short, malformed, of an unknown
// version, or expands beyond the limit of archive/expansion.h. Threads: as rows.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "harness/stores/sql/dump_input.h"
#include "harness/stores/sql/rows.h"
#include "reference/env/env.h"

namespace atrest::stores::sql {

struct DumpOptions {
  // The database or schema to read, if the dump holds several stores.
  std::string schema = {};
  // Messages that exceed the buffer are sorted in a file here. The default is TMPDIR.
  std::string temporary_directory = {};
  size_t buffer_bytes = size_t{24} << 20;
  // Is told how many bytes of the file are read.
  std::function<void(uint64_t done, uint64_t all)> on_progress = [](uint64_t, uint64_t) {};
};

// Decides by the first bytes, so it also accepts a damaged dump.
bool IsDump(env::FileSystem& files, const std::string& path);

// FILES must outlive the result.
Result<std::unique_ptr<Rows>> OpenDump(env::FileSystem& files, const std::string& path,
                                       const DumpOptions& options = {});
// The same for the bytes of a single file, such as a pipe.
Result<std::unique_ptr<Rows>> ReadDump(env::FileSystem& files, DumpInput::Pull bytes,
                                       const DumpOptions& options = {});

}  // namespace atrest::stores::sql
