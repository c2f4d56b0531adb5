#include "harness/drivers/process/call_log.h"

#include <algorithm>
#include <filesystem>

#include "harness/drivers/process/syscall_tracer.h"
#include "harness/drivers/process/temporary_folder.h"

namespace atrest::driver {
namespace {

constexpr size_t kInodesMax = size_t{1} << 20;

}  // namespace

CallLog::CallLog(const std::string& store, const std::string& scratch, size_t bytes_max)
    : bytes_max_(bytes_max),
      roots_{{store, "."}, {scratch, "<scratch>"}, {TemporaryParent(), "<tmp>"}} {
  for (auto& [directory, name] : roots_) {
    std::error_code error;
    const auto absolute = std::filesystem::absolute(directory, error);
    const auto canonical = std::filesystem::weakly_canonical(absolute, error);
    if (!error) directory = canonical.string();
    if (directory.ends_with('/')) directory.pop_back();
  }
}

bool CallLog::Permits(const std::string& why_not) {
  const std::string why =
      why_not.empty() ? SyscallTracer::RecordingAvailability().message() : why_not;
  if (why.empty()) return true;
  why_unrecorded_ = why;
  NoteGap("File system calls were not recorded (" + why +
          "), so short-lived files and files outside the store were not searched for secrets.");
  return false;
}

Status CallLog::RecordForCrashes() {
  is_for_crashes_ = true;
  if (why_unrecorded_.empty()) return Status();
  return Status(Code::kUnsupported, "file system calls cannot be recorded: " + why_unrecorded_);
}

uint64_t CallLog::NumberOf(const Inode& inode, bool is_new) {
  std::unique_lock lock(mutex_);
  const bool is_full = inodes_.size() >= kInodesMax;
  if (is_full) inodes_.clear();
  Known& known = inodes_[{inode.device, inode.number}];
  if (is_new || known.number == 0 || known.birth_ns != inode.birth_ns)
    known = {++last_number_, inode.birth_ns};
  const uint64_t number = known.number;
  lock.unlock();
  if (is_full) NoteGap("The target used too many files to follow each of them to its end.");
  return number;
}

size_t CallLog::room() const {
  const std::lock_guard lock(mutex_);
  return bytes_max_ - std::min(bytes_, bytes_max_);
}

std::string CallLog::Shortened(const std::string& path) const {
  for (const auto& [directory, name] : roots_) {
    if (path.empty() || !path.starts_with(directory)) continue;
    if (path.size() == directory.size()) return name;
    if (path[directory.size()] != '/') continue;
    return name == "." ? path.substr(directory.size() + 1) : name + path.substr(directory.size());
  }
  return path;
}

void CallLog::Add(verdict::FileCall call) {
  if (room() == 0) return NoteOverflow();
  call.path = Shortened(call.path);
  call.to = Shortened(call.to);
  const std::lock_guard lock(mutex_);
  bytes_ += sizeof call + call.path.size() + call.to.size() + call.data.size();
  recording_.calls.push_back(std::move(call));
}

void CallLog::NoteGap(const std::string& sentence) {
  const std::lock_guard lock(mutex_);
  if (gaps_.insert(sentence).second) recording_.gaps.push_back(sentence);
}

void CallLog::NoteOverflow() {
  NoteGap("The target wrote more than " + std::to_string(bytes_max_ >> 20) +
          " MiB in one step, and the rest of that step was not recorded.");
}

std::shared_ptr<const verdict::Recording> CallLog::Take() {
  const std::lock_guard lock(mutex_);
  bytes_ = 0;
  return std::make_shared<const verdict::Recording>(std::exchange(recording_, {}));
}

}  // namespace atrest::driver
