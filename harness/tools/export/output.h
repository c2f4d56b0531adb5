// Where an export writes: bytes to a stream, or to a file that has its name only when all is in it.
// What an interrupted export leaves is called NAME.partial, so that nothing half-written looks
// whole; after a failure it is removed.
// Errors: Status, also for a name that is taken: nothing is overwritten.
// Threads: one.
#pragma once

#include <cstdio>
#include <memory>
#include <string>
#include <string_view>

#include "reference/env/env.h"

namespace atrest::exporting {

inline constexpr char kPartial[] = ".partial";

// Fails if PATH or PATH.partial is there.
Status CheckIsFree(env::FileSystem& files, const std::string& path);
// Gives PATH.partial, which is whole, its name. It stays where PATH was made by somebody meanwhile.
Status TakeName(env::FileSystem& files, const std::string& path);

// The same for a FOLDER, which may also be an empty volume. PARTIAL is where it is written.
std::string PartialFolderOf(env::FileSystem& files, const std::string& folder);
Status CheckFolderIsFree(env::FileSystem& files, const std::string& folder);
Status FinishFolder(env::FileSystem& files, const std::string& partial, const std::string& folder);

class Output {
 public:
  virtual ~Output() = default;
  virtual Status Write(std::string_view bytes) = 0;
  virtual Status Finish() = 0;
};

// STREAM is borrowed.
std::unique_ptr<Output> MakeStreamOutput(std::FILE* stream);
Result<std::unique_ptr<Output>> MakeFileOutput(env::FileSystem& files, const std::string& path);

}  // namespace atrest::exporting
