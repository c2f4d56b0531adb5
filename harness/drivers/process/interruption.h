// Whether somebody asks this process to end early, by Ctrl-C or a CI system that cancels its job: a
// run then writes its reports of what was done. Its forked workers hear it as well.
// While an object lives, SIGINT, SIGTERM and SIGHUP are noted instead of ending the process; the
// third of them ends it all the same.
// Threads: one object at a time; Signal and IsUrgent from anywhere.
#pragma once

#include <array>
#include <csignal>

namespace atrest::runner {

class Interruption {
 public:
  Interruption();
  ~Interruption();
  Interruption(const Interruption&) = delete;
  Interruption& operator=(const Interruption&) = delete;

  // The first signal that came; 0 for none.
  static int Signal();
  // Another one came since: nobody wants to wait.
  static bool IsUrgent();
  // Ends this process by SIGNAL, as the shell that waits for it expects.
  [[noreturn]] static void EndBy(int signal);

 private:
  static constexpr std::array kSignals = {SIGINT, SIGTERM, SIGHUP};
  std::array<struct sigaction, kSignals.size()> before_ = {};
};

}  // namespace atrest::runner
