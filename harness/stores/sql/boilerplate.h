// Recognizes the statements and comments that the dump programs write around the rows of a store.
// They consist of known words, numbers, and single names in known positions, so they hold no data.
// Threads: none shared.
#pragma once

#include <string>
#include <string_view>

#include "harness/stores/sql/script_lexer.h"

namespace atrest::stores::sql {

// Checks one statement, a token at a time.
class BoilerplateCheck {
 public:
  void Add(const Token& token);
  void Reject() { is_rejected_ = true; }
  bool passes() const { return !is_rejected_ && !needs_dot_; }

 private:
  bool AllowsName() const;
  bool AllowsString(std::string_view text) const;

  std::string verb_;
  std::string previous_;  // The last word, in lower case; empty after any other token but '='.
  size_t numbers_ = 0;
  bool needs_dot_ = false;  // The last word is allowed only as the name of a schema.
  bool is_rejected_ = false;
};

bool IsBoilerplateScript(Dialect dialect, std::string_view script);
// LINE is a comment as ScriptLexer reports it, a command of psql, or a warning of a dump program.
bool IsBoilerplateLine(std::string_view line);
// Whether TEXT is empty or could be the name of a database object.
bool IsObjectName(std::string_view text);
// Whether TEXT is like "15.18 (Debian 15.18-0+deb12u1)".
bool IsPostgresVersion(std::string_view text);
// Whether pg_dump could give this tag and kind to a part of a store's definition.
bool IsBoilerplateEntry(std::string_view tag, std::string_view kind);

}  // namespace atrest::stores::sql
