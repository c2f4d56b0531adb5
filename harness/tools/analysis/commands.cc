#include "harness/tools/analysis/commands.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "harness/base/shell_word.h"
#include "harness/stores/archive/mounts.h"

namespace atrest::analysis {
namespace {

constexpr std::string_view kConfigOption = "--config ";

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

bool IsConfig(const std::string& source) { return source.starts_with(kConfigOption); }

// The configurations come last, unless MORE replaces them.
std::string CommandText(std::string_view verb, const std::string& store,
                        const std::vector<std::string>& key_sources, std::string_view more) {
  std::string text = "atrest " + std::string(verb) + " " + PathWord(store);
  std::string configs;
  for (const std::string& source : key_sources)
    (IsConfig(source) ? configs : text) += " " + KeyOption(source);
  if (!more.contains(kConfigOption)) text += configs;
  return more.empty() ? text : text + " " + std::string(more);
}

}  // namespace

Commands::Commands(const std::string& store, const std::vector<keys::GivenKey>& keys)
    : store_(store) {
  while (store_.size() > 1 && store_.ends_with('/')) store_.pop_back();
  for (const keys::GivenKey& key : keys) {
    // One file can supply two keys.
    if (!IsConfig(key.source) || !std::ranges::contains(key_sources_, key.source))
      key_sources_.push_back(key.source);
  }
  key_sources_of_node_ = key_sources_;
}

Commands Commands::OfNode(const std::string& directory, const std::string& key_name,
                          const std::string& config) const {
  Commands own = *this;
  own.node_ = directory;
  std::vector<std::string>& sources = own.key_sources_of_node_;
  const auto is_own = [&](const std::string& source) {
    return config.empty() ? key_name.contains("(" + source + ")")
                          : source == std::string(kConfigOption) + config;
  };
  const auto found = std::ranges::find_if(sources, is_own);
  // `rescue` prefers the first configuration that fits.
  if (found != sources.end() && IsConfig(*found)) {
    std::rotate(sources.begin(), found, found + 1);
  } else if (found != sources.end() && own.is_of_node()) {
    std::erase_if(sources, IsConfig);
  }
  return own;
}

std::string Commands::Of(std::string_view verb, std::string_view more) const {
  return CommandText(verb, store_, key_sources_, more);
}

std::string Commands::OfOneNode(std::string_view verb, std::string_view more) const {
  return CommandText(verb, is_of_node() ? store_ + "/" + node_ : store_, key_sources_of_node_,
                     more) +
         target_;
}

std::string Commands::Rescue(std::string_view more) const {
  std::string suffix = (is_of_node() ? "." + node_ : "") + ".rescued";
  std::ranges::replace(suffix, '/', '.');
  const bool has_key =
      std::ranges::any_of(key_sources_of_node_, IsConfig) || more.contains("--new-key-file");
  return OfOneNode("rescue", "--out " + Beside(suffix) + (has_key ? "" : new_key_) +
                                 (more.empty() ? "" : " ") + std::string(more));
}

std::string Commands::Reseal(std::string_view more) const { return OfOneNode("reseal", more); }

std::string Commands::RescueForSingleServer() const {
  const std::string key = std::ranges::any_of(key_sources_, IsConfig) ? "" : new_key_;
  return Of("rescue", "--out " + Beside(".rescued") + key + " --single-server") + target_;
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
