// Applies recorded file system calls to an image of the store, and keeps for each file the version
// that a power loss may leave instead of the current one. These rules decide when data is safe:
// - A sync, or a synchronous write, saves the data of that file and of no other.
// - A truncation sets the size even if the data is lost.
// - Truncating a file to 0 bytes, writing it and closing it saves its data.
// - On ext4, but not on XFS, renaming a file over an existing name saves its data first.
// Errors: kUnsupported, with the reason, for a call whose effect cannot be modelled.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "harness/conformance/cases/crash/image.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/recording.h"
#include "reference/base/status.h"

namespace atrest::crash {

class DiskReplay {
 public:
  struct File {
    std::string bytes = {};
    std::optional<std::string> safe = {};  // It has no value while all of `bytes` is safe.
    bool is_saved_by_close = false;
    uint64_t changes = 0;  // It grows whenever `bytes` or `safe` changes.
  };
  using Files = std::map<std::string, std::shared_ptr<File>>;

  // All of BASE is safe.
  DiskReplay(const Image& base, verdict::CrashModel model);

  // Failed calls, and calls that do not concern the store, change nothing.
  Status Apply(const verdict::FileCall& call);

  const Files& files() const { return files_; }
  const std::set<std::string>& directories() const { return directories_; }
  // The store as a running program sees it.
  Image Current() const;

 private:
  std::shared_ptr<File> Find(const verdict::FileCall& call);
  Status Change(const verdict::FileCall& call);
  Status Name(const verdict::FileCall& call);
  void MoveDirectory(const std::string& from, const std::string& to);

  const verdict::CrashModel model_;
  Files files_;
  std::set<std::string> directories_;
  std::map<uint64_t, std::shared_ptr<File>> by_number_;  // Also files without a name in the store.
};

// Whether CALL makes data of the store safe, and with it all earlier changes to directories.
bool IsSync(const verdict::FileCall& call);

}  // namespace atrest::crash
