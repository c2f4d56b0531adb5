#include "harness/cli/root.h"

#include <sys/auxv.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "harness/cli/command.h"

namespace atrest::cli {
namespace {

namespace fs = std::filesystem;

bool IsRoot(const fs::path& path) {
  std::error_code ignored;
  return fs::exists(path / "scenarios" / "requirements.json", ignored) &&
         fs::exists(path / "fixtures", ignored);
}

std::string Upwards(fs::path path) {
  for (;; path = path.parent_path()) {
    if (IsRoot(path)) return path.string();
    if (path == path.parent_path()) return "";
  }
}

// What `cmake --install` put beside this program; "" if it was not installed. It is found from
// where the program stands, so the tree may have been moved.
std::string Installed() {
  const std::string program = OwnDirectory();
  if (program.empty()) return "";
  const fs::path data = (fs::path(program) / ATREST_INSTALLED_DATA).lexically_normal();
  return IsRoot(data) ? data.string() : "";
}

// The portable archive starts the dynamic loader as a program, so /proc/self/exe is the loader.
// Its launcher passes its own path as the program's name. In other builds the result is "".
std::string PortableLauncher() {
  const bool is_portable = ::getauxval(AT_BASE) == 0 && program_invocation_name[0] == '/';
  return is_portable ? program_invocation_name : "";
}

}  // namespace

std::string OwnRoot() {
  const std::string installed = Installed();
  return installed.empty() && !OwnDirectory().empty() ? Upwards(OwnDirectory()) : installed;
}

std::string FindRoot(const std::string& given) {
  if (!given.empty()) {
    if (IsRoot(given)) return given;
    throw CommandError{ExitCode::kUsage, given + " holds no scenarios/ and fixtures/"};
  }
  std::error_code error;
  std::string found = Upwards(fs::current_path(error));
  if (found.empty()) found = OwnRoot();
  if (found.empty()) {
    throw CommandError{
        ExitCode::kUsage,
        "no scenarios/ and fixtures/ here or above: name their directory with --root"};
  }
  return found;
}

std::string OwnProgram() {
  const std::string launcher = PortableLauncher();
  return launcher.empty() ? "/proc/" + std::to_string(::getpid()) + "/exe" : launcher;
}

std::string OwnDirectory() {
  const fs::path launcher = PortableLauncher();
  if (!launcher.empty()) return launcher.parent_path().string();
  std::error_code error;
  const fs::path program = fs::read_symlink("/proc/self/exe", error);
  return error ? "" : program.parent_path().string();
}

}  // namespace atrest::cli
