// Says how much a dump or a database holds besides the rows of the store that was read from it.
// Errors: those of the connection. Threads: as rows.h.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/stores/sql/rows.h"

namespace atrest::stores::sql {

struct Coverage {
  uint64_t dump_bytes = 0;  // After decompression.
  // The bytes of a dump that are neither the store's rows nor boilerplate (boilerplate.h).
  uint64_t foreign_bytes = 0;
  // The other tables and columns in the schema of a live database: "orders", "Messages.note".
  std::vector<std::string> foreign_objects = {};
};

// OpenDump, ReadDump and OpenDatabase all return such rows.
class RowsWithCoverage : public Rows {
 public:
  virtual Result<Coverage> ReadCoverage() = 0;
};

}  // namespace atrest::stores::sql
