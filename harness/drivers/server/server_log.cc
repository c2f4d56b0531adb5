#include "harness/drivers/server/server_log.h"

#include <algorithm>
#include <utility>

#include "harness/drivers/server/log_formats.h"

namespace atrest::driver {

std::string WithoutRecoveryNote(std::string line) {
  if (!line.starts_with("panic: ") || !line.ends_with(']')) return line;
  const size_t note = line.rfind(" [recovered");
  if (note != std::string::npos && line.find(']', note) == line.size() - 1) line.resize(note);
  return line;
}

void ServerLog::Append(const std::string& text) { AddLines(unfinished_, text, true); }

void ServerLog::AppendStandardOutput(const std::string& text) {
  AddLines(unfinished_output_, text, false);
}

void ServerLog::AddLines(std::string& unfinished, const std::string& text, bool keeps_plain) {
  unfinished += text;
  size_t begin = 0;
  for (size_t end; (end = unfinished.find('\n', begin)) != std::string::npos; begin = end + 1)
    AddLine(unfinished.substr(begin, end - begin), keeps_plain);
  unfinished.erase(0, begin);
}

void ServerLog::AddLine(const std::string& line, bool keeps_plain) {
  auto parsed = ParseNatsLogLine(line);
  has_nats_format_ = has_nats_format_ || parsed;
  // In the log of a NATS server, any other line is part of a dump or a stack trace.
  if (!has_nats_format_) parsed = ParseOtherLogLine(line);
  if (!parsed) {
    if (keeps_plain && plain_.empty()) plain_ = WithoutRecoveryNote(line);
    return;
  }
  texts_.push_back(parsed->text);
  const bool is_prefixed = parsed->text.starts_with(prefix_);
  if (is_prefixed) parsed->text.erase(0, prefix_.size());
  has_prefix_ = has_prefix_ || is_prefixed;
  has_information_ = has_information_ || parsed->level == "INF";
  if (parsed->level == "FTL" && fatal_.empty()) fatal_ = parsed->text;
  if (parsed->level == "ERR" && !has_nats_format_) other_error_ = parsed->text;
  if (is_prefixed || (!has_nats_format_ && !has_prefix_)) new_.push_back(*std::move(parsed));
}

const std::string& ServerLog::Complaint() const {
  if (!fatal_.empty()) return fatal_;
  return other_error_.empty() ? plain_ : other_error_;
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
