// The SQL store's one connection, which is opened again when the database has closed it, and the
// state that all parts of the store share.
// Errors: the real server's `sql: error executing "<statement>": <cause>`, unless noted.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "reference/base/logger.h"
#include "reference/database/connection.h"
#include "reference/env/env.h"

namespace atrest::sql {

using database::Row;
using database::Values;

inline constexpr int64_t kOneSecondNs = 1'000'000'000;
inline constexpr int64_t kNever = INT64_MAX;

struct SqlOptions {
  database::DataSource source = {};
  bool caches = true;
  int64_t bulk_insert_limit = 0;
};

// The first row of a query whose columns are all integers.
struct Numbers {
  std::vector<int64_t> columns = {};

  bool found() const { return !columns.empty(); }
  // Both give 0 for NULL, and if there was no row.
  int64_t Int(size_t column) const { return found() ? columns.at(column) : 0; }
  uint64_t Uint(size_t column) const { return static_cast<uint64_t>(Int(column)); }
};

class Session {
 public:
  explicit Session(database::DataSource source) : source_(std::move(source)) {}

  // Returns a live connection, which is valid until the next call. An error is just the cause.
  Result<database::Connection*> Connected();
  // Runs the statements as one transaction. An error is just the cause.
  Status Commit(const std::vector<database::Statement>& statements);

  Status Execute(const std::string& sql, const Values& values);
  // Like Execute, but returns the number of matched rows.
  Result<uint64_t> Update(const std::string& sql, const Values& values);
  Status Query(const std::string& sql, const Values& values,
               const std::function<void(const Row&)>& visit);
  Result<Numbers> QueryNumbers(const std::string& sql, const Values& values);

  // Quotes a statement as the real server does for this driver.
  std::string Quoted(const std::string& sql) const;
  // Adds the statement to the cause of its failure. An ok status stays ok.
  Status Explained(const std::string& sql, const Status& cause) const;

 private:
  const database::DataSource source_;
  std::unique_ptr<database::Connection> connection_;
};

struct SharedState {
  const SqlOptions options;
  Session session;
  env::Clock& clock;
  Logger& log;
  // Subscriptions are numbered across all channels.
  uint64_t last_subscription_id = 0;
  // When the cached deliveries and acknowledgements of all channels are written.
  int64_t flush_at_ns = kNever;
  // No timer of the store is due before this.
  int64_t wake_at_ns = kNever;

  void WakeAt(int64_t at_ns) { wake_at_ns = std::min(wake_at_ns, at_ns); }
};

}  // namespace atrest::sql
