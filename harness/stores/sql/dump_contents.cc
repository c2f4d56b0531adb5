#include "harness/stores/sql/dump_contents.h"

#include <algorithm>

#include "harness/base/text.h"
#include "harness/stores/sql/dump_input.h"
#include "harness/stores/sql/schema.h"
#include "reference/base/utf8.h"

namespace atrest::stores::sql {
namespace {

constexpr size_t kSpacesMax = 10'000;
constexpr size_t kMessageChannelsMax = 1'000'000;

size_t IndexOf(Table table) { return static_cast<size_t>(table); }

}  // namespace

std::string DumpContents::Space::name() const {
  return database + (database.empty() || schema.empty() ? "" : ".") + schema;
}

bool DumpContents::Space::IsStore() const {
  const Tables& tables = builder.tables();
  const bool has_messages = tables.shape(Table::kMessages).is_present;
  return tables.shape(Table::kServerInfo).is_present ||
         (has_messages && (status.ok() || tables.message_count > 0));
}

DumpContents::Path DumpContents::PathOf(const TableName& name) const {
  if (dialect_ == Dialect::kMysql)
    return {name.qualifier.empty() ? database_ : name.qualifier, "", name.name};
  return {database_, name.qualifier.empty() ? default_schema_ : name.qualifier, name.name};
}

std::optional<std::pair<DumpContents::Path, Table>> DumpContents::Resolve(
    const TableName& name) const {
  Path path = PathOf(name);
  if (const auto parent = parents_.find(path); parent != parents_.end()) path = parent->second;
  // MySQL has the names in lower case on some systems.
  const std::string folded = dialect_ == Dialect::kMysql ? ToLower(path[2]) : path[2];
  for (const Table table : kTables) {
    if (folded == ToLower(NameOf(table))) return std::pair(path, table);
  }
  return std::nullopt;
}

size_t DumpContents::SpaceAt(const Path& path) {
  if (spaces_.size() == kSpacesMax) {
    spaces_.back().status = Status(Code::kUnsupported, "the dump has too many schemas");
    return spaces_.size() - 1;
  }
  const auto [at, is_new] = space_numbers_.try_emplace({path[0], path[1]}, spaces_.size());
  if (is_new) spaces_.push_back({path[0], path[1], TableBuilder(dialect_)});
  return at->second;
}

const DumpContents::Space* DumpContents::FindSpace(const Path& path) const {
  const auto found = space_numbers_.find({path[0], path[1]});
  return found == space_numbers_.end() ? nullptr : &spaces_[found->second];
}

bool DumpContents::IsMiscased(const std::string& name, Table table) const {
  return dialect_ == Dialect::kMysql && name != NameOf(table);
}

void DumpContents::NoteSpelling(Space& space, const std::string& name, Table table) const {
  if (IsMiscased(name, table)) space.builder.tables().miscased_tables.insert(name);
}

bool DumpContents::AreOfOneStore(const TableName& one, const TableName& other) const {
  const auto first = Resolve(one);
  const auto second = Resolve(other);
  return first && second && first->first[0] == second->first[0] &&
         first->first[1] == second->first[1];
}

bool DumpContents::HasRows(const TableName& name) const {
  const auto found = Resolve(name);
  if (!found || IsMiscased(found->first[2], found->second)) return false;
  const Space* space = FindSpace(found->first);
  return space != nullptr && space->has_rows[IndexOf(found->second)];
}

bool DumpContents::HasRowsIn(const std::string& database_or_schema) const {
  return std::ranges::any_of(spaces_, [&](const Space& space) {
    return space.has_rows[IndexOf(Table::kChannels)] &&
           (space.database == database_or_schema ||
            (space.database == database_ && space.schema == database_or_schema));
  });
}

bool DumpContents::ExpectsStoreColumns(const TableName& name) const {
  const auto found = Resolve(name);
  if (!found || IsMiscased(found->first[2], found->second)) return false;
  const Space* space = FindSpace(found->first);
  return space == nullptr || !space->is_foreign[IndexOf(found->second)];
}

void DumpContents::Declare(const TableName& name, const DeclaredColumns& columns) {
  const auto found = Resolve(name);
  if (!found || found->first != PathOf(name)) return;
  Space& space = spaces_[SpaceAt(found->first)];
  const size_t index = IndexOf(found->second);
  const auto layout = LayoutOf(found->second, columns);
  // Rows without a column list belong to the declaration that precedes them.
  space.is_foreign[index] = !layout;
  if (!layout) return;
  if (space.declared[index]) {
    Refuse(name, Status(Code::kCorrupt, "the file declares the table " + name.name +
                                            " twice, so it seems to hold several dumps"));
  }
  space.declared[index] = layout;
  NoteSpelling(space, found->first[2], found->second);
  space.builder.Declare(*layout, columns);
}

void DumpContents::AddPartition(const TableName& parent, const TableName& partition) {
  if (const auto found = Resolve(parent)) parents_[PathOf(partition)] = found->first;
}

void DumpContents::NoteData(const TableName& name) {
  last_section_.reset();
  const auto found = Resolve(name);
  if (!found) return;
  last_section_ = {SpaceAt(found->first), found->second};
  spaces_[last_section_->first].has_data[IndexOf(found->second)] = true;
}

void DumpContents::NoteFilter() {
  if (!last_section_) return;
  Tables& tables = spaces_[last_section_->first].builder.tables();
  const bool is_messages = last_section_->second == Table::kMessages;
  (is_messages ? tables.may_lack_messages : tables.may_lack_other_rows) = true;
}

void DumpContents::NoteUnknownStatement(const std::string& place) {
  if (unknown_statement_place_.empty()) unknown_statement_place_ = place;
}

void DumpContents::NoteUnknownStatement(const TableName& name, const std::string& place) {
  const auto found = Resolve(name);
  if (!found) return;
  std::string& first = spaces_[SpaceAt(found->first)].builder.tables().unknown_statement_place;
  if (first.empty()) first = place;
}

void DumpContents::Refuse(const TableName& name, const Status& why) {
  const auto found = Resolve(name);
  if (!found) return;
  Space& space = spaces_[SpaceAt(found->first)];
  if (space.status.ok() && !space.is_foreign[IndexOf(found->second)]) space.status = why;
}

std::optional<RowTarget> DumpContents::TargetOf(const TableName& name,
                                                const DeclaredColumns& columns) {
  const auto found = Resolve(name);
  if (!found) return std::nullopt;
  const Table table = found->second;
  const size_t store = SpaceAt(found->first);
  Space& space = spaces_[store];
  if (columns.empty() && space.is_foreign[IndexOf(table)]) return std::nullopt;
  const std::optional<RowLayout> layout =
      columns.empty() ? space.declared[IndexOf(table)].value_or(StandardLayout(table))
                      : LayoutOf(table, columns);
  if (!layout) return std::nullopt;
  NoteSpelling(space, found->first[2], table);
  space.has_rows[IndexOf(table)] = true;
  space.builder.NotePresent(*layout);
  space.builder.set_encoding(encoding_);
  return RowTarget{store, *layout};
}

Status DumpContents::Add(const RowTarget& target, Cells& cells, uint64_t offset) {
  Space& space = spaces_[target.store];
  const auto& positions = target.layout.positions;
  for (size_t i = 0; i < cells.size(); ++i) {
    if (cells[i].kind == Cell::Kind::kNull) continue;
    const bool is_standard = std::ranges::find(positions, std::optional(i)) != positions.end();
    (is_standard ? space.value_bytes : foreign_bytes_) += cells[i].bytes.size();
  }
  if (!space.status.ok()) return Status();
  const auto fail = [&](const Status& status) {
    space.status = status.WithPrefix("near byte " + std::to_string(offset) + ": ");
    return Status();
  };
  if (std::ranges::any_of(cells, [](const Cell& it) { return it.bytes.size() >= kValueBytesMax; }))
    return fail(Status(Code::kUnsupported, "a value is larger than any message can be"));
  if (target.layout.table != Table::kMessages) {
    if (target.layout.table == Table::kServerInfo) space.is_server_after_messages = true;
    const Status added = space.builder.Add(target.layout, cells);
    return added.ok() ? added : fail(added);
  }
  const auto row = space.builder.ToMessage(target.layout, cells);
  if (!row.ok()) return fail(row.status());
  Tables& tables = space.builder.tables();
  space.is_server_after_messages = false;
  ++tables.message_count;
  tables.message_channels.insert(row.value().channel);
  if (tables.message_channels.size() > kMessageChannelsMax)
    return fail(Status(Code::kUnsupported, "the messages belong to too many channels"));
  return spool_.Add(target.store, row.value());
}

void DumpContents::MarkDoubts(Space& space, DumpEnd end) const {
  Tables& tables = space.builder.tables();
  // The dump programs write the tables in alphabetical order, so ServerInfo follows Messages.
  if (end == DumpEnd::kUnmarked) {
    tables.may_lack_other_rows = true;
    tables.may_lack_messages |= !space.is_server_after_messages;
  }
  const auto is_left_out = [&](Table table, bool has_rows) {
    return !has_rows && !space.has_data[IndexOf(table)] &&
           space.has_data[IndexOf(Table::kChannels)];
  };
  tables.may_lack_messages |= is_left_out(Table::kMessages, tables.message_count > 0);
  tables.may_lack_other_rows |= is_left_out(Table::kSubscriptions, !tables.subscriptions.empty()) ||
                                is_left_out(Table::kSubsPending, !tables.pending.empty());
  for (const Table table : kTables) {
    const size_t index = IndexOf(table);
    if (space.has_data[index] && !space.is_foreign[index]) tables.shape(table).is_present = true;
  }
  if (!unknown_statement_place_.empty()) tables.unknown_statement_place = unknown_statement_place_;
  tables.schema = space.schema;
}

Result<DumpContents::Chosen> DumpContents::Choose(const std::string& wanted, DumpEnd end) {
  std::vector<std::string> names;
  std::vector<size_t> matches;
  for (size_t i = 0; i < spaces_.size(); ++i) {
    const Space& space = spaces_[i];
    if (!space.IsStore()) continue;
    names.push_back(space.name());
    const bool is_wanted = wanted.empty() || wanted == space.name() || wanted == space.database ||
                           wanted == space.schema || space.name().empty();
    if (is_wanted) matches.push_back(i);
  }
  if (names.empty()) {
    return Status(Code::kInvalid,
                  end == DumpEnd::kVerified
                      ? "the dump has no tables of NATS Streaming"
                      : "the dump has no tables of NATS Streaming, or it is cut short");
  }
  if (matches.size() != 1) {
    return Status(Code::kInvalid, "the dump has NATS Streaming tables in " + Join(names) +
                                      "; choose one of these with --schema");
  }
  Space& space = spaces_[matches.front()];
  ATREST_TRY(space.status);
  MarkDoubts(space, end);
  uint64_t foreign_bytes = foreign_bytes_;
  for (const Space& other : spaces_) foreign_bytes += &other == &space ? 0 : other.value_bytes;
  return Chosen{matches.front(), std::move(space.builder.tables()), foreign_bytes};
}

}  // namespace atrest::stores::sql
