#include "harness/drivers/process/temporary_folder.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <system_error>

#include "harness/drivers/process/absolute_path.h"
#include "harness/drivers/process/disk_watch.h"

namespace atrest::driver {

std::string TemporaryParent() {
  const char* const given = std::getenv("TMPDIR");
  return given == nullptr || *given == '\0' ? "/tmp" : AsAbsolutePath(given);
}

Result<std::string> MakeTemporaryFolder(const std::string& parent) {
  std::string path = AsAbsolutePath(parent) + "/atrest-XXXXXX";
  if (::mkdtemp(path.data()) != nullptr) return path;
  const int error = errno;
  NoteFileError(parent, error);
  return Status(Code::kIo, "cannot make a directory " + path + ": " + std::strerror(error));
}

Result<TemporaryFolder> TemporaryFolder::Make(const std::string& parent) {
  auto path = MakeTemporaryFolder(parent);
  if (!path.ok()) return path.status();
  TemporaryFolder folder;
  folder.path_ = std::move(path).value();
  return folder;
}

TemporaryFolder::~TemporaryFolder() {
  if (path_.empty()) return;
  (void)ProbeDisks();
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

}  // namespace atrest::driver
