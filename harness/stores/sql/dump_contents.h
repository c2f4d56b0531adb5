// Collects the tables that a reader finds in a dump. A dump may hold several databases and schemas,
// with tables of other applications, some of which have the same names as the store's.
// Errors: a bad row counts only if its schema turns out to be the store. Threads: none shared.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/sql/message_spool.h"
#include "harness/stores/sql/table_builder.h"

namespace atrest::stores::sql {

struct TableName {
  std::string qualifier;  // The schema in PostgreSQL, and the database in MySQL; it may be empty.
  std::string name;
};

// Where the rows of one statement go.
struct RowTarget {
  size_t store = 0;
  RowLayout layout = {};
};

// What a reader knows about the end of its dump.
enum class DumpEnd { kVerified, kUnmarked };

class DumpContents {
 public:
  // SPOOL is borrowed.
  DumpContents(Dialect dialect, MessageSpool& spool) : dialect_(dialect), spool_(spool) {}

  Dialect dialect() const { return dialect_; }
  // These apply to the tables that follow.
  void set_database(std::string database) { database_ = std::move(database); }
  void set_default_schema(std::string schema) { default_schema_ = std::move(schema); }
  void set_encoding(TextEncoding encoding) { encoding_ = encoding; }

  // Whether NAME is called like a table of the store, or is a partition of one.
  bool IsStoreTable(const TableName& name) const { return Resolve(name).has_value(); }
  // Whether both are tables of one store.
  bool AreOfOneStore(const TableName& one, const TableName& other) const;
  // Whether rows were read for this table of a store, or for a store in this database or schema.
  bool HasRows(const TableName& name) const;
  bool HasRowsIn(const std::string& database_or_schema) const;
  // Whether NAME, in the store's own spelling, is a table of the store and was not declared with
  // the columns of another application.
  bool ExpectsStoreColumns(const TableName& name) const;

  void Declare(const TableName& name, const DeclaredColumns& columns);
  void AddPartition(const TableName& parent, const TableName& partition);
  // Records that the dump has a section for the rows of the table, which may be empty.
  void NoteData(const TableName& name);
  // Records that only some rows of the last such section were dumped.
  void NoteFilter();
  // Records a statement that was not understood. It may have held rows of any store, or only of the
  // store that has the table NAME.
  void NoteUnknownStatement(const std::string& place);
  void NoteUnknownStatement(const TableName& name, const std::string& place);
  // Counts bytes that are neither boilerplate nor rows of any store.
  void AddForeign(uint64_t bytes) { foreign_bytes_ += bytes; }
  // Makes the store of the table unreadable.
  void Refuse(const TableName& name, const Status& why);

  // COLUMNS is the column list of the statement; it may be empty. Returns nothing for a table that
  // is not the store's.
  std::optional<RowTarget> TargetOf(const TableName& name, const DeclaredColumns& columns);
  // OFFSET is the place in the dump, for errors. This fails only if the spool does.
  Status Add(const RowTarget& target, Cells& cells, uint64_t offset);

  struct Chosen {
    size_t store;  // For MessageSpool::Key.
    Tables tables;
    uint64_t foreign_bytes;  // They include the rows of the other stores.
  };
  // Returns the only store, or the one whose database or schema is called WANTED.
  Result<Chosen> Choose(const std::string& wanted, DumpEnd end);

 private:
  struct Space {
    std::string database;
    std::string schema;
    TableBuilder builder;
    std::array<std::optional<RowLayout>, kTableCount> declared = {};
    std::array<bool, kTableCount> is_foreign = {};
    std::array<bool, kTableCount> has_data = {};
    std::array<bool, kTableCount> has_rows = {};
    bool is_server_after_messages = false;
    Status status = {};
    uint64_t value_bytes = 0;  // Of the standard columns.

    std::string name() const;
    bool IsStore() const;
  };
  using Path = std::array<std::string, 3>;  // The database, the schema and the table.

  Path PathOf(const TableName& name) const;
  std::optional<std::pair<Path, Table>> Resolve(const TableName& name) const;
  size_t SpaceAt(const Path& path);
  const Space* FindSpace(const Path& path) const;
  bool IsMiscased(const std::string& name, Table table) const;
  void NoteSpelling(Space& space, const std::string& name, Table table) const;
  void MarkDoubts(Space& space, DumpEnd end) const;

  const Dialect dialect_;
  MessageSpool& spool_;
  std::string database_;
  std::string default_schema_ = "public";
  TextEncoding encoding_ = TextEncoding::kUtf8;
  std::map<Path, Path> parents_;  // By partition.
  std::map<std::pair<std::string, std::string>, size_t> space_numbers_;
  std::vector<Space> spaces_;
  std::optional<std::pair<size_t, Table>> last_section_;
  std::string unknown_statement_place_;
  uint64_t foreign_bytes_ = 0;
};

}  // namespace atrest::stores::sql
