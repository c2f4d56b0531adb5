// The folder beside a new store for the bytes that a rescue could not place in it. Each stretch is
// a file, and index.jsonl says where it comes from. The folder exists only if there are such bytes.
// Errors: a Status of the disk. Ownership: FILES is borrowed. Threads: one.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "harness/stores/source.h"
#include "harness/stores/store.h"
#include "harness/tools/common/message_selection.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/rescue/report.h"

namespace atrest::rescue {

class LostAndFound {
 public:
  // DIRECTORY must not exist, or be empty.
  LostAndFound(env::FileSystem& files, std::string directory,
               const selection::MessageSelection& selection)
      : files_(files), directory_(std::move(directory)), selection_(selection) {}

  // Saves the bytes of SOURCE that PLACE describes, unless they are all zeros, or the selection
  // applies to the stream: they might be those of a message that is to be dropped. STORE is named
  // as the user gave it.
  Status Save(const std::string& store, const stores::Unread& place, stores::Source& source,
              bool was_decrypted);
  // Gives the folder its name, and mentions it in REPORT. SAVED is the result of the calls of Save.
  // A failure does not cost the new store: it only becomes a part of the report.
  void Finish(Status saved, Report& report);

 private:
  env::FileSystem& files_;
  const std::string directory_;
  const selection::MessageSelection& selection_;
  std::unique_ptr<OutFolder> out_;
  std::unique_ptr<env::File> index_;
  uint64_t saved_ = 0;
  uint64_t saved_bytes_ = 0;
  uint64_t withheld_ = 0;
  uint64_t omitted_ = 0;
  bool has_decrypted_ = false;
};

}  // namespace atrest::rescue
