// The checks that need the whole store of a stopped JetStream server: checksums, the files of
// consumers, and what is left after a change of key or cipher or after encryption was enabled.
// Threads: pure functions.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>

#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/conformance/oracles/disk/jetstream/data_keys.h"
#include "harness/conformance/oracles/disk/jetstream/file_kinds.h"
#include "harness/conformance/oracles/disk/jetstream/mode.h"

namespace atrest::disktruth {

struct StoppedFile {
  StoreFile file;
  Bytes bytes;  // Of a large file, only the start.
};
using StoppedStore = std::map<std::string, StoppedFile>;  // By path.

// The durable consumers that must have files.
using ConsumerId = std::tuple<std::string, std::string, std::string>;  // Account, stream, name.
using ExpectedConsumers = std::set<ConsumerId>;

void CheckChecksums(const StoppedStore& store, Findings& findings);
// Consumers of streams that have no files, such as memory streams, are skipped.
void CheckConsumers(const StoppedStore& store, const ExpectedConsumers& consumers,
                    Findings& findings);
// All nodes have run with MODE, so no file may be left in plaintext or with another cipher.
void CheckConverted(const StoppedStore& store, const DataKeys& keys, const JetstreamMode& mode,
                    Findings& findings);
// All nodes have changed to the key of MODE, so no temporary or unknown file may hold a key file of
// an earlier key. The permanent key files are checked in key_files.h.
void CheckOldKeys(const StoppedStore& store, const DataKeys& keys, const JetstreamMode& mode,
                  Findings& findings);

}  // namespace atrest::disktruth
