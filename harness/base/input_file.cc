#include "harness/base/input_file.h"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <map>

#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::input {
namespace {

Status InputFailure(const std::string& operation, const std::string& path) {
  return {Code::kIo, operation + " " + path + ": " + std::strerror(errno)};
}

bool IsPipe(const std::string& path) {
  struct stat file = {};
  return ::stat(path.c_str(), &file) == 0 && (S_ISFIFO(file.st_mode) || S_ISCHR(file.st_mode));
}

}  // namespace

Result<Bytes> ReadFile(env::FileSystem& files, const std::string& path, uint64_t limit) {
  static std::map<std::string, Bytes> pipes;
  if (const auto known = pipes.find(path); known != pipes.end()) return known->second;
  auto bytes = env::ReadWhole(files, path, limit);
  if (bytes.ok() && IsPipe(path)) pipes[path] = bytes.value();
  return bytes;
}

Result<Bytes> ReadFile(const std::string& path, uint64_t limit) {
  env::PosixFileSystem files;
  return ReadFile(files, path, limit);
}

Result<std::string> RereadablePath(const std::string& path, uint64_t limit) {
  if (!IsPipe(path)) return path;
  ATREST_ASSIGN(const Bytes bytes, ReadFile(path, limit));
  // The descriptor stays open until the process ends.
  const int copy = ::memfd_create("atrest-input", MFD_CLOEXEC);
  if (copy < 0 || ::write(copy, bytes.data(), bytes.size()) != static_cast<ssize_t>(bytes.size()))
    return InputFailure("copy", path);
  return "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(copy);
}

}  // namespace atrest::input
