#include "reference/sql/session.h"

#include "reference/base/assign.h"
#include "reference/base/go_quote.h"

namespace atrest::sql {

Result<database::Connection*> Session::Connected() {
  if (connection_ == nullptr || !connection_->IsAlive()) {
    connection_.reset();
    ATREST_ASSIGN(connection_, database::Connect(source_));
  }
  return connection_.get();
}

Status Session::Commit(const std::vector<database::Statement>& statements) {
  if (statements.empty()) return Status();
  ATREST_ASSIGN(database::Connection* const connection, Connected());
  return connection->ExecuteAtomically(statements);
}

Status Session::Execute(const std::string& sql, const Values& values) {
  return Update(sql, values).status();
}

Result<uint64_t> Session::Update(const std::string& sql, const Values& values) {
  const auto connection = Connected();
  if (!connection.ok()) return Explained(sql, connection.status());
  Result<uint64_t> matched = connection.value()->Execute(sql, values);
  if (!matched.ok()) return Explained(sql, matched.status());
  return matched;
}

Status Session::Query(const std::string& sql, const Values& values,
                      const std::function<void(const Row&)>& visit) {
  const auto connection = Connected();
  if (!connection.ok()) return Explained(sql, connection.status());
  return Explained(sql, connection.value()->Query(sql, values, [&](const Row& row) {
    visit(row);
    return Status();
  }));
}

Result<Numbers> Session::QueryNumbers(const std::string& sql, const Values& values) {
  Numbers numbers;
  ATREST_TRY(Query(sql, values, [&](const Row& row) {
    for (size_t i = numbers.columns.size(); i < row.cells.size(); ++i) {
      numbers.columns.push_back(row.Int(i).value_or(static_cast<int64_t>(row.Uint(i).value_or(0))));
    }
  }));
  return numbers;
}

std::string Session::Quoted(const std::string& sql) const {
  if (source_.driver != database::Driver::kPostgres) return GoQuote(sql);
  std::string text;
  int parameters = 0;
  for (const char c : sql) {
    if (c == '?') {
      text += "$" + std::to_string(++parameters);
    } else if (c != '`') {
      text += c;
    }
  }
  return GoQuote(text);
}

Status Session::Explained(const std::string& sql, const Status& cause) const {
  return cause.ok() ? cause : cause.WithPrefix("sql: error executing " + Quoted(sql) + ": ");
}

}  // namespace atrest::sql
