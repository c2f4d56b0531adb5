#include "harness/stores/sql/table_builder.h"

#include <algorithm>
#include <charconv>

#include "harness/stores/sql/schema.h"
#include "reference/base/utf8.h"

namespace atrest::stores::sql {
namespace {

// The tables other than Messages are held in memory.
constexpr uint64_t kSmallTablesBytesMax = uint64_t{192} << 20;
constexpr uint64_t kRowOverheadBytes = 96;

constexpr std::array<int8_t, 256> MakeHexValues() {
  std::array<int8_t, 256> values{};
  values.fill(-1);
  for (size_t i = 0; i < 10; ++i) values['0' + i] = static_cast<int8_t>(i);
  for (size_t i = 0; i < 6; ++i) values['a' + i] = values['A' + i] = static_cast<int8_t>(10 + i);
  return values;
}
constexpr std::array<int8_t, 256> kHexValues = MakeHexValues();

bool DecodeBytea(std::string& text) {
  if (text.starts_with("\\x")) return DecodeHex(text, 2);
  const auto is_octal = [&](size_t at, char highest) {
    return at < text.size() && text[at] >= '0' && text[at] <= highest;
  };
  size_t length = 0;
  for (size_t at = 0; at < text.size(); ++at) {
    char byte = text[at];
    if (byte == '\\' && is_octal(at + 1, '3') && is_octal(at + 2, '7') && is_octal(at + 3, '7')) {
      byte = static_cast<char>((text[at + 1] - '0') << 6 | (text[at + 2] - '0') << 3 |
                               (text[at + 3] - '0'));
      at += 3;
    } else if (byte == '\\' && (++at == text.size() || text[at] != '\\')) {
      return false;
    }
    text[length++] = byte;
  }
  text.resize(length);
  return true;
}

std::string QualifiedColumn(Table table, size_t column) {
  return std::string(NameOf(table)) + "." + ColumnsOf(table)[column].name;
}

}  // namespace

bool DecodeHex(std::string& text, size_t first) {
  if ((text.size() - first) % 2 != 0) return false;
  const size_t length = (text.size() - first) / 2;
  const int8_t* values = kHexValues.data();
  char* bytes = text.data();
  for (size_t i = 0; i < length; ++i) {
    const int8_t high = values[static_cast<uint8_t>(bytes[first + 2 * i])];
    const int8_t low = values[static_cast<uint8_t>(bytes[first + 2 * i + 1])];
    if (high < 0 || low < 0) return false;
    bytes[i] = static_cast<char>(high << 4 | low);
  }
  text.resize(length);
  return true;
}

std::optional<RowLayout> LayoutOf(Table table, const DeclaredColumns& columns) {
  RowLayout layout{table, columns.size()};
  for (const Column& column : ColumnsOf(table)) {
    const auto found = std::ranges::find_if(
        columns, [&](const DeclaredColumn& it) { return ToLower(it.name) == column.name; });
    if (found == columns.end() && column.is_essential) return std::nullopt;
    std::optional<size_t>& position = layout.positions.emplace_back();
    if (found != columns.end()) position = static_cast<size_t>(found - columns.begin());
  }
  return layout;
}

RowLayout StandardLayout(Table table) {
  RowLayout layout{table, ColumnsOf(table).size()};
  for (size_t i = 0; i < layout.cell_count; ++i) layout.positions.emplace_back(i);
  return layout;
}

// Reads the cells of one row by their standard column, and remembers the first failure.
class TableBuilder::Reader {
 public:
  Reader(TableBuilder& builder, const RowLayout& layout, Cells& cells)
      : builder_(builder), layout_(layout), cells_(cells) {
    if (cells.size() == layout.cell_count) return;
    status_ = Status(Code::kCorrupt, std::string("a row of ") + NameOf(layout.table) + " has " +
                                         std::to_string(cells.size()) + " values instead of " +
                                         std::to_string(layout.cell_count));
  }

  template <typename Integer>
  std::optional<Integer> Nullable(size_t column) {
    const Cell* cell = At(column);
    if (cell == nullptr) return std::nullopt;
    Integer value = 0;
    const char* end = cell->bytes.data() + cell->bytes.size();
    const auto parsed = std::from_chars(cell->bytes.data(), end, value);
    if (parsed.ec != std::errc() || parsed.ptr != end) Fail(column, "an integer in its range");
    return value;
  }
  int64_t Int(size_t column) { return NoteNull(column, Nullable<int64_t>(column)).value_or(0); }
  uint64_t Uint(size_t column) { return NoteNull(column, Nullable<uint64_t>(column)).value_or(0); }

  bool Bool(size_t column) {
    const Cell* cell = NoteNull(column, At(column));
    if (cell == nullptr) return false;
    const std::string text = ToLower(cell->bytes);
    if (text == "t" || text == "true") return true;
    return text != "f" && text != "false" && Int(column) != 0;
  }

  std::string Text(size_t column) {
    const Cell* cell = NoteNull(column, At(column));
    if (cell == nullptr) return "";
    // A MySQL dump made with --compatible does not name its character set, which is latin1.
    if (builder_.encoding_ == TextEncoding::kUtf8 && ReplaceBadUtf8(cell->bytes) == cell->bytes)
      return cell->bytes;
    std::string text;
    for (const char character : cell->bytes) {
      const auto byte = static_cast<uint8_t>(character);
      // MySQL's latin1 differs from ISO 8859-1 below 0xA0.
      const bool is_ambiguous = builder_.encoding_ == TextEncoding::kLatin1 && byte < 0xA0;
      if (byte >= 0x80 && (builder_.encoding_ == TextEncoding::kOther || is_ambiguous))
        Fail(column, "in a known character set; make the dump in UTF-8");
      AppendUtf8(byte, text);
    }
    return text;
  }

  std::optional<ByteView> View(size_t column) {
    Cell* cell = At(column);
    if (cell == nullptr) return std::nullopt;
    const bool is_bytea =
        cell->kind == Cell::Kind::kText && builder_.tables_.dialect == Dialect::kPostgres;
    if (is_bytea && !DecodeBytea(cell->bytes)) Fail(column, "valid bytea text");
    return AsBytes(cell->bytes);
  }
  std::optional<Bytes> Blob(size_t column) {
    const auto view = View(column);
    return view ? std::optional(Bytes(view->begin(), view->end())) : std::nullopt;
  }
  Bytes BlobOrEmpty(size_t column) { return Blob(column).value_or(Bytes()); }

  const Status& status() const { return status_; }

 private:
  // Returns null for NULL and for a missing column.
  Cell* At(size_t column) {
    const std::optional<size_t>& position = layout_.positions[column];
    if (!status_.ok() || !position || cells_[*position].kind == Cell::Kind::kNull) return nullptr;
    return &cells_[*position];
  }

  template <typename Value>
  Value NoteNull(size_t column, Value value) {
    if (!value && layout_.positions[column])
      builder_.tables_.null_columns.insert(QualifiedColumn(layout_.table, column));
    return value;
  }

  void Fail(size_t column, const char* expected) {
    if (!status_.ok()) return;
    status_ = Status(Code::kCorrupt, "a value of " + QualifiedColumn(layout_.table, column) +
                                         " is not " + expected);
  }

  TableBuilder& builder_;
  const RowLayout& layout_;
  Cells& cells_;
  Status status_;
};

void TableBuilder::Declare(const RowLayout& layout, const DeclaredColumns& columns) {
  NotePresent(layout);
  TableShape& shape = tables_.shape(layout.table);
  shape.is_declared = true;
  shape.has_other_columns = layout.cell_count != layout.positions.size();
  for (size_t i = 0; i < layout.positions.size(); ++i) {
    const std::optional<size_t>& position = layout.positions[i];
    if (position != i) shape.has_other_columns = true;
    if (!position) continue;
    const uint64_t capacity = CapacityOf(columns[*position].type);
    const ColumnType type = ColumnsOf(layout.table)[i].type;
    if (type == ColumnType::kKeyText) shape.text_characters_max = capacity;
    if (type == ColumnType::kBlob && (shape.blob_bytes_max == 0 || capacity < shape.blob_bytes_max))
      shape.blob_bytes_max = capacity;
  }
}

void TableBuilder::NotePresent(const RowLayout& layout) {
  tables_.shape(layout.table).is_present = true;
  for (size_t i = 0; i < layout.positions.size(); ++i) {
    if (!layout.positions[i]) tables_.missing_columns.insert(QualifiedColumn(layout.table, i));
  }
}

Status TableBuilder::Add(const RowLayout& layout, Cells& cells) {
  Reader row(*this, layout, cells);
  switch (layout.table) {
    case Table::kServerInfo:
      tables_.servers.push_back(
          {layout.positions[0] ? row.Int(0) : 1, row.Text(1), row.BlobOrEmpty(2), row.Int(3)});
      break;
    case Table::kClients:
      tables_.clients.push_back({row.Text(0), row.Text(1), row.BlobOrEmpty(2)});
      break;
    case Table::kChannels:
      tables_.channels.push_back(
          {row.Int(0), row.Text(1), row.Uint(2), row.Int(3), row.Int(4), row.Int(5), row.Bool(6)});
      break;
    case Table::kSubscriptions:
      tables_.subscriptions.push_back(
          {row.Int(0), row.Uint(1), row.Uint(2), row.Blob(3), row.Bool(4)});
      break;
    case Table::kSubsPending:
      tables_.pending.push_back({row.Uint(0), row.Uint(1), row.Uint(2), row.Uint(3),
                                 row.BlobOrEmpty(4), row.BlobOrEmpty(5)});
      break;
    case Table::kStoreLock:
      tables_.locks.push_back({row.Text(0), row.Uint(1)});
      break;
    case Table::kMessages:
      ATREST_CHECK(false);
  }
  bytes_held_ += kRowOverheadBytes;
  for (const Cell& cell : cells) bytes_held_ += cell.bytes.size();
  if (bytes_held_ <= kSmallTablesBytesMax) return row.status();
  return Status(Code::kUnsupported, "the tables other than Messages hold more than " +
                                        std::to_string(kSmallTablesBytesMax >> 20) + " MiB");
}

Result<MessageRow> TableBuilder::ToMessage(const RowLayout& layout, Cells& cells) {
  Reader row(*this, layout, cells);
  const MessageRow message{row.Int(0), row.Uint(1), row.Nullable<int64_t>(2),
                           row.Nullable<int64_t>(3), row.View(4)};
  ATREST_TRY(row.status());
  return message;
}

}  // namespace atrest::stores::sql
