#include "harness/conformance/tasks/bench/sql/tables.h"

#include <string>

#include "reference/base/assign.h"

namespace atrest::bench {

Status EmptyTables(const driver::DatabaseInstance& instance, uint32_t payload_bytes) {
  // A BLOB holds 65,535 bytes, which include the other fields of a message (sql.md 8).
  constexpr uint32_t kBlobPayloadMax = 65'000;
  ATREST_ASSIGN(const auto connection, instance.Connect());
  for (const char* table :
       {"ServerInfo", "Clients", "Channels", "Messages", "Subscriptions", "SubsPending"}) {
    ATREST_TRY(connection->ExecuteScript(std::string("TRUNCATE TABLE ") + table));
  }
  if (instance.driver() == database::Driver::kPostgres) {
    return connection->ExecuteScript("CHECKPOINT");
  }
  return connection->ExecuteScript(std::string("ALTER TABLE Messages MODIFY data ") +
                                   (payload_bytes > kBlobPayloadMax ? "LONGBLOB" : "BLOB"));
}

Result<uint64_t> BytesOfTables(const driver::DatabaseInstance& instance) {
  const bool is_postgres = instance.driver() == database::Driver::kPostgres;
  ATREST_ASSIGN(const auto connection, instance.Connect());
  if (!is_postgres) ATREST_TRY(connection->ExecuteScript("ANALYZE TABLE Messages"));
  uint64_t bytes = 0;
  ATREST_TRY(connection->Query(
      is_postgres ? "SELECT pg_total_relation_size('Messages')"
                  : "SELECT data_length + index_length FROM information_schema.tables "
                    "WHERE table_schema = DATABASE() AND table_name = 'Messages'",
      {}, [&](const database::Row& row) {
        bytes = row.Uint(0).value_or(0);
        return Status();
      }));
  return bytes;
}

}  // namespace atrest::bench
