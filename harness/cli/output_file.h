// A file that a verb writes its outcome to: opened before the work that it is about is done, so
// that a path that cannot be written costs none.
// Errors: CommandError (command.h): usage for the path, a failure of ours for a full disk.
// Threads: one.
#pragma once

#include <fstream>
#include <string>

#include "harness/cli/command.h"

namespace atrest::cli {

class OutputFile {
 public:
  // PATH: "" for none; then nothing is written.
  explicit OutputFile(const std::string& path) : path_(path) {
    if (is_wanted()) file_.open(path, std::ios::binary);
    Check(ExitCode::kUsage);
  }

  bool is_wanted() const { return !path_.empty(); }
  std::ostream& out() { return file_; }
  // REST is the last of it.
  void Finish(const std::string& rest = "") {
    if (!is_wanted()) return;
    file_ << rest << std::flush;
    Check(ExitCode::kHarnessFailed);
  }

 private:
  void Check(ExitCode code) const {
    if (!file_) throw CommandError{code, "cannot write " + path_};
  }

  const std::string path_;
  std::ofstream file_;
};

}  // namespace atrest::cli
