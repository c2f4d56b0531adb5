// Connection over libpq. The socket is non-blocking, so that every wait has a time limit.
#include <libpq-fe.h>
#include <poll.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "reference/database/client_library.h"

namespace atrest::database {
namespace {

// clang-format off
#define ATREST_LIBPQ_FUNCTIONS(F)                                                                  \
  F(PQclear) F(PQcmdTuples) F(PQconnectPoll) F(PQconnectStartParams) F(PQconsumeInput)             \
  F(PQenterPipelineMode) F(PQerrorMessage) F(PQexitPipelineMode) F(PQfinish) F(PQflush) F(PQftype) \
  F(PQgetResult) F(PQgetisnull) F(PQgetlength) F(PQgetvalue) F(PQisBusy) F(PQnfields)              \
  F(PQpipelineSync) F(PQresultErrorField) F(PQresultStatus) F(PQsendPrepare) F(PQsendQuery)        \
  F(PQsendQueryPrepared) F(PQsetNoticeProcessor) F(PQsetSingleRowMode) F(PQsetnonblocking)         \
  F(PQsocket) F(PQstatus)
// clang-format on

struct Libpq {
  Libpq() {
#define ATREST_FIND(name) library.Find(#name, name);
    ATREST_LIBPQ_FUNCTIONS(ATREST_FIND)
#undef ATREST_FIND
  }

  ClientLibrary library{"libpq.so.5", "libpq5"};
#define ATREST_DECLARE(name) decltype(&::name) name = nullptr;  // NOLINT
  ATREST_LIBPQ_FUNCTIONS(ATREST_DECLARE)
#undef ATREST_DECLARE
};

const Libpq& Pq() {
  static const Libpq kLibpq;
  return kLibpq;
}

struct ClearResult {
  void operator()(PGresult* result) const { Pq().PQclear(result); }
};
using PgResult = std::unique_ptr<PGresult, ClearResult>;

// Numbers the parameters, and puts identifiers in double quotes.
std::string InPostgresDialect(const std::string& sql) {
  std::string converted;
  int parameters = 0;
  char quote = 0;
  for (const char c : sql) {
    if (quote == 0 && c == '?') {
      converted += "$" + std::to_string(++parameters);
      continue;
    }
    converted += c == '`' && (quote == 0 || quote == '`') ? '"' : c;
    if (c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '\'' || c == '"' || c == '`')) {
      quote = c;
    }
  }
  return converted;
}

int64_t BigEndianInteger(std::string_view bytes) {
  uint64_t value = !bytes.empty() && (bytes[0] & 0x80) != 0 ? ~uint64_t{0} : 0;
  for (const char byte : bytes) value = value << 8 | static_cast<uint8_t>(byte);
  return static_cast<int64_t>(value);
}

// The integer part of a binary NUMERIC, which consists of 16-bit words: the number of digits, the
// weight of the first, the sign, the scale, and the digits in base 10,000.
std::string NumericText(std::string_view bytes) {
  const auto word = [&](int64_t index) {
    return BigEndianInteger(
        bytes.substr(std::min(bytes.size(), static_cast<size_t>(index) * 2), 2));
  };
  if (word(2) != 0 && word(2) != 0x4000) return "NaN";
  if (word(0) == 0 || word(1) < 0) return "0";
  std::string text = (word(2) != 0 ? "-" : "") + std::to_string(word(4));
  for (int64_t i = 1; i <= word(1); ++i) text += std::to_string(10'000 + word(4 + i)).substr(1);
  return text;
}

// Converts a binary value of a numeric or boolean type to decimal text, which `buffer` then holds.
std::string_view CellOf(Oid type, std::string_view bytes, std::string& buffer) {
  constexpr Oid kBool = 16, kInt8 = 20, kInt2 = 21, kInt4 = 23, kNumeric = 1700;
  if (type == kNumeric) return buffer = NumericText(bytes);
  if (type != kBool && type != kInt8 && type != kInt2 && type != kInt4) return bytes;
  return buffer = std::to_string(BigEndianInteger(bytes));
}

// Converts the source to libpq's keywords. What libpq does not know is a session setting.
std::map<std::string, std::string> LibpqKeywords(const DataSource& source) {
  const std::set<std::string> passed = {
      "application_name", "channel_binding", "fallback_application_name",
      "gssencmode",       "hostaddr",        "keepalives",
      "keepalives_count", "keepalives_idle", "keepalives_interval",
      "krbsrvname",       "options",         "passfile",
      "service",          "sslcert",         "sslcrl",
      "sslkey",           "sslmode",         "sslpassword",
      "sslrootcert",      "sslsni",          "target_session_attrs"};
  const std::set<std::string> ignored = {"binary_parameters", "client_encoding", "krbspn",
                                         "disable_prepared_binary_result", "sslinline"};
  std::map<std::string, std::string> keywords = {
      {"host", source.host},       {"port", source.port},         {"user", source.user},
      {"dbname", source.database}, {"password", source.password}, {"client_encoding", "UTF8"},
      {"gssencmode", "disable"}};
  std::string settings;
  for (const auto& [name, value] : source.parameters) {
    if (passed.contains(name)) {
      keywords[name] = value;
    } else if (!ignored.contains(name)) {
      settings += " -c " + name + "=";
      for (const char c : value)
        settings += c == ' ' || c == '\\' ? std::string{'\\', c} : std::string{c};
    }
  }
  keywords["options"] += settings;
  return keywords;
}

class PostgresConnection : public Connection {
 public:
  explicit PostgresConnection(int64_t timeout_ms) : timeout_ms_(timeout_ms) {}
  ~PostgresConnection() override { Disconnect(); }

  Status Open(const DataSource& source, int64_t timeout_ms) {
    const auto keywords = LibpqKeywords(source);
    std::vector<const char*> names;
    std::vector<const char*> values;
    for (const auto& [name, value] : keywords) {
      names.push_back(name.c_str());
      values.push_back(value.c_str());
    }
    names.push_back(nullptr);
    values.push_back(nullptr);
    handle_ = pq_.PQconnectStartParams(names.data(), values.data(), 0);
    ATREST_CHECK(handle_ != nullptr);
    pq_.PQsetNoticeProcessor(handle_, [](void*, const char*) {}, nullptr);
    auto state =
        pq_.PQstatus(handle_) == CONNECTION_BAD ? PGRES_POLLING_FAILED : PGRES_POLLING_WRITING;
    while (state != PGRES_POLLING_OK) {
      if (state == PGRES_POLLING_FAILED) return Break(ConnectError(source));
      const short event = state == PGRES_POLLING_READING ? POLLIN : POLLOUT;
      if (!WaitFor(pq_.PQsocket(handle_), event, timeout_ms)) {
        return Break("cannot connect to " + Redacted(source) + ": i/o timeout");
      }
      state = pq_.PQconnectPoll(handle_);
    }
    return pq_.PQsetnonblocking(handle_, 1) == 0 ? Status() : Break(LastError());
  }

  Driver driver() const override { return Driver::kPostgres; }

  Status Prepare(const std::string& sql) override {
    ATREST_TRY(BeginCall());
    if (names_.contains(sql)) return Status();
    const std::string name = "s" + std::to_string(names_.size());
    ATREST_TRY(
        Sent(pq_.PQsendPrepare(handle_, name.c_str(), InPostgresDialect(sql).c_str(), 0, nullptr)));
    ATREST_TRY(ReadResults().status());
    names_[sql] = name;
    return Status();
  }

  Result<uint64_t> Execute(const std::string& sql, const Values& values) override {
    ATREST_TRY(Prepare(sql));
    ATREST_TRY(Send(sql, values));
    return ReadResults();
  }

  // The statements of a pipeline form one implicit transaction, which its Sync message commits.
  Status ExecuteAtomically(const std::vector<Statement>& statements) override {
    ATREST_TRY(BeginCall());
    for (const Statement& statement : statements) ATREST_TRY(Prepare(statement.sql));
    ATREST_TRY(Sent(pq_.PQenterPipelineMode(handle_)));
    for (const Statement& statement : statements) ATREST_TRY(Send(statement.sql, statement.values));
    ATREST_TRY(Sent(pq_.PQpipelineSync(handle_)));
    Status outcome;
    // A failure of the commit itself is one more result, before that of the Sync message.
    for (size_t i = 0; i < statements.size() + 2 && !is_synced_; ++i) {
      const Status status = ReadResults().status();
      if (outcome.ok()) outcome = status;
      if (handle_ == nullptr) return status;
    }
    is_synced_ = false;
    ATREST_TRY(Sent(pq_.PQexitPipelineMode(handle_)));
    return outcome;
  }

  Status ExecuteScript(const std::string& sql) override {
    ATREST_TRY(BeginCall());
    ATREST_TRY(Sent(pq_.PQsendQuery(handle_, sql.c_str())));
    return ReadResults().status();
  }

  Status StartQuery(const std::string& sql, const Values& values) override {
    ATREST_TRY(Prepare(sql));
    ATREST_TRY(Send(sql, values));
    is_streaming_ = true;
    return Sent(pq_.PQsetSingleRowMode(handle_));
  }

  Result<const Row*> NextRow() override {
    if (handle_ == nullptr) return failure_;
    if (!is_streaming_) return nullptr;
    ATREST_TRY(ReadResult());
    if (result_ == nullptr || pq_.PQresultStatus(result_.get()) != PGRES_SINGLE_TUPLE) {
      is_streaming_ = false;
      const Status outcome = result_ == nullptr ? Status() : StatusOfResult();
      const Status rest = handle_ == nullptr ? Status() : ReadResults().status();
      ATREST_TRY(outcome);
      ATREST_TRY(rest);
      return nullptr;
    }
    const PGresult* result = result_.get();
    row_.cells.assign(static_cast<size_t>(pq_.PQnfields(result)), std::nullopt);
    numbers_.resize(row_.cells.size());
    for (size_t i = 0; i < row_.cells.size(); ++i) {
      const int column = static_cast<int>(i);
      if (pq_.PQgetisnull(result, 0, column) != 0) continue;
      const std::string_view bytes(pq_.PQgetvalue(result, 0, column),
                                   static_cast<size_t>(pq_.PQgetlength(result, 0, column)));
      row_.cells[i] = CellOf(pq_.PQftype(result, column), bytes, numbers_[i]);
    }
    return &row_;
  }

  bool IsAlive() override {
    // A server that shuts down first sends a notice, so the end of the stream is the second read.
    for (int i = 0; i < 2 && handle_ != nullptr && !is_streaming_; ++i) {
      if (!WaitFor(pq_.PQsocket(handle_), POLLIN, 0)) break;
      if (pq_.PQconsumeInput(handle_) == 0) return Break(LastError()).ok();
    }
    return handle_ != nullptr;
  }

 private:
  void Disconnect() {
    if (handle_ != nullptr) pq_.PQfinish(std::exchange(handle_, nullptr));
  }

  Status Break(const std::string& message) {
    Disconnect();
    return failure_ = Status(Code::kIo, message);
  }

  std::string LastError() const {
    const std::string text = pq_.PQerrorMessage(handle_);
    return "pq: " + text.substr(0, text.find('\n'));
  }

  std::string ConnectError(const DataSource& source) const {
    const std::string text = LastError();
    const std::string socket = source.host + "/.s.PGSQL." + source.port;
    const bool has_address = !source.host.empty() && !source.port.empty();
    if (has_address && text.ends_with("failed: Connection refused")) {
      return DialError(source, socket, "connection refused");
    }
    if (has_address && text.ends_with("failed: No such file or directory")) {
      return DialError(source, socket, "no such file or directory");
    }
    if (text.contains("server does not support SSL")) {
      return "pq: SSL is not enabled on the server";
    }
    constexpr std::string_view kFatal = "FATAL:  ";
    const size_t fatal = text.find(kFatal);
    return fatal == std::string::npos ? text : "pq: " + text.substr(fatal + kFatal.size());
  }

  Status Sent(int accepted) { return accepted != 0 ? Status() : Break(LastError()); }

  // Discards what is left of an earlier query.
  Status BeginCall() {
    if (handle_ != nullptr && std::exchange(is_streaming_, false)) (void)ReadResults();
    return handle_ == nullptr ? failure_ : Status();
  }

  // Integers travel as text, so that the server converts them to the type of any column.
  Status Send(const std::string& sql, const Values& values) {
    std::vector<std::string> numbers(values.size());
    std::vector<const char*> data(values.size(), nullptr);
    std::vector<int> sizes(values.size(), 0);
    std::vector<int> is_binary(values.size(), 0);
    for (size_t i = 0; i < values.size(); ++i) {
      if (const auto* number = std::get_if<int64_t>(&values[i])) {
        data[i] = (numbers[i] = std::to_string(*number)).c_str();
      } else if (const auto* count = std::get_if<uint64_t>(&values[i])) {
        data[i] = (numbers[i] = std::to_string(*count)).c_str();
      } else if (!std::holds_alternative<std::nullptr_t>(values[i])) {
        // The binary form of text is the text itself, and it is not cut at a zero byte.
        const auto* text = std::get_if<std::string_view>(&values[i]);
        const std::string_view bytes = text ? *text : AsText(std::get<ByteView>(values[i]));
        data[i] = bytes.empty() ? "" : bytes.data();
        sizes[i] = static_cast<int>(bytes.size());
        is_binary[i] = 1;
      }
    }
    return Sent(pq_.PQsendQueryPrepared(handle_, names_.at(sql).c_str(),
                                        static_cast<int>(values.size()), data.data(), sizes.data(),
                                        is_binary.data(), 1));
  }

  // Sends what is buffered and waits for the next result, which is null at the end of a statement.
  Status ReadResult() {
    while (pq_.PQisBusy(handle_) != 0) {
      const int unsent = pq_.PQflush(handle_);
      if (unsent < 0) return Break(LastError());
      // Flushing may have read the answer too.
      if (unsent == 0 && pq_.PQisBusy(handle_) == 0) break;
      const auto events = static_cast<short>(unsent > 0 ? POLLIN | POLLOUT : POLLIN);
      if (!WaitFor(pq_.PQsocket(handle_), events, timeout_ms_)) return Break("pq: i/o timeout");
      if (pq_.PQconsumeInput(handle_) == 0) return Break(LastError());
    }
    result_.reset(pq_.PQgetResult(handle_));
    return Status();
  }

  Status StatusOfResult() {
    const ExecStatusType type = pq_.PQresultStatus(result_.get());
    if (type == PGRES_COPY_IN || type == PGRES_COPY_OUT || type == PGRES_COPY_BOTH) {
      return Break("pq: COPY is not supported");
    }
    if (type != PGRES_FATAL_ERROR && type != PGRES_BAD_RESPONSE) return Status();
    const char* text = pq_.PQresultErrorField(result_.get(), PG_DIAG_MESSAGE_PRIMARY);
    const char* severity = pq_.PQresultErrorField(result_.get(), PG_DIAG_SEVERITY_NONLOCALIZED);
    const std::string message = text == nullptr ? LastError() : std::string("pq: ") + text;
    if (severity == nullptr || std::string_view(severity) != "ERROR") return Break(message);
    return Status(Code::kInvalid, message);
  }

  // Reads all results of a statement. Returns the first failure, or the number of matched rows.
  Result<uint64_t> ReadResults() {
    Status outcome;
    uint64_t matched = 0;
    while (handle_ != nullptr) {
      ATREST_TRY(ReadResult());
      if (result_ == nullptr) break;
      is_synced_ = pq_.PQresultStatus(result_.get()) == PGRES_PIPELINE_SYNC;
      if (is_synced_) break;
      const Status status = StatusOfResult();
      if (outcome.ok()) outcome = status;
      matched = Row{{pq_.PQcmdTuples(result_.get())}}.Uint(0).value_or(0);
    }
    ATREST_TRY(outcome);
    return matched;
  }

  const Libpq& pq_ = Pq();
  const int64_t timeout_ms_;
  PGconn* handle_ = nullptr;  // Null once the connection has failed with `failure_`.
  Status failure_;
  std::map<std::string, std::string> names_;  // The prepared statements, by their text.
  PgResult result_;
  bool is_streaming_ = false;
  bool is_synced_ = false;
  Row row_;
  std::vector<std::string> numbers_;
};

}  // namespace

Result<std::unique_ptr<Connection>> ConnectToPostgres(const DataSource& source,
                                                      const Timeouts& timeouts) {
  ATREST_TRY(Pq().library.status());
  auto connection = std::make_unique<PostgresConnection>(timeouts.io_ms);
  ATREST_TRY(connection->Open(source, timeouts.connect_ms));
  return std::unique_ptr<Connection>(std::move(connection));
}

}  // namespace atrest::database
