#include "harness/tools/analysis/commands.h"

#include <filesystem>
#include <system_error>

#include "harness/base/shell_word.h"
#include "harness/stores/archive/mounts.h"

namespace atrest::analysis {
namespace {

constexpr std::string_view kConfigOption = " --config ";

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
  std::string config;  // One file can supply two keys. It is named once, and last.
  for (const keys::GivenKey& key : keys) {
    const std::string option = " " + KeyOption(key.source);
    if (option.starts_with(kConfigOption)) {
      config = option;
    } else {
      key_options_ += option;
    }
  }
  key_options_ += config;
}

std::string Commands::Of(std::string_view verb, std::string_view more) const {
  const std::string rest = more.empty() ? "" : " " + std::string(more);
  const bool has_config = rest.find(kConfigOption) != std::string::npos;
  return "atrest " + std::string(verb) + " " + PathWord(store_) +
         (has_config ? key_options_.substr(0, key_options_.rfind(kConfigOption)) : key_options_) +
         rest;
}

std::string Commands::Rescue(std::string_view more) const {
  return Of("rescue",
            "--out " + Beside(".rescued") + (more.empty() ? "" : " ") + std::string(more));
}

std::string WithRescueForReseal(std::string command) {
  constexpr std::string_view kReseal = "atrest reseal ";
  if (command.starts_with(kReseal)) command.replace(0, kReseal.size(), "atrest rescue ");
  return command;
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
