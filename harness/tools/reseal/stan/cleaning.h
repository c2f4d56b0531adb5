// Removes what no server reads from the records that reseal copies, because it would stay in
// plaintext.
// Errors: a Status of the disk. Threads: none shared.
#pragma once

#include <string>

#include "harness/stores/stan/record_schema.h"
#include "harness/tools/reseal/reseal.h"

namespace atrest::reseal {

class RecordCleaner {
 public:
  // Returns RECORD itself, or a copy without foreign fields that is valid until the next call.
  ByteView Clean(ByteView record, const stores::RecordSchema& schema);
  bool has_removed() const { return has_removed_; }

 private:
  stores::RecordParts parts_;
  Bytes cleaned_;
  bool has_removed_ = false;
};

void NoteCleaned(Work& work, const std::string& path);
// Writes CLEANED as the copy of FILE, whose contents are ORIGINAL, and reads it back.
Status PutCleaned(Work& work, const stores::TreeEntry& file, ByteView original,
                  const Bytes& cleaned);
// REQUIRES: FILE is not damaged.
Status CopyJournal(Work& work, const stores::TreeEntry& file, stores::Journal journal);

}  // namespace atrest::reseal
