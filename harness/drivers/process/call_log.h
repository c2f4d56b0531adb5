// Collects the file system calls of all processes of one target, across its restarts, until the
// driver takes them. The tracer (syscall_tracer.h) fills it.
// Errors: none. What exceeds a bound is left out, and the recording says so.
// Threads: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/scenario/verdict/recording.h"
#include "reference/base/status.h"

namespace atrest::driver {

class CallLog {
 public:
  // The memory that the calls of one step may take.
  static constexpr size_t kBytesMax = size_t{256} << 20;

  // The reason for Permits if the user does not want a recording.
  static constexpr char kSwitchedOff[] = "--no-recording was given";

  struct Inode {
    uint64_t device = 0;
    uint64_t number = 0;
    uint64_t birth_ns = 0;  // It is 0 if the file system does not keep it.
  };

  // Paths are shown relative to STORE, the target's directory, and SCRATCH, the driver's own.
  CallLog(const std::string& store, const std::string& scratch, size_t bytes_max = kBytesMax);

  // Whether processes may be recorded here. If they may not, because WHY_NOT is not empty or the
  // machine does not permit it, the recording gets a gap that gives the reason.
  bool Permits(const std::string& why_not);

  // Closes and sends are recorded too, which costs time. It fails with the reason if Permits has
  // returned false. REQUIRES: no process is recorded yet.
  Status RecordForCrashes();
  bool is_for_crashes() const { return is_for_crashes_; }

  // The number for FileCall::file. IS_NEW says that the inode has just been created.
  uint64_t NumberOf(const Inode& inode, bool is_new);
  // How many bytes of data a call may have.
  size_t room() const;
  // The paths of CALL are absolute and have no symbolic links.
  void Add(verdict::FileCall call);
  void NoteGap(const std::string& sentence);
  void NoteOverflow();

  // Returns what was added since the previous call.
  std::shared_ptr<const verdict::Recording> Take();

 private:
  struct Known {
    uint64_t number = 0;
    uint64_t birth_ns = 0;
  };

  std::string Shortened(const std::string& path) const;

  const size_t bytes_max_;
  std::vector<std::pair<std::string, std::string>> roots_;  // A directory and its short name.
  std::string why_unrecorded_;
  bool is_for_crashes_ = false;

  mutable std::mutex mutex_;  // It guards the members below.
  verdict::Recording recording_;
  size_t bytes_ = 0;
  std::set<std::string> gaps_;
  std::map<std::pair<uint64_t, uint64_t>, Known> inodes_;
  uint64_t last_number_ = 0;
};

}  // namespace atrest::driver
