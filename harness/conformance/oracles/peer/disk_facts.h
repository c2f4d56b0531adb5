// The files of a stopped store as facts: names, sizes and every record, field by field, with what
// is random in them put through the normaliser. Knows nothing of what records mean beyond the
// fields that hold something random. Bytes that are no record are shown as they are up to the first
// record with a wrong checksum: behind that, where a record begins may be chance.
// Threads: pure but for the normaliser's memory.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/conformance/oracles/peer/facts.h"
#include "harness/conformance/oracles/peer/normaliser.h"
#include "reference/base/bytes.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::compare {

struct Tree {
  std::vector<std::string> directories;  // paths from the store's own
  std::map<std::string, Bytes> files;    // by such a path
};
// What is in DIRECTORY; nothing where there is none.
Result<Tree> ReadTree(env::FileSystem& files, const std::string& directory);

// POLYNOMIALS: those that the case uses, reversed notation; a checksum is right under one of them.
Facts DiskFacts(const Tree& tree, const std::vector<uint32_t>& polynomials, Normaliser& normaliser);

}  // namespace atrest::compare
