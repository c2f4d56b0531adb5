// A lower bound for what a crash state holds that uses no store reader, because the tools under
// test share those. Every state on which the server was started is a witness: what the server
// served there is in any other state that has the same bytes in the right files. No file is parsed;
// only the names of the files in a JetStream or NATS Streaming store are known.
// Threads: none shared.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/conformance/cases/crash/image.h"
#include "harness/conformance/oracles/crash/owed.h"
#include "harness/conformance/oracles/crash/recovery.h"

namespace atrest::crash {

class Witnesses {
 public:
  // RECOVERY is what the server did when it was started on STATE. CANDIDATES are those of its plan.
  void Add(const Image& state, const Recovery& recovery, const Owed& candidates);

  // The messages and JetStream consumers of WANTED that STATE is proven to hold.
  Owed HeldIn(const Image& state, const Owed& wanted) const;

 private:
  // The contents of a block, which is a file of messages, and of its key file.
  struct Version {
    size_t size = 0;
    uint64_t digest = 0;
    uint64_t key_digest = 0;  // 0 if the block has no key file, or an empty one.

    auto operator<=>(const Version&) const = default;
  };
  // By path. A message never moves to another block, so it is in one of those that had data in all
  // of its witnesses. For each of them, these are the versions that the witnesses had.
  using Blocks = std::map<std::string, std::set<Version>>;
  using Message = std::pair<uint64_t, uint64_t>;  // The sequence and the digest.

  static Blocks BlocksOf(const Image& state, const OwedStream& stream);
  static bool Extends(const Image& state, const std::string& path, const Version& version);
  void AddMessages(const std::string& key, const Served& served, const Blocks& blocks);
  void FindMessages(const Image& state, const std::string& key, const OwedStream& wanted,
                    Owed& held) const;

  std::map<std::string, std::map<Message, Blocks>> messages_;  // By stream.
  // The sequences that a consumer delivered, by the digest of the files in its folder.
  std::map<uint64_t, std::set<uint64_t>> consumers_;
};

}  // namespace atrest::crash
