// Splits an SQL script of PostgreSQL or MySQL into tokens. It executes nothing.
// Errors: after a failure every token is kEnd, and status() says why.
// Ownership: the input is borrowed. Threads: none shared.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/stores/sql/dump_input.h"
#include "harness/stores/sql/rows.h"

namespace atrest::stores::sql {

struct Token {
  enum class Kind {
    kEnd,
    kWord,        // A keyword, an unquoted name or a number, as it is written.
    kIdentifier,  // A quoted name, without its quotes.
    kString,      // The bytes of a literal, with its escapes undone.
    kSymbol,      // One character.
  };
  Kind kind = Kind::kEnd;
  std::string text = {};  // It is cut at kValueBytesMax.

  bool Is(char symbol) const { return kind == Kind::kSymbol && text[0] == symbol; }
  // Compares a word with a KEYWORD in lower case.
  bool Is(std::string_view keyword) const;
  bool is_name() const { return kind == Kind::kWord || kind == Kind::kIdentifier; }
};

class BoilerplateCheck;

class ScriptLexer {
 public:
  // Receives the beginning of each comment, with its opening characters.
  using CommentVisitor = std::function<void(std::string_view)>;

  ScriptLexer(DumpInput& input, Dialect dialect, CommentVisitor on_comment)
      : input_(input), dialect_(dialect), on_comment_(std::move(on_comment)) {}

  // Replaces token() by the next one. No byte after that token is consumed.
  Token& Next();
  Token& token() { return token_; }
  // Consumes white space and comments.
  void SkipSpace();

  // CHECK, which is borrowed and may be null, is given each token that follows.
  void set_check(BoilerplateCheck* check) { check_ = check; }
  // Where the comment that is being visited begins.
  uint64_t comment_offset() const { return comment_offset_; }

  // For PostgreSQL's standard_conforming_strings = off.
  void set_backslash_escapes(bool value) { has_backslash_escapes_ = value; }
  const Status& status() const { return status_.ok() ? input_.status() : status_; }

 private:
  void SkipBlockComment();
  void ReadWord();
  void ReadQuoted(char quote, bool has_escapes);
  bool ReadDollarQuoted();
  void AppendText(std::string_view text);

  DumpInput& input_;
  const Dialect dialect_;
  const CommentVisitor on_comment_;
  bool has_backslash_escapes_ = false;
  BoilerplateCheck* check_ = nullptr;
  uint64_t comment_offset_ = 0;
  Token token_;
  Status status_;
};

// Appends the byte that a backslash escape of PostgreSQL stands for, and returns the length of the
// escape. REQUIRES: TEXT begins with the character after the backslash.
size_t AppendPostgresEscape(std::string_view text, std::string& to);

}  // namespace atrest::stores::sql
