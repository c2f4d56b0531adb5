// Reads the archives of pg_dump (sql.md 10): the custom format, and the tar and directory formats,
// which have the same table of contents. Archive versions 1.12 to 1.16 are known.
// Errors: kCorrupt for an archive that is cut short or malformed, and kUnsupported for an unknown
// version or compression method. Threads: none shared.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "harness/stores/sql/dump_contents.h"
#include "harness/stores/sql/dump_input.h"

namespace atrest::stores::sql {

inline constexpr std::string_view kArchiveMagic = "PGDMP";
inline constexpr char kTocFile[] = "toc.dat";

bool IsTarArchive(std::string_view head);

Status ReadCustomArchive(DumpInput& input, DumpContents& contents, ExpansionBudget& budget);
Status ReadTarArchive(DumpInput& input, DumpContents& contents);

// Opens a file of the directory. It fails with kNotFound if there is none of that name.
using FileOpener = std::function<Result<DumpInput::Pull>(const std::string& name)>;
Status ReadDirectoryArchive(const FileOpener& open, DumpContents& contents,
                            ExpansionBudget& budget);

}  // namespace atrest::stores::sql
