// The mirrors and sourcing streams of a rehearsal. The files tell how far each has copied its
// origins. A server resumes the copying only some time after its start, so a rehearsal waits for
// that, and can then tell a message that is copied a second time from one that was still due.
// Origins in other accounts or domains are out of its reach.
// A stream without a record from a source has had all that is older than its own last message.
// Errors: those of reading files. Threads: several may call SourceFinder::Add at once.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/jetstream/origins.h"
#include "harness/tools/rehearse/jetstream/config.h"
#include "harness/tools/rehearse/node_group.h"
#include "harness/tools/rehearse/plan.h"

namespace atrest::rehearse {

struct CopyingStream {
  stores::jetstream::Place last = {};  // Its last message, even if that is removed.
  // The position of each is the last sequence there that the stream has already had.
  std::vector<stores::jetstream::Origin> origins = {};
};
using CopyingStreams = std::map<std::string, CopyingStream>;  // By the names in Contents.

// The name in Contents of the ORIGIN of STREAM.
std::string NameOfOrigin(const std::string& stream, const stores::jetstream::Origin& origin);

class SourceFinder {
 public:
  // Takes one replica of a stream.
  void Add(const stores::jetstream::StreamBlocks& blocks,
           const stores::jetstream::StreamScan& scan);
  // COPIES are the stores in which the origins are looked for.
  Result<CopyingStreams> Finish(const Folders& copies, const stores::NamedKeys& keys);

 private:
  std::mutex mutex_;
  CopyingStreams streams_;
};

// Waits, for at most LIMIT, until STREAMS are in contact with their origins and have stopped
// growing. Returns those that have not made contact, unless the server gives a reason.
std::set<std::string> AwaitSources(NodeGroup& nodes, const Logins& logins,
                                   const CopyingStreams& streams, NodeGroup::Duration limit);

}  // namespace atrest::rehearse
