// A blocking connection to PostgreSQL or MySQL. The client library (libpq or libmariadb) is loaded
// by the first Connect that needs it, so a program that never connects does not need it installed.
//
// Statements are written once for both databases: "?" marks a parameter, and backquotes mark an
// identifier. Each distinct text is prepared on first use and then reused. Outside a transaction
// every statement commits by itself.
//
// Errors: kInvalid if the database refused a statement, with the Go driver's wording ("pq: ..." or
// "Error 1406 (22001): ..."); kIo if the connection failed or timed out, after which it is broken
// for good; kUnsupported if the client library is missing. No message contains the password.
// Threads: none is started. A connection belongs to one thread at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "reference/base/bytes.h"
#include "reference/base/status.h"
#include "reference/database/data_source.h"

namespace atrest::database {

// A parameter: NULL, a signed or unsigned integer, text, or binary data. Pass a boolean as 0 or 1.
// Text and binary data are views, which must stay valid until the call returns.
using Value = std::variant<std::nullptr_t, int64_t, uint64_t, std::string_view, ByteView>;
using Values = std::vector<Value>;

// One row of a result. Its views are valid until the next call on the connection. Integers are
// decimal text, booleans are "0" or "1", and text and binary values are their exact bytes. In
// PostgreSQL, cast a column of any other type to text.
struct Row {
  std::vector<std::optional<std::string_view>> cells = {};

  bool IsNull(size_t column) const { return !cells.at(column); }
  // These two are empty for NULL.
  std::string_view Text(size_t column) const { return cells.at(column).value_or(""); }
  ByteView Blob(size_t column) const { return AsBytes(Text(column)); }
  // These two are nullopt for NULL, and for anything that is not an integer in their range.
  std::optional<int64_t> Int(size_t column) const;
  std::optional<uint64_t> Uint(size_t column) const;
};

struct Statement {
  std::string sql;
  Values values = {};
};

class Connection {
 public:
  // Closing a connection rolls back its open transaction.
  virtual ~Connection() = default;

  virtual Driver driver() const = 0;

  // Checks a statement and keeps it for later. Calling this is optional.
  virtual Status Prepare(const std::string& sql) = 0;
  // Runs one statement and returns the number of rows that it matched.
  virtual Result<uint64_t> Execute(const std::string& sql, const Values& values = {}) = 0;
  // Runs statements as one transaction, which on PostgreSQL takes one round trip.
  // REQUIRES: no transaction is open.
  virtual Status ExecuteAtomically(const std::vector<Statement>& statements) = 0;
  // Runs unprepared statements in the database's own dialect, separated by semicolons, and discards
  // their results. This is for schemas and for commands such as CHECKPOINT.
  virtual Status ExecuteScript(const std::string& sql) = 0;

  // Starts a query whose rows are then read one at a time, in constant memory. NextRow returns null
  // after the last row. Any other call first reads and discards the remaining rows.
  virtual Status StartQuery(const std::string& sql, const Values& values = {}) = 0;
  virtual Result<const Row*> NextRow() = 0;
  // Passes each row to `visit`, which must not use the connection. Stops at its first failure.
  Status Query(const std::string& sql, const Values& values,
               const std::function<Status(const Row&)>& visit);

  Status Begin() { return ExecuteScript("BEGIN"); }
  // Begins a read-only transaction in which all queries see the same snapshot.
  Status BeginSnapshot();
  Status Commit() { return ExecuteScript("COMMIT"); }
  Status Rollback() { return ExecuteScript("ROLLBACK"); }

  // Returns false if the connection has failed, or if the database has closed it since the last
  // call. This does not block and sends nothing.
  virtual bool IsAlive() = 0;
};

// These apply where the data source has no timeout of its own. Each limits how long the database
// may stay silent, so a large result may take longer in total. MySQL rounds up to whole seconds.
struct Timeouts {
  int64_t connect_ms = 10'000;
  int64_t io_ms = 60'000;
};

Result<std::unique_ptr<Connection>> Connect(const DataSource& source,
                                            const Timeouts& timeouts = {});

}  // namespace atrest::database
