#include "harness/stores/sql/pg_archive.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <utility>

#include "harness/stores/sql/boilerplate.h"
#include "harness/stores/sql/script_reader.h"
#include "reference/base/assign.h"

namespace atrest::stores::sql {
namespace {

constexpr int kArchiveMinorFirst = 12;
constexpr int kArchiveMinorLast = 16;
constexpr int64_t kArchiveStringBytesMax = 64 << 20;
constexpr int64_t kArchiveEntriesMax = 2'000'000;
constexpr size_t kArchiveIntBytes = 5;
constexpr size_t kPgTarBlockBytes = 512;
constexpr size_t kTarSizeOffset = 124;
constexpr size_t kTarSizeBytes = 12;

enum ArchiveFormat { kCustomArchive = 1, kTarArchive = 3, kDirectoryArchive = 5 };
enum ArchiveBlock { kTableBlock = 1, kLargeObjectsBlock = 3 };
enum ArchiveMethod { kUncompressedMethod = 0, kGzipMethod = 1, kZstdMethod = 3 };
constexpr int kEntryWithoutData = 3;

// An entry of the table of contents that has data.
struct DataEntry {
  bool is_wanted = false;  // The data is the rows of one of the store's tables.
  TableName table = {};
  std::string copy_statement = {};  // Empty if the data is INSERT statements.
  std::string file = {};            // In the tar and directory formats.
};

// Reads the integers and strings of an archive. After a failure they are all zero or empty.
class ArchiveFields {
 public:
  explicit ArchiveFields(DumpInput& input) : input_(input) {}

  int Byte() {
    if (!status_.ok()) return 0;
    const std::string_view next = input_.Peek();
    if (next.empty()) {
      status_ = input_.Truncated("before all of its tables were read");
      return 0;
    }
    input_.Skip(1);
    return static_cast<uint8_t>(next[0]);
  }

  int64_t Int() {
    const int sign = Byte();
    if (sign > 1) Fail();
    int64_t value = 0;
    for (int shift = 0; shift < 32; shift += 8) value |= int64_t{Byte()} << shift;
    return !status_.ok() ? 0 : sign == 0 ? value : -value;
  }

  std::optional<std::string> String() {
    const int64_t length = Int();
    if (length > kArchiveStringBytesMax) Fail();
    if (length < 0 || !status_.ok()) return std::nullopt;
    std::string text;
    if (!input_.Take(static_cast<uint64_t>(length), &text))
      status_ = input_.Truncated("in its table of contents");
    return text;
  }
  std::string Text() { return String().value_or(""); }

  void SkipInts(int count) {
    for (int i = 0; i < count; ++i) Int();
  }

  void Fail() {
    if (!status_.ok()) return;
    status_ = Status(Code::kCorrupt,
                     "the archive is damaged near byte " + std::to_string(input_.offset()));
  }
  const Status& status() const { return status_; }

 private:
  DumpInput& input_;
  Status status_;
};

bool IsPostgresBoilerplate(std::string_view script) {
  return script.empty() || IsBoilerplateScript(Dialect::kPostgres, script);
}

Status ReadToEnd(DumpInput& input, DumpContents& contents) {
  contents.AddForeign(input.Drain());
  return input.status();
}

Status ReadStatements(const std::string& text, DumpContents& contents) {
  DumpInput input(FromText(text));
  return ReadScript(input, contents).status();
}

// Reads the data of an entry as the script that pg_restore would make of it.
Status ReadEntryData(const DataEntry& entry, DumpInput& data, DumpContents& contents) {
  if (!entry.is_wanted) return ReadToEnd(data, contents);
  DumpInput statement(FromText(entry.copy_statement));
  DumpInput script([&](std::span<char> into) {
    return statement.Peek().empty() ? data.Read(into) : statement.Read(into);
  });
  return ReadScript(script, contents, entry.table).status();
}

class TableOfContents {
 public:
  TableOfContents(DumpInput& input, DumpContents& contents)
      : input_(input), fields_(input), contents_(contents) {}

  Status Read(bool is_custom) {
    is_custom_ = is_custom;
    ATREST_TRY(ReadHeader());
    const uint64_t list_offset = input_.offset();
    list_head_ = input_.Peek(kArchiveIntBytes).substr(0, kArchiveIntBytes);
    const int64_t count = fields_.Int();
    if (count < 0 || count > kArchiveEntriesMax) fields_.Fail();
    for (int64_t i = 0; i < count && fields_.status().ok(); ++i) ATREST_TRY(ReadEntry());
    list_bytes_ = input_.offset() - list_offset;
    return fields_.status();
  }

  // If its output is redirected to a file, pg_dump can append the entries again (sql.md 10).
  Status SkipRepeatedEntries() {
    const std::string_view head = input_.Peek(kArchiveIntBytes).substr(0, kArchiveIntBytes);
    if (head.empty() || !list_head_.starts_with(head)) return Status();
    std::string list;
    if (!input_.Take(list_bytes_, &list))
      return input_.Truncated("in its second table of contents");
    DumpInput input(FromText(list));
    TableOfContents again(input, contents_);
    again.minor_ = minor_;
    again.offset_bytes_ = offset_bytes_;
    for (int64_t left = again.fields_.Int(); left > 0 && again.fields_.status().ok(); --left) {
      const std::string definition = again.ReadFields().definition;
      if (!IsPostgresBoilerplate(definition)) contents_.AddForeign(definition.size());
    }
    if (!again.fields_.status().ok() || !input.Peek().empty()) contents_.AddForeign(list.size());
    return Status();
  }

  Compression compression() const { return compression_; }
  // By the ID of the entry.
  std::map<int64_t, DataEntry>& entries() { return entries_; }

 private:
  struct Entry {
    int64_t id = 0;
    bool has_data = false;
    std::string kind = {};
    std::string definition = {};
    DataEntry data = {};
  };

  // Reads a string, which is foreign unless IS_EXPECTED holds for it.
  std::string Text(bool (*is_expected)(std::string_view)) {
    std::string text = fields_.Text();
    if (!is_expected(text)) contents_.AddForeign(text.size());
    return text;
  }

  void SkipNames(int count) {
    for (int i = 0; i < count; ++i) Text(IsObjectName);
  }

  Status ReadHeader() {
    if (!input_.SkipIf(kArchiveMagic)) fields_.Fail();
    const int major = fields_.Byte();
    minor_ = fields_.Byte();
    fields_.Byte();
    ATREST_TRY(fields_.status());
    if (major != 1 || minor_ < kArchiveMinorFirst || minor_ > kArchiveMinorLast) {
      return Status(Code::kUnsupported,
                    "the archive has the unknown version " + std::to_string(major) + "." +
                        std::to_string(minor_) +
                        " (1.12 to 1.16 are known); convert it with `pg_restore -f dump.sql`");
    }
    const int int_bytes = fields_.Byte();
    offset_bytes_ = fields_.Byte();
    const int format = fields_.Byte();
    if (is_custom_ && (format == kTarArchive || format == kDirectoryArchive))
      return Status(Code::kInvalid, "this is only the table of contents; name its directory");
    if (int_bytes != 4 || (format == kCustomArchive) != is_custom_) fields_.Fail();
    // Before version 1.15 there is only a level of gzip.
    const int method = minor_ >= 15 ? fields_.Byte() : static_cast<int>(fields_.Int() != 0);
    if (method == kGzipMethod) {
      compression_ = Compression::kDeflate;
    } else if (method == kZstdMethod) {
      compression_ = Compression::kZstd;
    } else if (method != kUncompressedMethod) {
      return Status(Code::kUnsupported,
                    "the archive is compressed with a method other than gzip and zstd, such as "
                    "lz4; convert it with `pg_restore -f dump.sql`");
    }
    fields_.SkipInts(7);  // The time of the dump.
    contents_.set_database(Text(IsObjectName));
    Text(IsPostgresVersion);  // Of the server.
    Text(IsPostgresVersion);  // Of pg_dump.
    return fields_.status();
  }

  Entry ReadFields() {
    Entry entry{fields_.Int(), fields_.Int() != 0};
    TableName& table = entry.data.table;
    SkipNames(2);  // Object IDs.
    table.name = fields_.Text();
    entry.kind = fields_.Text();
    if (!IsBoilerplateEntry(table.name, entry.kind))
      contents_.AddForeign(table.name.size() + entry.kind.size());
    fields_.SkipInts(1);  // The section.
    entry.definition = fields_.Text();
    Text(IsPostgresBoilerplate);  // The DROP statement.
    entry.data.copy_statement = Text(IsPostgresBoilerplate);
    table.qualifier = Text(IsObjectName);
    SkipNames(minor_ >= 14 ? 2 : 1);         // The tablespace and the access method.
    fields_.SkipInts(minor_ >= 16 ? 1 : 0);  // The kind of relation.
    SkipNames(2);                            // The owner, and whether rows have object IDs.
    for (int64_t i = 0; i < kArchiveEntriesMax; ++i) {
      const std::optional<std::string> dependency = fields_.String();
      if (!dependency) break;
      if (!IsObjectName(*dependency)) contents_.AddForeign(dependency->size());
    }
    if (is_custom_) {
      entry.has_data = fields_.Byte() != kEntryWithoutData;
      for (int i = 0; i < offset_bytes_; ++i) fields_.Byte();
    } else {
      entry.data.file = Text(IsObjectName);
    }
    return entry;
  }

  Status ReadEntry() {
    auto [id, has_data, kind, definition, entry] = ReadFields();
    ATREST_TRY(fields_.status());
    const TableName& table = entry.table;
    if (!table.qualifier.empty()) contents_.set_default_schema(table.qualifier);
    if (kind == "TABLE" || kind == "TABLE ATTACH" || kind == "ENCODING") {
      ATREST_TRY(ReadStatements(definition, contents_));
    } else if (!IsPostgresBoilerplate(definition)) {
      contents_.AddForeign(definition.size());
    }
    entry.is_wanted = kind == "TABLE DATA" && contents_.IsStoreTable(table);
    if (entry.is_wanted) contents_.NoteData(table);
    if (entry.is_wanted && !has_data) fields_.Fail();
    if (has_data) entries_[id] = entry.is_wanted ? std::move(entry) : DataEntry();
    return Status();
  }

  DumpInput& input_;
  ArchiveFields fields_;
  DumpContents& contents_;
  bool is_custom_ = true;
  int minor_ = 0;
  int offset_bytes_ = 0;
  Compression compression_ = Compression::kNone;
  std::string list_head_;  // The first bytes of the list of entries, and its length.
  uint64_t list_bytes_ = 0;
  std::map<int64_t, DataEntry> entries_;
};

// Joins the chunks of a data block, each of which follows its length.
DumpInput::Pull ChunksOf(DumpInput& input) {
  return [&input, left = int64_t{0}](std::span<char> into) mutable -> Result<size_t> {
    if (left == 0) {
      ArchiveFields fields(input);
      left = fields.Int();
      if (left < 0) fields.Fail();
      ATREST_TRY(fields.status());
    }
    auto read = PartOf(input, static_cast<uint64_t>(left))(into);
    if (read.ok()) left -= static_cast<int64_t>(read.value());
    return read;
  };
}

Status ReadTableBlock(DumpInput& input, const DataEntry& entry, Compression compression,
                      DumpContents& contents, ExpansionBudget& budget) {
  DumpInput chunks(ChunksOf(input));
  if (entry.is_wanted) {
    DumpInput data(Decompressed(chunks, compression, budget));
    ATREST_TRY(ReadEntryData(entry, data, contents));
  }
  return ReadToEnd(chunks, contents);
}

// The name of the file shows its compression, because users compress or unpack such files later.
Status ReadEntryFile(const FileOpener& open, const DataEntry& entry, DumpContents& contents,
                     ExpansionBudget& budget) {
  constexpr std::pair<const char*, Compression> kEndings[] = {
      {"", Compression::kNone}, {".gz", Compression::kDeflate}, {".zst", Compression::kZstd}};
  for (const auto& [ending, compression] : kEndings) {
    auto file = open(entry.file + ending);
    if (file.status().code() == Code::kNotFound) continue;
    ATREST_TRY(file.status());
    DumpInput stored(std::move(file).value());
    DumpInput data(Decompressed(stored, compression, budget));
    return ReadEntryData(entry, data, contents);
  }
  return Status(Code::kNotFound,
                "the file " + entry.file + " with the rows of " + entry.table.name + " is missing");
}

struct TarMember {
  std::string name;  // It is empty at the end of the archive.
  uint64_t size = 0;
};

// Returns the number of bytes that pg_dump would not have written in a tar header.
size_t ForeignBytesInTarHeader(std::string header) {
  constexpr std::string_view kNumberBytes("0123456789 \0", 12);
  for (const std::string_view word :
       {"toc.dat", "restore.sql", ".dat", "ustar", "postgres", "postgres"}) {
    const size_t at = header.find(word);
    if (at != std::string::npos) header.replace(at, word.size(), word.size(), '\0');
  }
  size_t count = 0;
  for (size_t at = 0; at < header.size(); ++at) {
    const bool is_binary_size = at >= kTarSizeOffset && at < kTarSizeOffset + kTarSizeBytes &&
                                (header[kTarSizeOffset] & 0x80) != 0;
    if (!is_binary_size && !kNumberBytes.contains(header[at])) ++count;
  }
  return count;
}

// The script that restores the other members has no rows of its own.
Status ReadRestoreScript(DumpInput& data, DumpContents& contents) {
  std::string script;
  data.Take(kArchiveStringBytesMax, &script);
  if (!IsPostgresBoilerplate(script)) contents.AddForeign(script.size());
  return ReadToEnd(data, contents);
}

Result<TarMember> ReadPgTarHeader(DumpInput& input, DumpContents& contents) {
  std::string zeros;
  std::string header;
  const uint64_t padding =
      (kPgTarBlockBytes - input.offset() % kPgTarBlockBytes) % kPgTarBlockBytes;
  if (!input.Take(padding, &zeros) || !input.Take(kPgTarBlockBytes, &header))
    return input.Truncated("before the end of its tar archive");
  std::erase(zeros, '\0');
  contents.AddForeign(zeros.size() + ForeignBytesInTarHeader(header));
  TarMember member{header.substr(0, header.find('\0'))};
  const char* size = header.data() + kTarSizeOffset;
  // A size of 8 GiB or more is binary instead of octal.
  if ((*size & 0x80) != 0) {
    member.size = LoadBe64(reinterpret_cast<const uint8_t*>(size) + 4);
  } else {
    std::from_chars(size, size + kTarSizeBytes, member.size, 8);
  }
  return member;
}

}  // namespace

bool IsTarArchive(std::string_view head) {
  return head.starts_with(std::string(kTocFile) + '\0') && head.size() > kPgTarBlockBytes &&
         head.substr(kPgTarBlockBytes).starts_with(kArchiveMagic);
}

Status ReadCustomArchive(DumpInput& input, DumpContents& contents, ExpansionBudget& budget) {
  TableOfContents toc(input, contents);
  ATREST_TRY(toc.Read(true));
  // The offsets of the blocks are unset if pg_dump wrote to a pipe, so they are read in order.
  ArchiveFields fields(input);
  for (auto& entries = toc.entries(); !entries.empty();) {
    const int type = fields.Byte();
    const auto entry = entries.extract(fields.Int());
    if (entry.empty() || (type != kTableBlock && type != kLargeObjectsBlock)) fields.Fail();
    ATREST_TRY(fields.status());
    if (type == kTableBlock) {
      ATREST_TRY(ReadTableBlock(input, entry.mapped(), toc.compression(), contents, budget));
      continue;
    }
    if (entry.mapped().is_wanted) fields.Fail();
    while (fields.Int() != 0)
      ATREST_TRY(ReadTableBlock(input, DataEntry(), Compression::kNone, contents, budget));
  }
  ATREST_TRY(fields.status());
  ATREST_TRY(toc.SkipRepeatedEntries());
  return ReadToEnd(input, contents);
}

Status ReadTarArchive(DumpInput& input, DumpContents& contents) {
  ATREST_ASSIGN(const TarMember first, ReadPgTarHeader(input, contents));
  DumpInput toc_file(PartOf(input, first.size));
  TableOfContents toc(toc_file, contents);
  ATREST_TRY(toc.Read(false));
  ATREST_TRY(ReadToEnd(toc_file, contents));
  std::map<std::string, DataEntry> wanted;
  for (const auto& [id, entry] : toc.entries()) {
    if (entry.is_wanted) wanted[entry.file] = entry;
  }
  for (bool has_ended = false; !has_ended;) {
    ATREST_ASSIGN(const TarMember member, ReadPgTarHeader(input, contents));
    has_ended = member.name.empty();
    DumpInput data(PartOf(input, member.size));
    const auto entry = wanted.extract(member.name);
    if (entry.empty() && member.name == "restore.sql")
      ATREST_TRY(ReadRestoreScript(data, contents));
    ATREST_TRY(ReadEntryData(entry.empty() ? DataEntry() : entry.mapped(), data, contents));
  }
  return wanted.empty() ? ReadToEnd(input, contents)
                        : input.Truncated("before all of its tables were read");
}

Status ReadDirectoryArchive(const FileOpener& open, DumpContents& contents,
                            ExpansionBudget& budget) {
  ATREST_ASSIGN(auto pull, open(kTocFile));
  DumpInput toc_file(std::move(pull));
  TableOfContents toc(toc_file, contents);
  ATREST_TRY(toc.Read(false));
  ATREST_TRY(ReadToEnd(toc_file, contents));
  for (const auto& [id, entry] : toc.entries()) {
    if (!entry.is_wanted) continue;
    if (entry.file.empty() || entry.file.find_first_not_of("0123456789.dat") != std::string::npos)
      return Status(Code::kCorrupt, "the table of contents names a file outside the archive");
    ATREST_TRY(ReadEntryFile(open, entry, contents, budget));
  }
  return Status();
}

}  // namespace atrest::stores::sql
