// Programs that forked workers have started and leave behind where they are killed in the middle of
// their work. Only then are they adopted: nobody would take note of the end of all that the targets
// of a long run leave, and each would keep its place among the system's processes.
// Errors: where the system does not let us adopt them, the guardian of each worker ends its own.
// Threads: REQUIRES that the process has one.
#pragma once

#include <sys/types.h>

#include <set>

namespace atrest::runner {

class Orphans {
 public:
  Orphans();
  // Adopts no more.
  ~Orphans();
  Orphans(const Orphans&) = delete;
  Orphans& operator=(const Orphans&) = delete;

  // From now on the orphans of our workers become children of this process.
  static void Adopt();
  // Waits a little for children that came to us since this object was made, then kills them.
  // REQUIRES: nothing of this process waits for a child that it has started since.
  void End() const;

 private:
  int was_reaper_ = 0;
  std::set<pid_t> before_;
};

}  // namespace atrest::runner
