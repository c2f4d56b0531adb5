#include "harness/stores/sql/dump_rows.h"

#include <cstdlib>
#include <list>
#include <utility>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/archive/packing.h"
#include "harness/stores/sql/coverage.h"
#include "harness/stores/sql/dump_contents.h"
#include "harness/stores/sql/pg_archive.h"
#include "harness/stores/sql/schema.h"
#include "harness/stores/sql/script_reader.h"
#include "reference/base/assign.h"

namespace atrest::stores::sql {
namespace {

constexpr size_t kDumpHeadBytes = 16 << 10;
// A compressed archive is sometimes compressed once more.
constexpr int kCompressedLayersMax = 2;

// A file without its compression, its byte order mark and any password prompt before the dump.
class PlainDump {
 public:
  // BUDGET is borrowed.
  PlainDump(DumpInput::Pull bytes, ExpansionBudget& budget) {
    layers_.emplace_back(std::move(bytes));
    for (int i = 0; i < kCompressedLayersMax && CompressionOf(input()) != Compression::kNone; ++i)
      layers_.emplace_back(Decompressed(input(), CompressionOf(input()), budget));
    if (input().SkipIf("\xFF\xFE")) {
      layers_.emplace_back(FromUtf16(input(), false));
    } else if (input().SkipIf("\xFE\xFF")) {
      layers_.emplace_back(FromUtf16(input(), true));
    }
    input().SkipIf("\xEF\xBB\xBF");
    input().SkipIf("Enter password: ");
  }

  DumpInput& input() { return layers_.back(); }
  std::string_view head() { return input().Peek(kDumpHeadBytes).substr(0, kDumpHeadBytes); }
  bool IsArchive() { return head().starts_with(kArchiveMagic) || IsTarArchive(head()); }

 private:
  std::list<DumpInput> layers_;  // Each reads from the one before it.
};

class DumpRows : public RowsWithCoverage {
 public:
  DumpRows(env::FileSystem& files, const DumpOptions& options)
      : spool_(files, TemporaryDirectory(options), options.buffer_bytes) {}

  MessageSpool& spool() { return spool_; }

  Status Finish(DumpContents& contents, const ExpansionBudget& budget, const std::string& schema,
                DumpEnd end, std::string description) {
    ATREST_ASSIGN(DumpContents::Chosen chosen, contents.Choose(schema, end));
    store_ = chosen.store;
    coverage_ = {budget.decompressed_size(), chosen.foreign_bytes + budget.ignored()};
    tables_ = std::move(chosen.tables);
    tables_.description = std::move(description);
    return spool_.Finish();
  }

  const Tables& tables() const override { return tables_; }
  Result<Coverage> ReadCoverage() override { return coverage_; }

  Status ReadMessages(int64_t channel, uint64_t first_sequence,
                      const MessageRowVisitor& visit) override {
    return spool_.ReadAscending({store_, channel}, first_sequence, visit);
  }

  Status ListMessages(int64_t channel, const MessageSizeVisitor& visit) override {
    return spool_.ReadDescending({store_, channel}, [&](const MessageRow& row) {
      visit(row, row.data ? row.data->size() : 0);
      return Status();
    });
  }

 private:
  static std::string TemporaryDirectory(const DumpOptions& options) {
    if (!options.temporary_directory.empty()) return options.temporary_directory;
    const char* directory = std::getenv("TMPDIR");
    return directory != nullptr && *directory != '\0' ? directory : "/tmp";
  }

  MessageSpool spool_;
  size_t store_ = 0;
  Tables tables_;
  Coverage coverage_;
};

Result<DumpInput::Pull> BytesOfFile(env::FileSystem& files, const std::string& path,
                                    const DumpOptions& options, ExpansionBudget& budget) {
  ATREST_ASSIGN(const std::shared_ptr<env::File> file,
                files.Open(path, env::FileSystem::Mode::kRead));
  ATREST_ASSIGN(const uint64_t size, file->Size());
  budget.AddStored(size);
  options.on_progress(0, size);
  return DumpInput::Pull([file, size, offset = uint64_t{0},
                          on_progress = options.on_progress](std::span<char> into) mutable {
    auto read = file->ReadAt(offset, {reinterpret_cast<uint8_t*>(into.data()), into.size()});
    if (read.ok()) offset += read.value();
    if (offset <= size) on_progress(offset, size);
    return read;
  });
}

// Whatever has no known size counts as one byte, so that it is not overlooked.
void AddOtherFiles(const std::string& directory, const std::set<std::string>& opened,
                   ExpansionBudget& budget) {
  const auto entries = archive::OpenTree(directory)->List();
  if (!entries.ok()) return budget.AddIgnored(1);
  for (const TreeEntry& entry : entries.value()) {
    if (entry.kind == TreeEntry::Kind::kDirectory || opened.contains(entry.path)) continue;
    budget.AddStored(entry.size);
    budget.AddIgnored(entry.kind == TreeEntry::Kind::kStored ? entry.size : 1);
  }
}

Result<std::unique_ptr<Rows>> ReadDumpDirectory(env::FileSystem& files, const std::string& path,
                                                const DumpOptions& options) {
  auto rows = std::make_unique<DumpRows>(files, options);
  DumpContents contents(Dialect::kPostgres, rows->spool());
  ExpansionBudget budget;
  std::set<std::string> opened;
  const auto open = [&](const std::string& name) {
    opened.insert(name);
    return BytesOfFile(files, path + "/" + name, options, budget);
  };
  ATREST_TRY(ReadDirectoryArchive(open, contents, budget));
  AddOtherFiles(path, opened, budget);
  ATREST_TRY(
      rows->Finish(contents, budget, options.schema, DumpEnd::kVerified, "a pg_dump archive"));
  return std::unique_ptr<Rows>(std::move(rows));
}

// Only a pipe reaches this point, because a file is recognised before it is opened.
Status NotADump(std::string_view head) {
  const archive::Packing packing = archive::PackingOf(head);
  if (packing == archive::Packing::kTar || packing == archive::Packing::kS2) {
    return Status(Code::kInvalid,
                  "this is an archive, which cannot be read from a pipe; save it as a file, and "
                  "name that file. Only an SQL dump can come from a pipe");
  }
  ATREST_TRY(archive::RefuseOtherPacking(head));
  return Status(Code::kInvalid,
                "this is not a dump of PostgreSQL or MySQL. A store or its archive cannot come "
                "from a pipe");
}

Result<std::unique_ptr<Rows>> ReadDumpFile(env::FileSystem& files, DumpInput::Pull bytes,
                                           const DumpOptions& options, ExpansionBudget& budget) {
  PlainDump dump(std::move(bytes), budget);
  const bool is_archive = dump.IsArchive();
  const auto dialect = is_archive ? Dialect::kPostgres : DialectOfScript(dump.head());
  if (!dialect) {
    ATREST_TRY(dump.input().status());
    return NotADump(dump.head());
  }
  auto rows = std::make_unique<DumpRows>(files, options);
  DumpContents contents(*dialect, rows->spool());
  DumpEnd end = DumpEnd::kVerified;
  if (!is_archive) {
    ATREST_ASSIGN(end, ReadScript(dump.input(), contents));
  } else if (IsTarArchive(dump.head())) {
    ATREST_TRY(ReadTarArchive(dump.input(), contents));
  } else {
    ATREST_TRY(ReadCustomArchive(dump.input(), contents, budget));
  }
  ATREST_TRY(rows->Finish(
      contents, budget, options.schema, end,
      is_archive ? "a pg_dump archive" : std::string("a ") + NameOf(*dialect) + " dump"));
  return std::unique_ptr<Rows>(std::move(rows));
}

}  // namespace

bool IsDump(env::FileSystem& files, const std::string& path) {
  // A dump is recognised however low the limit is.
  constexpr uint64_t kRecognitionBytes = 1 << 20;
  ExpansionBudget budget(kRecognitionBytes);
  const std::string toc = path + "/" + kTocFile;
  auto bytes = BytesOfFile(files, files.Exists(toc) ? toc : path, {}, budget);
  if (!bytes.ok()) return false;
  PlainDump dump(std::move(bytes).value(), budget);
  return dump.IsArchive() || DialectOfScript(dump.head()).has_value();
}

Result<std::unique_ptr<Rows>> ReadDump(env::FileSystem& files, DumpInput::Pull bytes,
                                       const DumpOptions& options) {
  ExpansionBudget budget;
  // The size is not known in advance, so the bytes that have arrived stand for it.
  auto counted = [&budget, pull = std::move(bytes)](std::span<char> into) {
    auto read = pull(into);
    if (read.ok()) budget.AddStored(read.value());
    return read;
  };
  return ReadDumpFile(files, std::move(counted), options, budget);
}

Result<std::unique_ptr<Rows>> OpenDump(env::FileSystem& files, const std::string& path,
                                       const DumpOptions& options) {
  const auto read = [&]() -> Result<std::unique_ptr<Rows>> {
    if (files.Exists(path + "/" + kTocFile)) return ReadDumpDirectory(files, path, options);
    ExpansionBudget budget;
    ATREST_ASSIGN(auto bytes, BytesOfFile(files, path, options, budget));
    return ReadDumpFile(files, std::move(bytes), options, budget);
  };
  auto rows = read();
  options.on_progress(1, 1);
  if (!rows.ok()) return rows.status().WithPrefix(path + ": ");
  return rows;
}

}  // namespace atrest::stores::sql
