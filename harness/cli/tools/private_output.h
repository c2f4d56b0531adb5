// Guards the output of a command that may write decrypted messages. While the object lives, new
// files and directories are private to the user, and a signal that ends the process first names
// the incomplete output, so that plaintext is never left behind unannounced.
// Threads: one object at a time, created before any other thread.
#pragma once

#include <sys/types.h>

#include <array>
#include <csignal>
#include <string>

namespace atrest::cli {

class PrivateOutput {
 public:
  PrivateOutput();
  ~PrivateOutput();
  PrivateOutput(const PrivateOutput&) = delete;
  PrivateOutput& operator=(const PrivateOutput&) = delete;

  // PATH is where the output lies until it is complete. It need not exist yet. Call this once.
  void NameOnInterrupt(const std::string& path);
  // For a command that writes no files: the signal prints ADVICE instead. Call only one of the two.
  void SayOnInterrupt(const std::string& advice);

 private:
  static constexpr std::array kSignals = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
  void CatchSignals();
  static void Interrupted(int signal);

  const mode_t previous_mask_;
  std::array<struct sigaction, kSignals.size()> previous_actions_ = {};
  std::string path_;
  std::string notice_;
};

}  // namespace atrest::cli
