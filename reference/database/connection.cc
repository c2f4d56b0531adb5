#include "reference/database/connection.h"

#include <charconv>

#include "reference/database/client_library.h"

namespace atrest::database {
namespace {

template <typename Integer>
std::optional<Integer> ParseCell(std::string_view text) {
  Integer number = 0;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  if (error != std::errc() || stop != end) return std::nullopt;
  return number;
}

}  // namespace

std::optional<int64_t> Row::Int(size_t column) const { return ParseCell<int64_t>(Text(column)); }
std::optional<uint64_t> Row::Uint(size_t column) const { return ParseCell<uint64_t>(Text(column)); }

Status Connection::Query(const std::string& sql, const Values& values,
                         const std::function<Status(const Row&)>& visit) {
  ATREST_TRY(StartQuery(sql, values));
  while (true) {
    const Result<const Row*> row = NextRow();
    if (!row.ok() || row.value() == nullptr) return row.status();
    ATREST_TRY(visit(*row.value()));
  }
}

Status Connection::BeginSnapshot() {
  return ExecuteScript(driver() == Driver::kPostgres
                           ? "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY"
                           : "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ;"
                             "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
}

Result<std::unique_ptr<Connection>> Connect(const DataSource& source, const Timeouts& timeouts) {
  Timeouts limits = timeouts;
  if (source.connect_timeout_ms > 0) limits.connect_ms = source.connect_timeout_ms;
  if (source.io_timeout_ms > 0) limits.io_ms = source.io_timeout_ms;
  return source.driver == Driver::kPostgres ? ConnectToPostgres(source, limits)
                                            : ConnectToMysql(source, limits);
}

}  // namespace atrest::database
