// Writes the Raft groups of a cluster node to the new store, under their original system account.
// Intact files are copied and key files are encrypted with the target key. A damaged group is
// repaired as far as the node's own files allow.
// Errors: a Status of the disk. Repairs and losses go to the report.
// Ownership: all is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <string>

#include "harness/stores/jetstream/meta_group.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/copies/jetstream/sealer.h"
#include "harness/tools/copies/jetstream/stream_copy.h"
#include "harness/tools/rescue/report.h"

namespace atrest::rescue {

class RaftRescue {
 public:
  // SEALER encrypts with KEY. Both are null if no key was given.
  RaftRescue(OutFolder& out, JetstreamSealer* sealer, const stores::NamedKey* key,
             ClusterFindings& findings)
      : out_(out), sealer_(sealer), key_(key), findings_(findings) {}

  Status Write(const StreamCopy& group);
  // The number of key files that were encrypted with another key than the target key.
  uint64_t reencrypted() const { return reencrypted_; }

 private:
  Status CopyMemoryGroup(const StreamCopy& group, const stores::jetstream::RaftGroup& raft);
  Status CopyFile(const StreamCopy& group, const std::string& path);
  Status CopyKeyFile(const StreamCopy& group, const std::string& path,
                     const stores::jetstream::KeyFile& key, const std::string& suffix);
  Status CopyLog(const StreamCopy& group);
  Status RewriteLog(const StreamCopy& group, const stores::jetstream::RaftFolder& folder,
                    const stores::jetstream::RaftLogState& state);
  Status WritePeersAndTerm(const StreamCopy& group, const stores::jetstream::RaftGroup& raft,
                           const stores::jetstream::MetaGroup& meta);

  OutFolder& out_;
  JetstreamSealer* const sealer_;
  const stores::NamedKey* const key_;
  ClusterFindings& findings_;
  uint64_t reencrypted_ = 0;
};

}  // namespace atrest::rescue
