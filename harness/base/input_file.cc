#include "harness/base/input_file.h"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <map>
#include <memory>

#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::input {
namespace {

constexpr size_t kPipeChunkBytes = 4096;

Status InputFailure(const std::string& operation, const std::string& path) {
  return {Code::kIo, operation + " " + path + ": " + std::strerror(errno)};
}

bool IsPipe(const std::string& path) {
  struct stat file = {};
  return ::stat(path.c_str(), &file) == 0 && (S_ISFIFO(file.st_mode) || S_ISCHR(file.st_mode));
}

Result<Bytes> ReadToEnd(const std::string& path, uint64_t limit) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "rbe"),
                                                             std::fclose);
  if (file == nullptr) return InputFailure("open", path);
  Bytes bytes;
  while (bytes.size() <= limit) {
    const size_t before = bytes.size();
    bytes.resize(before + kPipeChunkBytes);
    bytes.resize(before + std::fread(bytes.data() + before, 1, kPipeChunkBytes, file.get()));
    if (std::ferror(file.get()) != 0) return InputFailure("read", path);
    if (std::feof(file.get()) != 0 && bytes.size() <= limit) return bytes;
  }
  return Status(Code::kCorrupt,
                "read " + path + ": it has more than " + std::to_string(limit) + " bytes");
}

}  // namespace

Result<Bytes> ReadFile(const std::string& path, uint64_t limit) {
  static std::map<std::string, Bytes> pipes;
  if (const auto known = pipes.find(path); known != pipes.end()) return known->second;
  if (!IsPipe(path)) {
    env::PosixFileSystem files;
    return env::ReadWhole(files, path, limit);
  }
  ATREST_ASSIGN(const Bytes bytes, ReadToEnd(path, limit));
  return pipes[path] = bytes;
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
