// Where the export of a bucket goes: JSON lines and, if a folder was asked for, a file for each
// value or object. The names of keys and objects are users' text, and none leads out of the folder.
// Errors: as output.h. An unfinished folder is removed. Threads: one.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "harness/tools/export/output.h"
#include "harness/tools/export/sinks.h"

namespace atrest::exporting {

class BucketOutput {
 public:
  // Writes only lines. FILES is borrowed.
  BucketOutput(env::FileSystem& files, std::unique_ptr<Output> lines)
      : files_(files), lines_(std::move(lines)) {}
  // The lines go to the file LINES in FOLDER, which gets its name when everything is in it.
  static Result<std::unique_ptr<BucketOutput>> ToFolder(env::FileSystem& files,
                                                        const std::string& folder,
                                                        const std::string& lines, SyncTree sync);
  ~BucketOutput();
  BucketOutput(const BucketOutput&) = delete;
  BucketOutput& operator=(const BucketOutput&) = delete;

  Status WriteLine(std::string_view line) { return lines_->Write(line); }
  Status Finish();

  // The rest REQUIRES has_files(). A draft is a numbered file that has no name yet.
  bool has_files() const { return !folder_.empty(); }
  Status AppendToDraft(uint64_t draft, ByteView bytes);
  // Gives the draft, which may be empty, the path DIRECTORY/NAME or, if that is unsafe or taken, an
  // escaped form of NAME in DIRECTORY. DIRECTORY must be safe. Returns the path within the folder.
  Result<std::string> Publish(uint64_t draft, const std::string& directory,
                              const std::string& name);

 private:
  std::string PathOf(const std::string& within) const;
  std::string DraftPath(uint64_t draft) const;
  bool MakeRoomFor(const std::string& within);

  env::FileSystem& files_;
  std::unique_ptr<Output> lines_;
  std::string folder_;
  std::string partial_;  // Where the folder is written.
  SyncTree sync_;
  bool is_unfinished_ = false;
};

}  // namespace atrest::exporting
