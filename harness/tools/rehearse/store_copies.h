// Copies of stores that a server may do anything to. What is given is only read. Where the file
// system can share blocks between files the copies take no room; elsewhere one that does not fit is
// refused before it begins.
// Errors: kInvalid for what cannot be copied as it is, kIo from the disk.
// Ownership: the copies are removed with this object, and when the next ones are made.
// Threads: one, and the workers that it is given.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/drivers/process/temporary_folder.h"
#include "harness/tools/rehearse/plan.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

class StoreCopies {
 public:
  struct Wanted {
    std::string from;    // a folder
    std::string within;  // where in the copy its contents are to be: "" or "jetstream"
    // Whether a symbolic link is copied as a link to a copy of its target. Otherwise it is refused.
    bool follows_links = false;
  };
  StoreCopies(std::vector<Wanted> stores, stores::Workers workers, const Progress& progress);

  // New ones, in place of the last: a folder for each store. They lie in the folder for temporary
  // files.
  Result<std::vector<std::string>> Make();

  // Of what was copied.
  uint64_t bytes() const { return bytes_; }

 private:
  Result<std::vector<std::string>> CopyOnce(bool& has_changed);
  Status CheckRoom(uint64_t needed) const;

  const std::vector<Wanted> stores_;
  stores::Workers workers_;
  driver::TemporaryFolder folder_;
  uint64_t bytes_ = 0;
};

}  // namespace atrest::rehearse
