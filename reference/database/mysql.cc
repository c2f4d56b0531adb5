// Connection over libmariadb, which speaks to MySQL as well as to MariaDB.
#include <errmsg.h>
#include <mysql.h>
#include <poll.h>

#include <algorithm>
#include <climits>
#include <map>
#include <set>
#include <utility>

#include "reference/database/client_library.h"

namespace atrest::database {
namespace {

// clang-format off
#define ATREST_LIBMARIADB_FUNCTIONS(F)                                                          \
  F(mysql_close) F(mysql_errno) F(mysql_error) F(mysql_free_result) F(mysql_get_socket)         \
  F(mysql_get_ssl_cipher) F(mysql_init) F(mysql_next_result) F(mysql_options)                   \
  F(mysql_real_connect) F(mysql_real_query) F(mysql_server_init) F(mysql_sqlstate)              \
  F(mysql_stmt_affected_rows) F(mysql_stmt_bind_param) F(mysql_stmt_bind_result)                \
  F(mysql_stmt_close) F(mysql_stmt_errno) F(mysql_stmt_error) F(mysql_stmt_execute)             \
  F(mysql_stmt_fetch) F(mysql_stmt_fetch_column) F(mysql_stmt_field_count) F(mysql_stmt_init)   \
  F(mysql_stmt_param_count) F(mysql_stmt_prepare) F(mysql_stmt_sqlstate) F(mysql_store_result)
// clang-format on

struct Libmariadb {
  Libmariadb() {
#define ATREST_FIND(name) library.Find(#name, name);
    ATREST_LIBMARIADB_FUNCTIONS(ATREST_FIND)
#undef ATREST_FIND
    // Doing this here, once, makes it safe for several threads to connect.
    if (library.status().ok()) mysql_server_init(0, nullptr, nullptr);
  }

  ClientLibrary library{"libmariadb.so.3", "libmariadb3"};
#define ATREST_DECLARE(name) decltype(&::name) name = nullptr;  // NOLINT
  ATREST_LIBMARIADB_FUNCTIONS(ATREST_DECLARE)
#undef ATREST_DECLARE
};

const Libmariadb& Mariadb() {
  static const Libmariadb kLibmariadb;
  return kLibmariadb;
}

std::string ParameterOf(const DataSource& source, const std::string& name) {
  const auto found = source.parameters.find(name);
  return found == source.parameters.end() ? "" : found->second;
}

// Every parameter that is not an option of the Go driver is a session variable.
std::string SessionSettings(const DataSource& source) {
  const std::set<std::string> options = {"allowAllFiles",
                                         "allowCleartextPasswords",
                                         "allowFallbackToPlaintext",
                                         "allowNativePasswords",
                                         "allowOldPasswords",
                                         "charset",
                                         "checkConnLiveness",
                                         "clientFoundRows",
                                         "collation",
                                         "columnsWithAlias",
                                         "interpolateParams",
                                         "loc",
                                         "maxAllowedPacket",
                                         "multiStatements",
                                         "parseTime",
                                         "rejectReadOnly",
                                         "serverPubKey",
                                         "tls"};
  std::string sql;
  for (const auto& [name, value] : source.parameters) {
    if (!options.contains(name)) sql += (sql.empty() ? "SET " : ", ") + name + "=" + value;
  }
  return sql;
}

MYSQL_BIND BindingOf(const Value& value) {
  MYSQL_BIND binding{};
  binding.buffer_type = MYSQL_TYPE_LONGLONG;
  // The library only reads the buffers of parameters.
  if (const auto* number = std::get_if<int64_t>(&value)) {
    binding.buffer = const_cast<int64_t*>(number);
  } else if (const auto* count = std::get_if<uint64_t>(&value)) {
    binding.buffer = const_cast<uint64_t*>(count);
    binding.is_unsigned = 1;
  } else if (std::holds_alternative<std::nullptr_t>(value)) {
    binding.buffer_type = MYSQL_TYPE_NULL;
  } else {
    const auto* text = std::get_if<std::string_view>(&value);
    const std::string_view bytes = text ? *text : AsText(std::get<ByteView>(value));
    binding.buffer_type = text ? MYSQL_TYPE_STRING : MYSQL_TYPE_LONG_BLOB;
    binding.buffer = const_cast<char*>(bytes.empty() ? "" : bytes.data());
    binding.buffer_length = bytes.size();
  }
  return binding;
}

class MysqlConnection : public Connection {
 public:
  ~MysqlConnection() override { Disconnect(); }

  Status Open(const DataSource& source, const Timeouts& timeouts) {
    handle_ = my_.mysql_init(nullptr);
    ATREST_CHECK(handle_ != nullptr);
    const bool is_socket = source.host.starts_with('/');
    SetNumber(MYSQL_OPT_PROTOCOL, is_socket ? MYSQL_PROTOCOL_SOCKET : MYSQL_PROTOCOL_TCP);
    SetNumber(MYSQL_OPT_CONNECT_TIMEOUT, Seconds(timeouts.connect_ms));
    SetNumber(MYSQL_OPT_READ_TIMEOUT, Seconds(timeouts.io_ms));
    SetNumber(MYSQL_OPT_WRITE_TIMEOUT, Seconds(timeouts.io_ms));
    SetNumber(MYSQL_OPT_LOCAL_INFILE, 0);
    const std::string charsets = ParameterOf(source, "charset");
    const std::string charset =
        charsets.empty() ? "utf8mb4" : charsets.substr(0, charsets.find(','));
    my_.mysql_options(handle_, MYSQL_SET_CHARSET_NAME, charset.c_str());

    const std::string tls = ParameterOf(source, "tls");
    const auto verifies =
        static_cast<my_bool>(tls == "true" || tls == "1" || tls == "TRUE" || tls == "True");
    const bool needs_tls = verifies != 0 || tls == "skip-verify";
    const auto uses_tls = static_cast<my_bool>(needs_tls || tls == "preferred");
    if (uses_tls == 0 && !std::set<std::string>{"", "0", "false", "FALSE", "False"}.contains(tls)) {
      return Status(Code::kInvalid, "invalid value / unknown config name: " + tls);
    }
    my_.mysql_options(handle_, MYSQL_OPT_SSL_ENFORCE, &uses_tls);
    my_.mysql_options(handle_, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verifies);

    const auto given = [](const std::string& text) {
      return text.empty() ? nullptr : text.c_str();
    };
    const auto port = static_cast<unsigned>(Row{{source.port}}.Uint(0).value_or(0));
    if (my_.mysql_real_connect(handle_, is_socket ? nullptr : given(source.host),
                               source.user.c_str(), given(source.password), given(source.database),
                               port, is_socket ? source.host.c_str() : nullptr,
                               CLIENT_FOUND_ROWS | CLIENT_MULTI_STATEMENTS) == nullptr) {
      return Break(ConnectError(source));
    }
    if (needs_tls && my_.mysql_get_ssl_cipher(handle_) == nullptr) {
      return Break("TLS requested but server does not support TLS");
    }
    const std::string settings = SessionSettings(source);
    return settings.empty() ? Status() : ExecuteScript(settings);
  }

  Driver driver() const override { return Driver::kMysql; }

  Status Prepare(const std::string& sql) override {
    ATREST_TRY(BeginCall());
    if (statements_.contains(sql)) return Status();
    MYSQL_STMT* statement = my_.mysql_stmt_init(handle_);
    ATREST_CHECK(statement != nullptr);
    if (my_.mysql_stmt_prepare(statement, sql.data(), sql.size()) != 0) {
      Status failure = FailureOf(statement);
      my_.mysql_stmt_close(statement);
      return failure;
    }
    statements_[sql] = statement;
    return Status();
  }

  Result<uint64_t> Execute(const std::string& sql, const Values& values) override {
    ATREST_TRY(StartQuery(sql, values));
    if (streaming_ == nullptr) return uint64_t{my_.mysql_stmt_affected_rows(statements_.at(sql))};
    for (uint64_t rows = 0;; ++rows) {
      const Result<const Row*> row = NextRow();
      if (!row.ok()) return row.status();
      if (row.value() == nullptr) return rows;
    }
  }

  Status ExecuteAtomically(const std::vector<Statement>& statements) override {
    ATREST_TRY(Begin());
    for (const Statement& statement : statements) {
      Status status = Execute(statement.sql, statement.values).status();
      if (status.ok()) continue;
      (void)Rollback();  // If this fails, the connection is gone, and the transaction with it.
      return status;
    }
    return Commit();
  }

  Status ExecuteScript(const std::string& sql) override {
    ATREST_TRY(BeginCall());
    // 0 means that there is a result, a negative number that there are no more.
    int state = my_.mysql_real_query(handle_, sql.data(), sql.size()) == 0 ? 0 : 1;
    while (state == 0) {
      my_.mysql_free_result(my_.mysql_store_result(handle_));
      state = my_.mysql_errno(handle_) != 0 ? 1 : my_.mysql_next_result(handle_);
    }
    if (state < 0) return Status();
    return Failure(my_.mysql_errno(handle_), my_.mysql_sqlstate(handle_), my_.mysql_error(handle_));
  }

  Status StartQuery(const std::string& sql, const Values& values) override {
    ATREST_TRY(Prepare(sql));
    MYSQL_STMT* statement = statements_.at(sql);
    if (my_.mysql_stmt_param_count(statement) != values.size()) {
      return Status(Code::kInvalid, "sql: wrong number of arguments");
    }
    std::vector<MYSQL_BIND> bindings;
    bindings.reserve(values.size());
    for (const Value& value : values) bindings.push_back(BindingOf(value));
    if ((!values.empty() && my_.mysql_stmt_bind_param(statement, bindings.data()) != 0) ||
        my_.mysql_stmt_execute(statement) != 0) {
      return FailureOf(statement);
    }
    const size_t count = my_.mysql_stmt_field_count(statement);
    if (count == 0) return Status();
    streaming_ = statement;
    row_.cells.resize(count);
    if (columns_.size() < count) columns_.resize(count);
    BindColumns();
    return Status();
  }

  Result<const Row*> NextRow() override {
    if (handle_ == nullptr) return failure_;
    if (streaming_ == nullptr) return nullptr;
    const int state = my_.mysql_stmt_fetch(streaming_);
    if (state != 0 && state != MYSQL_DATA_TRUNCATED) {
      MYSQL_STMT* finished = std::exchange(streaming_, nullptr);
      if (state == MYSQL_NO_DATA) return nullptr;
      return FailureOf(finished);
    }
    bool has_grown = false;
    for (size_t i = 0; i < row_.cells.size(); ++i) {
      Column& column = columns_[i];
      row_.cells[i].reset();
      if (column.is_null != 0) continue;
      if (column.size > column.buffer.size()) {
        has_grown = true;
        column.buffer.resize(column.size + column.size / 8);
        MYSQL_BIND binding = column.Binding();
        if (my_.mysql_stmt_fetch_column(streaming_, &binding, static_cast<unsigned>(i), 0) != 0) {
          return Break(my_.mysql_stmt_error(streaming_));
        }
      }
      row_.cells[i] = std::string_view(column.buffer.data(), column.size);
    }
    if (has_grown) BindColumns();
    return &row_;
  }

  // The server says nothing between commands, except when it closes the connection.
  bool IsAlive() override {
    if (handle_ == nullptr) return false;
    if (streaming_ != nullptr || !WaitFor(my_.mysql_get_socket(handle_), POLLIN, 0)) return true;
    return Break("invalid connection: the server closed it").ok();
  }

 private:
  // The library converts a value of any type to text in this buffer.
  struct Column {
    std::string buffer = std::string(80, '\0');
    unsigned long size = 0;
    my_bool is_null = 0;

    MYSQL_BIND Binding() {
      MYSQL_BIND binding{};
      binding.buffer_type = MYSQL_TYPE_STRING;
      binding.buffer = buffer.data();
      binding.buffer_length = buffer.size();
      binding.length = &size;
      binding.is_null = &is_null;
      return binding;
    }
  };

  // The library counts milliseconds in an int.
  static unsigned Seconds(int64_t milliseconds) {
    return static_cast<unsigned>(
        std::clamp<int64_t>((milliseconds + 999) / 1000, 1, INT_MAX / 1000));
  }

  void SetNumber(mysql_option option, unsigned value) {
    my_.mysql_options(handle_, option, &value);
  }

  void BindColumns() {
    std::vector<MYSQL_BIND> bindings(row_.cells.size());
    for (size_t i = 0; i < bindings.size(); ++i) bindings[i] = columns_[i].Binding();
    my_.mysql_stmt_bind_result(streaming_, bindings.data());
  }

  // The connection goes first, so that closing a statement does not read its remaining rows.
  void Disconnect() {
    if (handle_ != nullptr) my_.mysql_close(std::exchange(handle_, nullptr));
    for (const auto& [sql, statement] : statements_) my_.mysql_stmt_close(statement);
    statements_.clear();
    streaming_ = nullptr;
  }

  Status Break(const std::string& message) {
    Disconnect();
    return failure_ = Status(Code::kIo, message);
  }

  static bool IsClientError(unsigned number) {
    return (number >= CR_MIN_ERROR && number <= CR_MAX_ERROR) ||
           (number >= CER_MIN_ERROR && number <= CER_MAX_ERROR);
  }

  static std::string ServerError(unsigned number, const char* state, const char* text) {
    return "Error " + std::to_string(number) + " (" + state + "): " + text;
  }

  std::string ConnectError(const DataSource& source) const {
    const unsigned number = my_.mysql_errno(handle_);
    const std::string text = my_.mysql_error(handle_);
    if (!IsClientError(number))
      return ServerError(number, my_.mysql_sqlstate(handle_), text.c_str());
    // The text ends with errno; a non-blocking connect reports EINPROGRESS for a refusal.
    if (number == CR_CONNECTION_ERROR && (text.ends_with("(111)") || text.ends_with("(115)"))) {
      return DialError(source, source.host, "connection refused");
    }
    if (number == CR_CONNECTION_ERROR && text.ends_with("(2)")) {
      return DialError(source, source.host, "no such file or directory");
    }
    return "cannot connect to " + Redacted(source) + ": " + text;
  }

  Status Failure(unsigned number, const char* state, const char* text) {
    if (IsClientError(number)) return Break(std::string("invalid connection: ") + text);
    const std::string message = ServerError(number, state, text);
    // SQLSTATE class 08 is a connection exception, and 70100 a session that was killed.
    if (std::string_view(state).starts_with("08") || std::string_view(state) == "70100") {
      return Break(message);
    }
    return Status(Code::kInvalid, message);
  }

  Status FailureOf(MYSQL_STMT* statement) {
    return Failure(my_.mysql_stmt_errno(statement), my_.mysql_stmt_sqlstate(statement),
                   my_.mysql_stmt_error(statement));
  }

  // Discards what is left of an earlier query.
  Status BeginCall() {
    while (streaming_ != nullptr) (void)NextRow();
    return handle_ == nullptr ? failure_ : Status();
  }

  const Libmariadb& my_ = Mariadb();
  MYSQL* handle_ = nullptr;  // Null once the connection has failed with `failure_`.
  Status failure_;
  std::map<std::string, MYSQL_STMT*> statements_;  // By their text.
  MYSQL_STMT* streaming_ = nullptr;
  std::vector<Column> columns_;
  Row row_;
};

}  // namespace

Result<std::unique_ptr<Connection>> ConnectToMysql(const DataSource& source,
                                                   const Timeouts& timeouts) {
  ATREST_TRY(Mariadb().library.status());
  auto connection = std::make_unique<MysqlConnection>();
  ATREST_TRY(connection->Open(source, timeouts));
  return std::unique_ptr<Connection>(std::move(connection));
}

}  // namespace atrest::database
