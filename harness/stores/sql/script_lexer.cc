#include "harness/stores/sql/script_lexer.h"

#include <algorithm>
#include <charconv>

#include "harness/stores/sql/boilerplate.h"

namespace atrest::stores::sql {
namespace {

constexpr size_t kCommentBytesMax = 1024;
constexpr size_t kDollarTagBytesMax = 80;
constexpr size_t kEscapeBytesMax = 4;

bool IsWordByte(char byte) {
  return (byte >= '0' && byte <= '9') || (byte >= 'a' && byte <= 'z') ||
         (byte >= 'A' && byte <= 'Z') || byte == '_' || byte == '$' || (byte & 0x80) != 0;
}

bool IsSpaceByte(char byte) { return byte == ' ' || (byte >= '\t' && byte <= '\r'); }

// Returns the character at the position of CODE in CODES, or CODE itself.
char Translated(char code, std::string_view codes, std::string_view characters) {
  const size_t at = codes.find(code);
  return at == std::string_view::npos ? code : characters[at];
}

void AppendMysqlEscape(char code, std::string& to) {
  if (code == '%' || code == '_') to += '\\';
  to += Translated(code, "0bnrtZ", std::string_view("\0\b\n\r\t\x1a", 6));
}

}  // namespace

size_t AppendPostgresEscape(std::string_view text, std::string& to) {
  const bool is_hex = text[0] == 'x';
  const char* first = text.data() + (is_hex ? 1 : 0);
  unsigned value = 0;
  const char* end = text.data() + std::min<size_t>(text.size(), 3);
  const auto number = std::from_chars(first, end, value, is_hex ? 16 : 8);
  if (number.ptr == first) {
    to += Translated(text[0], "bfnrtv", "\b\f\n\r\t\v");
    return 1;
  }
  to += static_cast<char>(value);
  return static_cast<size_t>(number.ptr - text.data());
}

bool Token::Is(std::string_view keyword) const {
  if (kind != Kind::kWord || text.size() != keyword.size()) return false;
  return std::equal(text.begin(), text.end(), keyword.begin(), [](char given, char lower) {
    return given == lower || (given >= 'A' && given <= 'Z' && given - 'A' + 'a' == lower);
  });
}

void ScriptLexer::SkipSpace() {
  for (std::string_view next = input_.Peek(3); !next.empty(); next = input_.Peek(3)) {
    const char first = next[0];
    comment_offset_ = input_.offset();
    if (IsSpaceByte(first)) {
      input_.Skip(static_cast<size_t>(std::ranges::find_if_not(next, IsSpaceByte) - next.begin()));
    } else if (first == '/' && next.starts_with("/*")) {
      SkipBlockComment();
    } else if ((first == '-' && next.starts_with("--")) ||
               (first == '#' && dialect_ == Dialect::kMysql)) {
      std::string comment;
      input_.TakeLine(comment, kCommentBytesMax);
      on_comment_(comment);
    } else {
      return;
    }
  }
}

void ScriptLexer::SkipBlockComment() {
  std::string comment = "/*";
  input_.Skip(2);
  // MySQL runs what is in such a comment, so a string in it may contain the closing characters.
  const bool has_code = dialect_ == Dialect::kMysql &&
                        (input_.Peek(2).starts_with('!') || input_.Peek(2).starts_with("M!"));
  char quote = '\0';
  for (size_t depth = 1; depth > 0;) {
    const std::string_view next = input_.Peek(2);
    if (next.empty()) {
      status_ = input_.Truncated("in a comment");
      return;
    }
    const char byte = next[0];
    if (quote == '\0' && input_.SkipIf("*/")) {
      --depth;
    } else if (dialect_ == Dialect::kPostgres && input_.SkipIf("/*")) {
      ++depth;
    } else {
      const bool is_escape = quote == '\'' && byte == '\\';
      if (byte == quote) {
        quote = '\0';
      } else if (has_code && quote == '\0' && (byte == '\'' || byte == '`' || byte == '"')) {
        quote = byte;
      }
      input_.Take(is_escape ? 2 : 1, comment.size() < kCommentBytesMax ? &comment : nullptr);
    }
  }
  on_comment_(comment);
}

void ScriptLexer::AppendText(std::string_view text) {
  if (token_.text.size() < kValueBytesMax) token_.text.append(text);
}

void ScriptLexer::ReadWord() {
  token_.kind = Token::Kind::kWord;
  for (std::string_view next = input_.Peek(); !next.empty(); next = input_.Peek()) {
    const char* bytes = next.data();
    const size_t size = next.size();
    size_t length = 0;
    while (length < size && IsWordByte(bytes[length])) ++length;
    AppendText({bytes, length});
    input_.Skip(length);
    if (length < size) return;
  }
}

void ScriptLexer::ReadQuoted(char quote, bool has_escapes) {
  token_.kind = quote == '\'' ? Token::Kind::kString : Token::Kind::kIdentifier;
  input_.Skip(1);
  const char escape = has_escapes ? '\\' : quote;
  for (auto next = input_.Peek(kEscapeBytesMax); !next.empty();
       next = input_.Peek(kEscapeBytesMax)) {
    const char* bytes = next.data();
    const size_t size = next.size();
    size_t length = 0;
    while (length < size && bytes[length] != quote && bytes[length] != escape) ++length;
    if (length > 0) {
      AppendText({bytes, length});
    } else if (bytes[0] == quote && (size == 1 || bytes[1] != quote)) {
      input_.Skip(1);
      return;
    } else if (size == 1) {
      break;
    } else if (bytes[0] == quote || token_.text.size() >= kValueBytesMax) {
      AppendText({bytes, 1});
      length = 2;
    } else if (dialect_ == Dialect::kMysql) {
      AppendMysqlEscape(bytes[1], token_.text);
      length = 2;
    } else {
      length = 1 + AppendPostgresEscape(next.substr(1), token_.text);
    }
    input_.Skip(length);
  }
  status_ = input_.Truncated("in a quoted value");
}

bool ScriptLexer::ReadDollarQuoted() {
  const std::string_view next = input_.Peek(kDollarTagBytesMax).substr(0, kDollarTagBytesMax);
  const size_t end = next.find('$', 1);
  if (end == std::string_view::npos) return false;
  const std::string tag(next.substr(0, end + 1));
  if (!std::ranges::all_of(tag, IsWordByte) || (tag[1] >= '0' && tag[1] <= '9')) return false;
  token_.kind = Token::Kind::kString;
  input_.Skip(tag.size());
  while (!input_.SkipIf(tag)) {
    if (input_.Take(1, token_.text.size() < kValueBytesMax ? &token_.text : nullptr)) continue;
    status_ = input_.Truncated("in a quoted value");
    break;
  }
  return true;
}

Token& ScriptLexer::Next() {
  SkipSpace();
  token_.text.clear();
  const std::string_view next = input_.Peek(2);
  const char first = next.empty() ? '\0' : next[0];
  const bool is_mysql = dialect_ == Dialect::kMysql;
  if (next.empty() || !status_.ok()) {
    token_.kind = Token::Kind::kEnd;
  } else if (first == '\'') {
    ReadQuoted(first, is_mysql || has_backslash_escapes_);
  } else if (first == '"' || (first == '`' && is_mysql)) {
    ReadQuoted(first, false);
  } else if (!is_mysql && (first == 'E' || first == 'e') && next.substr(1, 1) == "'") {
    input_.Skip(1);
    ReadQuoted('\'', true);
  } else if (!IsWordByte(first)) {
    token_.kind = Token::Kind::kSymbol;
    token_.text += first;
    input_.Skip(1);
  } else if (is_mysql || first != '$' || !ReadDollarQuoted()) {
    ReadWord();
  }
  if (!status_.ok()) token_.kind = Token::Kind::kEnd;
  if (check_ != nullptr) check_->Add(token_);
  return token_;
}

}  // namespace atrest::stores::sql
