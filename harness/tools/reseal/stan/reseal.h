// Reseals the files of NATS Streaming wherever they are in a folder: a store, a Raft log with its
// snapshots, or both. Messages are taken as a server finds them; journals and snapshots, which are
// never sealed, are copied.
// Memory: one slice. Errors and threads: as reseal.h.
#pragma once

#include <vector>

#include "harness/tools/reseal/reseal.h"

namespace atrest::reseal {

bool HasStanFiles(const std::vector<stores::TreeEntry>& files);
Status ResealStan(Work& work);

}  // namespace atrest::reseal
