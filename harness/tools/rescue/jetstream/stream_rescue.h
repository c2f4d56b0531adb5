// One stream, of one store or of several, in the new store. Where a single copy is whole, its
// blocks are taken as they are; else the messages that any copy has are written anew. Key files are
// sealed with the one key that is to stand.
// Errors: a Status of the disk; what cannot be had back is in the outcome.
// Ownership: all is borrowed. Threads: none shared.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/tools/common/jetstream/sealer.h"
#include "harness/tools/common/jetstream/stream_copy.h"
#include "harness/tools/common/jetstream/stream_writer.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/rescue/jetstream/configuration.h"
#include "harness/tools/rescue/report.h"

namespace atrest::rescue {

class StreamRescue {
 public:
  struct Options {
    // Null where no key opens anything: then only what is in clear can be written.
    JetstreamSealer* sealer = nullptr;
    const stores::NamedKey* standing = nullptr;  // what SEALER seals with
    bool is_single_server = false;               // the new store is for a server without a cluster
    std::vector<GivenConfiguration> configurations;
    std::vector<std::string> taken;  // subjects of other streams of the account
  };
  // COPIES: the one to prefer first; at least one.
  StreamRescue(OutFolder& out, const std::vector<const StreamCopy*>& copies, Options options);

  Result<Rescued> Run();
  // The messages that the new store is to have, and where.
  const ContentSum& written() const { return written_; }
  const StreamWriter::Place& place() const { return place_; }
  bool is_sealed() const { return is_sealed_; }

 private:
  using Seed = stores::jetstream::Seed;

  bool IsLocked() const;
  void SayWhyLocked();
  std::string Configuration();
  KnownOfStream Known() const;
  uint64_t LostLength() const;
  Status WriteMeta(const std::string& json, const std::optional<Seed>& seed);
  Status KeepBlocks();
  Status WriteAnew(const std::string& json, const std::optional<Seed>& meta);
  Status Merge(StreamWriter& writer);
  bool IsDeleted(uint64_t sequence) const;
  void CountMissing(uint64_t from, uint64_t to);
  void SayDamage();
  Status WriteConsumers();
  Status WriteConsumer(const std::string& name);

  OutFolder& out_;
  const std::vector<const StreamCopy*> copies_;
  const StreamCopy& first_;
  Options options_;
  StreamWriter::Place place_;
  stores::Cipher cipher_ = stores::Cipher::kAes;
  bool is_sealed_ = false;
  bool is_damaged_ = false;  // every copy is
  ContentSum written_;
  std::vector<std::pair<uint64_t, uint64_t>> missing_;  // first and last
  uint64_t missing_count_ = 0;
  Rescued outcome_;
};

}  // namespace atrest::rescue
