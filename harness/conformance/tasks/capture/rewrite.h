// The files of a store with stand-ins in place of what was in them (disguise.h), byte for byte of
// the same sizes: records stay where they are, sealed data is sealed anew with the same cipher and
// nonce, checksums that were right are right again and those that were not stay as they were. Bytes
// that belong to no record are overwritten where they are not zero.
// The format is docs/reference/formats.md's.
// Private to harness/conformance/tasks/capture.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/tasks/capture/disguise.h"
#include "harness/stores/stan/inspection.h"
#include "reference/base/bytes.h"
#include "reference/base/status.h"

namespace atrest::capture {

// What is known of the messages of one slice, by the offsets of their records.
using SliceMessages = std::map<uint64_t, const inspect::StoredMessage*>;

// A message file of CHANNEL (its original name). RESUME_AT: as stores::RecordWalk.
Result<Bytes> RewriteMessages(Bytes file, const std::string& channel, const SliceMessages& messages,
                              const std::vector<uint64_t>& resume_at,
                              const stores::Checksum& checksum, Disguise& disguise);

// clients.dat, subs.dat.
Result<Bytes> RewriteJournal(Bytes file, const stores::Checksum& checksum, Disguise& disguise);

inline constexpr char kDefaultClusterId[] = "test-cluster";

// server.dat: the cluster's id, the node's, and what of the subjects a server made up or was told.
// CLUSTER_ID is replaced as a whole, the default one stays. A discover prefix becomes the usual
// one, the only thing by which the size of a file can change.
Result<Bytes> RewriteServer(Bytes file, const std::string& cluster_id,
                            const stores::Checksum& checksum, Disguise& disguise);

}  // namespace atrest::capture
