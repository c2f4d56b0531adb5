// All that a target writes, for the disk oracle: the files of its store wherever they are, what a
// process has deleted but still holds open, and its output. The driver's own channel is left out.
// Ownership: the driver is borrowed.
// Errors and threads: as stores/file_tree.h.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/server/driver.h"
#include "harness/stores/file_tree.h"

namespace atrest::judge {

class DiskTree : public stores::Tree {
 public:
  // What the target wrote to its output streams and logged, as one file.
  static constexpr char kOutput[] = "(output)";

  explicit DiskTree(driver::Driver& driver) : driver_(driver) {}

  // More of the target's log and output.
  void AddOutput(const verdict::Observation& seen);
  // If this is called after every step, files that no recorded call has changed are not read again.
  void NoteWrites(const verdict::Observation& seen);

  Result<std::vector<stores::TreeEntry>> List() override;
  Result<Bytes> Read(const stores::TreeEntry& entry, uint64_t from) override;
  // The large files of an unknown format are listed and read in their condensed form. This turns a
  // position in what was read into the offset in the file.
  uint64_t FileOffset(const std::string& path, uint64_t position) const;

 private:
  void Open();
  void Condense(std::vector<stores::TreeEntry>& entries);
  void StampByContents(std::vector<stores::TreeEntry>& entries);

  driver::Driver& driver_;
  std::string ignored_;
  std::unique_ptr<stores::Tree> files_;  // from the first look on: a cluster has its nodes by then
  stores::PosixTree* posix_ = nullptr;   // files_, if they are on disk
  Bytes output_;
  std::map<std::string, std::pair<uint64_t, uint64_t>> stamps_;  // Of the times and the contents.
  std::map<std::string, std::string> condensed_;                 // By path, as of the last listing.
  bool knows_layout_ = true;
  bool is_recorded_ = false;
  bool has_gaps_ = false;
};

}  // namespace atrest::judge
