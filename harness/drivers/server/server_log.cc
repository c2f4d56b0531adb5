#include "harness/drivers/server/server_log.h"

#include <algorithm>
#include <utility>

namespace atrest::driver {
namespace {

constexpr const char* kLevels[] = {"INF", "DBG", "WRN", "ERR", "FTL", "TRC"};

struct Parts {
  std::string level;  // "" for a line that is no log line
  std::string text;
};

Parts Split(const std::string& line) {
  if (!line.starts_with('[')) return {"", line};
  for (const char* level : kLevels) {
    const std::string tag = std::string(" [") + level + "] ";
    const size_t at = line.find(tag);
    // Behind process and time, and not somewhere in the text.
    if (at != std::string::npos && at <= sizeof "[4194304] 2026/01/02 03:04:05.678901")
      return {level, line.substr(at + tag.size())};
  }
  return {"", line};
}

}  // namespace

std::string WithoutRecoveryNote(std::string line) {
  if (!line.starts_with("panic: ") || !line.ends_with(']')) return line;
  const size_t note = line.rfind(" [recovered");
  if (note != std::string::npos && line.find(']', note) == line.size() - 1) line.resize(note);
  return line;
}

void ServerLog::Append(const std::string& text) {
  unfinished_ += text;
  size_t begin = 0;
  for (size_t end; (end = unfinished_.find('\n', begin)) != std::string::npos; begin = end + 1)
    AddLine(unfinished_.substr(begin, end - begin));
  unfinished_.erase(0, begin);
}

void ServerLog::AddLine(const std::string& line) {
  Parts parts = Split(line);
  if (parts.level.empty()) {
    if (plain_.empty()) plain_ = WithoutRecoveryNote(line);
    return;
  }
  texts_.push_back(parts.text);
  const bool is_own = parts.text.starts_with(prefix_);
  if (is_own) parts.text.erase(0, prefix_.size());
  if (parts.level == "FTL" && fatal_.empty()) fatal_ = parts.text;
  if (is_own) new_.push_back({parts.level, parts.text});
}

std::vector<verdict::LogLine> ServerLog::Take() {
  texts_.clear();
  return std::exchange(new_, {});
}

bool ServerLog::Saw(const std::string& text) const {
  return std::ranges::any_of(
      texts_, [&](const std::string& line) { return line.find(text) != std::string::npos; });
}

}  // namespace atrest::driver
