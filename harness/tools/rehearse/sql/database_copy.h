// A copy of an SQL store in a private database instance, on which a server may do anything.
// No text of a dump reaches the database as SQL, and no client program is run: atrest creates the
// tables itself, and binds the values of the rows that it has parsed. So a dump cannot run a
// program or reach a file.
// Errors: kInvalid if the database is not installed or refuses a row; kIo otherwise.
// Ownership: the rows are borrowed, and the instance ends with this object. Threads: one.
#pragma once

#include <memory>
#include <string>

#include "harness/stores/sql/rows.h"
#include "harness/tools/rehearse/plan.h"

namespace atrest::driver {
class DatabaseInstance;
}  // namespace atrest::driver

namespace atrest::rehearse {

class DatabaseCopy {
 public:
  DatabaseCopy(stores::sql::Rows& rows, Progress progress);
  ~DatabaseCopy();

  // Makes a new copy in place of the last one, and returns its data source.
  Result<Folders> Make();

 private:
  stores::sql::Rows& rows_;
  const Progress progress_;
  std::unique_ptr<driver::DatabaseInstance> instance_;
};

// Removes the variables from this process's environment that could direct a client library or the
// planned server to another database than the copy. REQUIRES: no other thread runs.
void ForgetDatabaseEnvironment();

// Opens the copy that has the data source SOURCE.
Result<std::unique_ptr<stores::Store>> OpenDatabaseCopy(const std::string& source,
                                                        const stores::OpenOptions& options);

Result<std::unique_ptr<stores::sql::Rows>> RowsOfCopy(const std::string& source);

}  // namespace atrest::rehearse
