// A stream as a rescue would write it, for the verbs that send it somewhere other than a new store.
// Ownership: the copies belong to the JetstreamRescue that has planned it. Threads: values.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/copies/jetstream/stream_output.h"

namespace atrest::rescue {

struct RecoveredStream {
  std::string account = {};
  std::string name = {};
  std::vector<const StreamCopy*> copies = {};  // A MergedCursor reads the messages from these.
  WrittenStream contents = {};
  analysis::Releases releases = {};  // Those that can have written it.
  stores::jetstream::Doubts doubts = {};

  // The name under which reports list the stream.
  std::string shown() const { return account + "/" + name; }
};

}  // namespace atrest::rescue
