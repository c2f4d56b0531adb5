#include "harness/stores/sql/script_reader.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>
#include <utility>

#include "harness/stores/sql/boilerplate.h"
#include "harness/stores/sql/script_lexer.h"
#include "reference/base/assign.h"
#include "reference/base/utf8.h"

namespace atrest::stores::sql {
namespace {

constexpr size_t kScriptColumnsMax = 4096;
constexpr size_t kCommandBytesMax = 4096;
constexpr size_t kTypeBytesMax = 64;

// A dump that has the first text in a comment is complete only with the second one after it.
struct EndMarker {
  std::string_view opening;
  std::string_view closing;
};
constexpr std::array<EndMarker, 5> kEndMarkers = {{
    {"-- PostgreSQL database dump", "-- PostgreSQL database dump complete"},
    {"-- PostgreSQL database cluster dump", "-- PostgreSQL database cluster dump complete"},
    {"-- MySQL dump", "-- Dump completed"},
    {"-- MariaDB dump", "-- Dump completed"},
    {"SET @OLD_SQL_MODE=@@SQL_MODE", "SET SQL_MODE=@OLD_SQL_MODE"},
}};

// The first words of statements that the dump programs write, and that leave the rows as they are.
constexpr std::array kSkippedStatements = {"analyze", "begin", "commit", "flush", "grant",
                                           "reset",   "start", "revoke", "unlock"};
constexpr std::array kSkippedPostgresStatements = {"comment", "refresh", "security"};
constexpr std::array kSkippedMysqlStatements = {"change", "install", "select", "stop", "uninstall"};
// The commands of psql that leave the rows as they are.
constexpr std::array<std::string_view, 7> kPsqlCommands = {
    "\\.", "\\c", "\\connect", "\\encoding", "\\restrict", "\\set", "\\unrestrict"};

bool HasText(std::string_view text, std::string_view part) { return text.contains(part); }

// Returns what is between BEFORE and AFTER, or an empty string.
std::string TextBetween(std::string_view text, std::string_view before, std::string_view after) {
  const size_t first = text.find(before);
  if (first == std::string_view::npos) return "";
  text.remove_prefix(first + before.size());
  return std::string(text.substr(0, text.find_first_of(after)));
}

// Splits a name that a comment quotes, such as public."messages".
TableName TableNameIn(std::string text) {
  std::erase_if(text, [](char character) { return character == '`' || character == '"'; });
  const size_t dot = text.rfind('.');
  if (dot == std::string::npos) return {"", text};
  return {text.substr(0, dot), text.substr(dot + 1)};
}

TextEncoding EncodingNamed(const std::string& name) {
  const std::string lower = ToLower(name);
  if (lower.starts_with("utf8") || lower == "sql_ascii" || lower == "binary")
    return TextEncoding::kUtf8;
  return lower == "latin1" ? TextEncoding::kLatin1 : TextEncoding::kOther;
}

void SplitCopyLine(std::string_view line, Cells& cells) {
  size_t count = 0;
  for (size_t first = 0; first <= line.size() && count < kScriptColumnsMax; ++count) {
    std::string_view field = line.substr(first, line.find('\t', first) - first);
    first += field.size() + 1;
    if (count == cells.size()) cells.emplace_back();
    Cell& cell = cells[count];
    cell.kind = field == "\\N" ? Cell::Kind::kNull : Cell::Kind::kText;
    cell.bytes.clear();
    while (!field.empty()) {
      const size_t backslash = field.find('\\');
      cell.bytes.append(field.substr(0, backslash));
      if (backslash == std::string_view::npos || backslash + 1 == field.size()) break;
      field.remove_prefix(backslash + 1);
      field.remove_prefix(AppendPostgresEscape(field, cell.bytes));
    }
  }
  cells.resize(count);
}

class ScriptReader {
 public:
  ScriptReader(DumpInput& input, DumpContents& contents, const TableName& data_of)
      : input_(input),
        contents_(contents),
        lexer_(input, contents.dialect(), [this](std::string_view text) { OnComment(text); }),
        token_(lexer_.token()),
        entry_(data_of.name),
        section_(data_of) {}

  Result<DumpEnd> Run() {
    for (lexer_.SkipSpace(); !input_.Peek().empty(); lexer_.SkipSpace()) {
      statement_offset_ = input_.offset();
      const uint64_t foreign_before = foreign_bytes_;
      check_ = {};
      lexer_.set_check(&check_);
      ATREST_ASSIGN(const bool is_line, ReadClientLine());
      if (!is_line) ATREST_TRY(ReadStatement());
      if (!check_.passes()) foreign_bytes_ = foreign_before + input_.offset() - statement_offset_;
    }
    contents_.AddForeign(foreign_bytes_);
    ATREST_TRY(lexer_.status());
    if (unknown_offset_) contents_.NoteUnknownStatement(PlaceOf(*unknown_offset_));
    for (size_t i = 0; i < kEndMarkers.size(); ++i) {
      if (is_open_[i])
        return input_.Truncated("without \"" + std::string(kEndMarkers[i].closing) + "\"");
    }
    return has_marker_ ? DumpEnd::kVerified : DumpEnd::kUnmarked;
  }

 private:
  bool is_mysql() const { return contents_.dialect() == Dialect::kMysql; }

  std::string PlaceOf(uint64_t offset) const {
    return "near byte " + std::to_string(offset) +
           (entry_.empty() ? "" : " of the table " + entry_);
  }

  void NoteUnknown(uint64_t offset) {
    check_.Reject();
    if (!unknown_offset_) unknown_offset_ = offset;
  }

  template <typename Words>
  bool IsAnyOf(const Words& words) const {
    return std::ranges::any_of(words, [&](std::string_view word) { return token_.Is(word); });
  }

  void BeginSection(const TableName& table) {
    section_ = table;
    contents_.NoteData(table);
  }

  // LINE, which began at OFFSET, has just been read and may have been cut.
  bool IsWhole(std::string_view line, uint64_t offset) const {
    constexpr size_t kLineEndBytesMax = 3;
    return input_.offset() - offset <= line.size() + kLineEndBytesMax;
  }

  void OnComment(std::string_view text) {
    if (!IsWhole(text, lexer_.comment_offset()) || !IsBoilerplateLine(text))
      foreign_bytes_ += input_.offset() - lexer_.comment_offset();
    // A comment whose end is damaged takes in the statement after it.
    if (contents_.IsStoreTable(TableNameIn(TextBetween(text, "INTO ", " "))))
      NoteUnknown(input_.offset());
    for (size_t i = 0; i < kEndMarkers.size(); ++i) {
      if (HasText(text, kEndMarkers[i].closing)) {
        is_open_[i] = false;
      } else if (HasText(text, kEndMarkers[i].opening)) {
        // What precedes the dump is the output of another program, such as kubectl.
        if (!has_marker_ && !has_rows_) unknown_offset_.reset();
        is_open_[i] = has_marker_ = true;
      }
    }
    if (text.starts_with("-- Data for Name: ")) {
      BeginSection({TextBetween(text, "Schema: ", ";"), TextBetween(text, "Name: ", ";")});
    } else if (text.starts_with("-- Dumping data for table ")) {
      std::string name = TextBetween(text, "table ", "");
      std::erase_if(name, [](char character) { return character == '`' || character == '"'; });
      BeginSection({"", name});
    } else if (text.starts_with("-- WHERE: ")) {
      contents_.NoteFilter();
    } else if (text.starts_with("/*!") && HasText(text, " SET NAMES ")) {
      contents_.set_encoding(EncodingNamed(TextBetween(text, " SET NAMES ", " ")));
    }
  }

  // Consumes a line that is not SQL: a command of the client, or what the dump program printed on
  // its standard error. Returns false if the next line is none of these.
  Result<bool> ReadClientLine() {
    if (input_.SkipIf("Enter password:") || input_.SkipIf("Password:")) return true;
    const std::string_view next = input_.Peek(32);
    const auto begins = [&](std::string_view text) { return next.starts_with(text); };
    const bool is_message = begins("mysqldump: ") || begins("mariadb-dump: ") ||
                            begins("pg_dump: ") || begins("pg_dumpall: ") || begins("Warning: ") ||
                            begins("WARNING: ");
    if (!is_message && !begins("\\") && !(is_mysql() && begins("DELIMITER "))) return false;
    std::string line;
    input_.TakeLine(line, kCommandBytesMax);
    if (!IsWhole(line, statement_offset_) || !IsBoilerplateLine(line)) check_.Reject();
    if (is_message && (HasText(line, "rror") || HasText(line, "Couldn't")))
      return Status(Code::kCorrupt, "the file has an error message of the program that wrote it");
    if (line.starts_with('\\') &&
        !std::ranges::contains(kPsqlCommands, line.substr(0, line.find(' '))))
      NoteUnknown(statement_offset_);
    if (line.starts_with("\\connect ")) {
      section_ = {};
      const std::string name = TextBetween(line, "dbname='", "'");
      contents_.set_database(name.empty() ? line.substr(line.find(' ') + 1) : name);
    }
    // The bodies of routines and triggers lie between two such lines.
    if (!line.starts_with("DELIMITER ")) return true;
    while (line != "DELIMITER ;") {
      if (!input_.TakeLine(line, kCommandBytesMax)) return input_.Truncated("in a routine");
    }
    return true;
  }

  Status ReadStatement() {
    if (input_.SkipIf(";")) return Status();
    // A stray quote would take in the following statements.
    if (std::isalpha(static_cast<unsigned char>(input_.Peek()[0])) == 0) return SkipUnknownLine();
    lexer_.Next();
    if (token_.Is("insert") || token_.Is("replace")) return ReadInsert();
    if (token_.Is("copy")) return ReadCopy();
    if (token_.Is("create")) return ReadCreate();
    if (token_.Is("alter")) return ReadAlter();
    if (token_.Is("set")) return ReadSet();
    if (token_.Is("update") || token_.Is("delete") || token_.Is("truncate") || token_.Is("load"))
      return RefuseChange();
    if (token_.Is("drop")) return ReadDrop();
    if (token_.Is("lock")) return ReadLock();
    if (token_.Is("use") || token_.Is("unlock")) section_ = {};
    if (token_.Is("use")) {
      if (lexer_.Next().is_name()) contents_.set_database(token_.text);
      return SkipStatement();
    }
    return IsHarmlessStatement() ? SkipStatement() : SkipUnknownLine();
  }

  // Begins at the first token of the statement, and may consume the second.
  bool IsHarmlessStatement() {
    if (IsAnyOf(kSkippedStatements)) return true;
    if (is_mysql())
      return IsAnyOf(kSkippedMysqlStatements) || (token_.Is("do") && lexer_.Next().Is("setval"));
    // A function of the user could do anything, and pg_dump calls only those of the system.
    return IsAnyOf(kSkippedPostgresStatements) ||
           (token_.Is("select") && (lexer_.Next().Is("pg_catalog") || token_.Is('*')));
  }

  // The end of such a statement is not known, so reading goes on at the next line.
  Status SkipUnknownLine() {
    NoteUnknown(statement_offset_);
    std::string ignored;
    return input_.TakeLine(ignored, 0) ? Status() : EndedEarly();
  }

  Status EndedEarly() const {
    return lexer_.status().ok() ? input_.Truncated("in a statement") : lexer_.status();
  }

  Status SkipStatement() {
    while (!token_.Is(';')) {
      if (token_.kind == Token::Kind::kEnd) return EndedEarly();
      if (!token_.Is("into") && !token_.Is("copy")) {
        lexer_.Next();
      } else if (lexer_.Next().is_name() && contents_.IsStoreTable(ReadName())) {
        // The statement has lost its semicolon, and has taken in the next one.
        NoteUnknown(statement_offset_);
      }
    }
    return Status();
  }

  // Skips a rule or routine of PostgreSQL. Its body may have statements of its own, in parentheses
  // or between BEGIN ATOMIC and END.
  Status SkipRoutine(bool is_rule) {
    size_t parentheses = 0;
    size_t blocks = 0;
    bool follows_begin = false;
    for (; !token_.Is(';') || blocks > 0 || (is_rule && parentheses > 0); lexer_.Next()) {
      if (token_.kind == Token::Kind::kEnd) return EndedEarly();
      if (token_.Is('(')) ++parentheses;
      if (token_.Is(')') && parentheses > 0) --parentheses;
      if ((follows_begin && token_.Is("atomic")) || (blocks > 0 && token_.Is("case"))) ++blocks;
      if (token_.Is("end") && blocks > 0) --blocks;
      follows_begin = token_.Is("begin");
    }
    return Status();
  }

  // Skips the statement, and makes the store unreadable if TABLE is one of its tables.
  Status RefuseStatement(const TableName& table, const std::string& why) {
    check_.Reject();
    contents_.Refuse(table, Status(Code::kCorrupt, PlaceOf(input_.offset()) + ": " + why));
    return SkipStatement();
  }

  // A script that changes rows after it has inserted them is not a dump.
  Status RefuseChange() {
    while (token_.is_name() || token_.kind == Token::Kind::kString) {
      const TableName table = ReadName();
      if (contents_.IsStoreTable(table))
        return RefuseStatement(table, "a statement changes the rows of " + table.name);
    }
    return SkipStatement();
  }

  // A dump drops tables only before it fills them.
  Status ReadDrop() {
    section_ = {};
    const bool is_table = lexer_.Next().Is("table");
    if (!is_table && !token_.Is("schema") && !token_.Is("database")) return SkipStatement();
    do {
      lexer_.Next();
      SkipWords({"if", "exists"});
      const TableName name = ReadName();
      if (is_table && contents_.HasRows(name))
        contents_.NoteUnknownStatement(name, PlaceOf(statement_offset_));
      if (!is_table && contents_.HasRowsIn(name.name)) NoteUnknown(statement_offset_);
    } while (token_.Is(','));
    return SkipStatement();
  }

  // In a dump without comments, only this statement announces the rows of a table.
  Status ReadLock() {
    SkipWords({"lock", "table", "tables"});
    const TableName table = ReadName();
    section_ = token_.Is("write") && lexer_.Next().Is(';') ? table : TableName();
    return SkipStatement();
  }

  // Returns nothing for rows of another application. Damage to the name of the table or of a column
  // would make rows of the store look like those.
  std::optional<RowTarget> TargetOf(const TableName& table, const DeclaredColumns& columns) {
    has_rows_ = true;
    std::optional<RowTarget> target = contents_.TargetOf(table, columns);
    if (!target) check_.Reject();
    if (!target && contents_.ExpectsStoreColumns(table))
      contents_.NoteUnknownStatement(table, PlaceOf(statement_offset_));
    if (!section_.name.empty() && !contents_.AreOfOneStore(section_, table))
      contents_.NoteUnknownStatement(section_, PlaceOf(statement_offset_));
    return target;
  }

  // These three begin at the current token, and end at the one after what they read.
  TableName ReadName() {
    TableName name;
    do {
      name.qualifier = std::move(name.name);
      const bool folds = token_.kind == Token::Kind::kWord && !is_mysql();
      name.name = folds ? ToLower(token_.text) : token_.text;
    } while (!token_.Is(';') && lexer_.Next().Is('.') && lexer_.Next().is_name());
    return name;
  }

  void SkipWords(std::initializer_list<std::string_view> words) {
    while (IsAnyOf(words)) lexer_.Next();
  }

  // Reads a column list, or the definitions of CREATE TABLE.
  DeclaredColumns ReadColumns() {
    DeclaredColumns columns;
    if (!token_.Is('(')) return columns;
    while ((token_.Is('(') || token_.Is(',')) && lexer_.Next().is_name()) {
      constexpr std::array kConstraints = {"primary", "key",      "unique",  "constraint", "index",
                                           "foreign", "fulltext", "spatial", "check"};
      const bool is_column = !IsAnyOf(kConstraints);
      DeclaredColumn column{token_.text.substr(0, kTypeBytesMax)};
      size_t depth = 0;
      while (lexer_.Next().kind != Token::Kind::kEnd && !token_.Is(';')) {
        if (depth == 0 && (token_.Is(',') || token_.Is(')'))) break;
        if (token_.Is('(')) ++depth;
        if (token_.Is(')')) --depth;
        if (column.type.size() >= kTypeBytesMax) continue;
        if (depth == 0 && token_.is_name() && !column.type.empty()) column.type += ' ';
        column.type += token_.text.substr(0, kTypeBytesMax);
      }
      if (is_column && columns.size() < kScriptColumnsMax) columns.push_back(std::move(column));
    }
    if (token_.Is(')')) lexer_.Next();
    return columns;
  }

  Status ReadCreate() {
    section_ = {};
    lexer_.Next();
    SkipWords({"or", "replace", "unlogged"});
    if (!is_mysql() && (token_.Is("rule") || token_.Is("function") || token_.Is("procedure")))
      return SkipRoutine(token_.Is("rule"));
    if (!token_.Is("table")) return SkipStatement();
    SkipWords({"table", "if", "not", "exists"});
    const TableName table = ReadName();
    const DeclaredColumns columns = ReadColumns();
    if (token_.Is("inherits") && lexer_.Next().Is('(') && lexer_.Next().is_name())
      contents_.AddPartition(ReadName(), table);
    contents_.Declare(table, columns);
    return SkipStatement();
  }

  Status ReadAlter() {
    SkipWords({"alter", "table", "if", "exists", "only"});
    const TableName parent = ReadName();
    if ((token_.Is("rename") || token_.Is("drop") || token_.Is("detach")) &&
        contents_.HasRows(parent))
      contents_.NoteUnknownStatement(parent, PlaceOf(statement_offset_));
    if (token_.Is("attach") && lexer_.Next().Is("partition") && lexer_.Next().is_name())
      contents_.AddPartition(parent, ReadName());
    return SkipStatement();
  }

  Status ReadSet() {
    const std::string setting = ToLower(lexer_.Next().text);
    if (!token_.is_name()) return SkipStatement();
    if (lexer_.Next().Is('=') || token_.Is("to")) lexer_.Next();
    if (setting == "client_encoding" || setting == "names")
      contents_.set_encoding(EncodingNamed(token_.text));
    if (setting == "standard_conforming_strings")
      lexer_.set_backslash_escapes(token_.text == "off");
    if (setting == "search_path" && token_.is_name()) contents_.set_default_schema(token_.text);
    return SkipStatement();
  }

  Status ReadCopy() {
    lexer_.Next();
    const TableName table = ReadName();
    const DeclaredColumns columns = ReadColumns();
    if (!token_.Is("from") || !lexer_.Next().Is("stdin") || !lexer_.Next().Is(';')) {
      NoteUnknown(statement_offset_);
      return RefuseStatement(table, "a COPY statement has a form that pg_dump does not write");
    }
    contents_.NoteData(table);
    const std::optional<RowTarget> target = TargetOf(table, columns);
    std::string line;
    const uint64_t line_offset = input_.offset();
    input_.TakeLine(line, kCommandBytesMax);
    if (!IsWhole(line, line_offset)) check_.Reject();
    if (line.find_first_not_of(' ') != std::string::npos) NoteUnknown(statement_offset_);
    const size_t limit = target ? 2 * kValueBytesMax : kCommandBytesMax;
    while (input_.TakeLine(line, limit) && line != "\\.") {
      if (!target) continue;
      SplitCopyLine(line, cells_);
      ATREST_TRY(contents_.Add(*target, cells_, input_.offset()));
    }
    return line == "\\." ? Status() : input_.Truncated("in the rows of " + table.name);
  }

  Status ReadInsert() {
    SkipWords({"insert", "replace", "low_priority", "delayed", "ignore", "into"});
    const TableName table = ReadName();
    const std::optional<RowTarget> target = TargetOf(table, ReadColumns());
    if (!token_.Is("values") && !token_.Is("overriding") && !token_.Is("default"))
      NoteUnknown(statement_offset_);
    if (!target) return SkipStatement();
    SkipWords({"overriding", "system", "value", "values"});
    lexer_.set_check(nullptr);
    do {
      if (!ReadTuple()) return RefuseStatement(table, "a row of " + table.name + " is malformed");
      ATREST_TRY(contents_.Add(*target, cells_, input_.offset()));
    } while (lexer_.Next().Is(',') && lexer_.Next().kind != Token::Kind::kEnd);
    lexer_.set_check(&check_);
    if (token_.Is(';') || token_.Is("on")) return SkipStatement();
    return RefuseStatement(table, "a row of " + table.name + " is followed by unknown text");
  }

  // Ends at the closing parenthesis.
  bool ReadTuple() {
    if (!token_.Is('(')) return false;
    size_t count = 0;
    do {
      if (count == cells_.size()) cells_.emplace_back();
      lexer_.Next();
      if (!ReadValue(cells_[count++])) return false;
    } while (token_.Is(',') && count < kScriptColumnsMax);
    cells_.resize(count);
    return token_.Is(')');
  }

  // Ends at the token after the value.
  bool ReadValue(Cell& cell) {
    const bool is_negative = token_.Is('-');
    if (is_negative || token_.Is("_binary")) lexer_.Next();
    const bool is_hex_string = token_.Is("x") && lexer_.Next().kind == Token::Kind::kString;
    const bool is_word = token_.kind == Token::Kind::kWord;
    if (!is_word && token_.kind != Token::Kind::kString) return false;
    if (token_.text.size() >= kValueBytesMax) return false;
    cell.kind = token_.Is("null") ? Cell::Kind::kNull : Cell::Kind::kText;
    cell.bytes.swap(token_.text);
    if (is_negative) cell.bytes.insert(0, 1, '-');
    if (is_hex_string || (is_word && cell.bytes.starts_with("0x"))) {
      cell.kind = Cell::Kind::kBinary;
      if (!DecodeHex(cell.bytes, is_hex_string ? 0 : 2)) return false;
    }
    // The value may have a fraction or a cast, in a column that an operator has added.
    lexer_.Next();
    if (token_.Is('.') && lexer_.Next().kind == Token::Kind::kWord) {
      foreign_bytes_ += token_.text.size();
      cell.bytes += "." + token_.text;
      lexer_.Next();
    }
    if (token_.Is(':') && lexer_.Next().Is(':') && lexer_.Next().is_name()) {
      check_.Add(token_);
      lexer_.Next();
    }
    return true;
  }

  DumpInput& input_;
  DumpContents& contents_;
  ScriptLexer lexer_;
  Token& token_;
  Cells cells_;
  BoilerplateCheck check_;  // Of the current statement, without its rows.
  uint64_t foreign_bytes_ = 0;
  std::array<bool, kEndMarkers.size()> is_open_ = {};
  bool has_marker_ = false;
  bool has_rows_ = false;
  const std::string entry_;  // The table whose entry in an archive is being read, or empty.
  TableName section_;        // The table whose rows the dump has announced, or empty.
  uint64_t statement_offset_ = 0;
  std::optional<uint64_t> unknown_offset_;  // Of the first statement that was not understood.
};

}  // namespace

std::optional<Dialect> DialectOfScript(std::string_view head) {
  constexpr std::pair<std::string_view, Dialect> kSigns[] = {
      {"-- PostgreSQL database", Dialect::kPostgres},
      {"SET statement_timeout", Dialect::kPostgres},
      {"SET client_encoding", Dialect::kPostgres},
      {"\\restrict ", Dialect::kPostgres},
      {"COPY ", Dialect::kPostgres},
      {"CREATE TABLE public.", Dialect::kPostgres},
      {"INSERT INTO public.", Dialect::kPostgres},
      {"-- MySQL dump", Dialect::kMysql},
      {"-- MariaDB dump", Dialect::kMysql},
      {"/*M!", Dialect::kMysql},
      {"/*!", Dialect::kMysql},
      {"CREATE TABLE `", Dialect::kMysql},
      {"INSERT INTO `", Dialect::kMysql},
      {"REPLACE INTO `", Dialect::kMysql},
      {"LOCK TABLES ", Dialect::kMysql},
  };
  // Only text may precede the first sign, so that no archive or other binary file is taken for one.
  head = head.substr(0, head.find('\0'));
  for (size_t at = 0; at < head.size();) {
    for (const auto& [sign, dialect] : kSigns) {
      if (head.substr(at).starts_with(sign)) return dialect;
    }
    at = std::min(head.find('\n', at), head.size()) + 1;
  }
  return std::nullopt;
}

Result<DumpEnd> ReadScript(DumpInput& input, DumpContents& contents, const TableName& data_of) {
  return ScriptReader(input, contents, data_of).Run();
}

}  // namespace atrest::stores::sql
