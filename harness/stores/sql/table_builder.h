// Converts the values that a dump or a database gives into the typed rows of rows.h.
// Errors: kCorrupt for a value that its column cannot have. A message never quotes a value.
// Threads: none shared.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/sql/rows.h"

namespace atrest::stores::sql {

struct Cell {
  enum class Kind {
    kNull,
    kText,    // In a blob column of PostgreSQL, this is the text form of bytea.
    kBinary,  // The exact bytes.
  };
  Kind kind = Kind::kNull;
  std::string bytes = {};
};
using Cells = std::vector<Cell>;

struct DeclaredColumn {
  std::string name;
  std::string type = {};  // Empty if only the name is known.
};
using DeclaredColumns = std::vector<DeclaredColumn>;

// Where the standard columns of a table are among the cells of a row.
struct RowLayout {
  Table table = Table::kMessages;
  size_t cell_count = 0;
  std::vector<std::optional<size_t>> positions = {};  // In the order of ColumnsOf.
};

// Returns nothing if an essential column is missing, so that the table is not the store's.
std::optional<RowLayout> LayoutOf(Table table, const DeclaredColumns& columns);
RowLayout StandardLayout(Table table);

enum class TextEncoding { kUtf8, kLatin1, kOther };

class TableBuilder {
 public:
  explicit TableBuilder(Dialect dialect) { tables_.dialect = dialect; }

  // Records the shape of a table. REQUIRES: LAYOUT is that of COLUMNS.
  void Declare(const RowLayout& layout, const DeclaredColumns& columns);
  // Records that the table exists, and which columns LAYOUT lacks.
  void NotePresent(const RowLayout& layout);
  void set_encoding(TextEncoding encoding) { encoding_ = encoding; }

  // Adds a row of any table but Messages. Both functions decode CELLS in place.
  Status Add(const RowLayout& layout, Cells& cells);
  // The result refers to CELLS.
  Result<MessageRow> ToMessage(const RowLayout& layout, Cells& cells);

  Tables& tables() { return tables_; }
  const Tables& tables() const { return tables_; }

 private:
  class Reader;

  Tables tables_;
  TextEncoding encoding_ = TextEncoding::kUtf8;
  uint64_t bytes_held_ = 0;
};

// Replaces hexadecimal digits by their bytes, from offset FIRST on. Returns false for other text.
bool DecodeHex(std::string& text, size_t first);

}  // namespace atrest::stores::sql
