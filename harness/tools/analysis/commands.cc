#include "harness/tools/analysis/commands.h"

#include <filesystem>
#include <system_error>

#include "harness/base/shell_word.h"
#include "harness/stores/archive/mounts.h"

namespace atrest::analysis {
namespace {

// A source is "--key", or an option followed by the name of a file or variable.
std::string KeyOption(const std::string& source) {
  const size_t blank = source.find(' ');
  if (blank == std::string::npos) return source + " KEY";
  const std::string value = source.substr(blank + 1);
  // The shell's <(...) does not outlive the command that it was given to.
  const bool is_pipe = value.starts_with("/dev/fd/") || value.starts_with("/proc/self/fd/");
  return source.substr(0, blank + 1) + (is_pipe ? "FILE" : report::ShellWord(value));
}

std::string PathWord(const std::string& path) {
  return report::ShellWord(path.starts_with('-') ? "./" + path : path);
}

}  // namespace

Commands::Commands(const std::string& store, const std::vector<keys::GivenKey>& keys)
    : store_(store) {
  while (store_.size() > 1 && store_.ends_with('/')) store_.pop_back();
  for (const keys::GivenKey& key : keys) key_options_ += " " + KeyOption(key.source);
}

std::string Commands::Of(std::string_view verb, std::string_view more) const {
  return "atrest " + std::string(verb) + " " + PathWord(store_) + key_options_ +
         (more.empty() ? "" : " ") + std::string(more);
}

std::string Commands::Rescue(std::string_view more) const {
  return Of("rescue",
            "--out " + Beside(".rescued") + (more.empty() ? "" : " ") + std::string(more));
}

std::string Commands::Export() const { return Of("export", "--out " + Beside(".jsonl")); }

std::string Commands::Path(const std::string& file) const {
  return PathWord(file.empty() ? store_ : store_ + "/" + file);
}

std::string Commands::Beside(std::string_view suffix) const {
  std::filesystem::path path = stores::archive::ArchiveOrPath(store_);
  std::error_code error;
  if (path.filename() == "." || path.filename() == "..") {
    const std::filesystem::path resolved = std::filesystem::canonical(path, error);
    if (!error) path = resolved;
  }
  return PathWord(path.string() + std::string(suffix));
}

}  // namespace atrest::analysis
