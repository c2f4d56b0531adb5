// The consumers of a stream in the new store, with their positions: of several copies, the one that
// came furthest.
// Errors: a Status of the disk; what cannot be had back is in the outcome.
// Ownership: all is borrowed. Threads: none shared.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/common/jetstream/sealer.h"
#include "harness/tools/common/jetstream/stream_copy.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/rescue/report.h"

namespace atrest::rescue {

class ConsumerRescue {
 public:
  struct Options {
    JetstreamSealer* sealer;
    stores::Cipher cipher;
    bool is_sealed;
    bool is_single_server;
    std::string account;
    std::string stream;
    std::string folder;  // of the stream
  };
  ConsumerRescue(OutFolder& out, const std::vector<const StreamCopy*>& copies, Options options)
      : out_(out), copies_(copies), options_(std::move(options)) {}

  // Adds to OUTCOME what became of each.
  Status Run(Rescued& outcome);

 private:
  Status WriteOne(const std::string& name, Rescued& outcome);

  OutFolder& out_;
  const std::vector<const StreamCopy*>& copies_;
  const Options options_;
};

}  // namespace atrest::rescue
