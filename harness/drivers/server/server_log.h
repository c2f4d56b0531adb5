// The log of a server program as observations: lines of
//   [pid] 2026/01/02 03:04:05.678901 [ERR] STREAM: text
// without everything before the text. A server that writes no such lines may use one of the other
// formats in log_formats.h. For drivers of server programs.
// Threads: one.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/scenario/verdict/observation.h"

namespace atrest::driver {

// Returns the first line of a Go panic without the note that it was recovered on the way, whose
// wording depends on the version of Go. Any other line is returned unchanged.
std::string WithoutRecoveryNote(std::string line);

class ServerLog {
 public:
  // PREFIX: what the texts of the server's own lines begin with; others are its broker's.
  explicit ServerLog(std::string prefix = "STREAM: ") : prefix_(std::move(prefix)) {}

  // Adds what the program wrote; a line counts once it is ended.
  void Append(const std::string& text);
  // The same for its standard output, where only lines with a level count.
  void AppendStandardOutput(const std::string& text);
  // The server's own lines since the last call, without the prefix.
  std::vector<verdict::LogLine> Take();
  // The text of the first FTL line ever; else the last error in another format; else, for a program
  // that could not start, the first line of all that has no level: what it told its user. "" if
  // there is none of these.
  const std::string& Complaint() const;
  // Whether any line had the format of the NATS servers.
  bool has_nats_format() const { return has_nats_format_; }
  // Whether any line shows that a server ran. A shell or a container engine only reports errors.
  bool shows_server() const { return has_nats_format_ || has_information_; }
  // Whether it has logged why it ends.
  bool HasFatal() const { return !fatal_.empty(); }
  // Whether a line with TEXT in it was ever logged.
  bool Saw(const std::string& text) const;

 private:
  void AddLines(std::string& unfinished, const std::string& text, bool keeps_plain);
  void AddLine(const std::string& line, bool keeps_plain);

  const std::string prefix_;
  std::string unfinished_;
  std::string unfinished_output_;
  bool has_nats_format_ = false;
  bool has_information_ = false;
  bool has_prefix_ = false;
  std::vector<verdict::LogLine> new_;
  std::vector<std::string> texts_;  // of all lines, until Take is called
  std::string fatal_;
  std::string other_error_;
  std::string plain_;
};

}  // namespace atrest::driver
