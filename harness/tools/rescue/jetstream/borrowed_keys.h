// Tries the key files of one copy of a stream on the files of another. A block keeps its key for
// life, so an older copy can decrypt messages that were written after it was made.
// Ownership: all is borrowed. Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/copies/jetstream/stream_copy.h"
#include "harness/tools/rescue/jetstream/bit_repair.h"

namespace atrest::rescue {

// Puts each key file of LENDER that decrypts an unreadable file of COPY into TREE, and into FILES,
// which lists that tree. Returns a clause for each.
std::vector<std::string> BorrowKeyFiles(const StreamCopy& copy, const StreamCopy& lender,
                                        RepairedTree& tree, std::vector<stores::TreeEntry>& files);

}  // namespace atrest::rescue
