// Sorts the message rows of a dump, which come in any order and can be read only once. Rows that
// exceed the buffer go to a private temporary file without a name, in sorted blocks that are merged
// when they are read.
// Memory: the buffer, 48 bytes for each block of 64 KiB, and the blocks that overlap in sequence.
// Errors: those of the file, and kCorrupt for two rows with one key. Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/sql/rows.h"
#include "reference/env/env.h"

namespace atrest::stores::sql {

class MessageSpool {
 public:
  // A dump may hold several stores. The first number tells them apart; the second is the channel.
  using Key = std::pair<size_t, int64_t>;

  // FILES is borrowed.
  MessageSpool(env::FileSystem& files, std::string directory, size_t buffer_bytes)
      : files_(files), directory_(std::move(directory)), buffer_bytes_(buffer_bytes) {}

  Status Add(size_t store, const MessageRow& row);
  // Ends the adding.
  Status Finish();

  Status ReadAscending(const Key& key, uint64_t first_sequence, const MessageRowVisitor& visit);
  Status ReadDescending(const Key& key, const MessageRowVisitor& visit);

 private:
  struct Buffered {
    Key key;
    uint64_t sequence;
    size_t offset;
    size_t bytes;
  };
  struct Block {
    uint64_t first = 0;  // Sequences.
    uint64_t last = 0;
    uint64_t offset = 0;
    size_t bytes = 0;
  };
  class Merge;

  Status WriteRun();
  Status WriteBlock(const Key& key, Block block, Bytes& bytes);
  Result<Bytes> Load(const Block& block) const;

  env::FileSystem& files_;
  const std::string directory_;
  const size_t buffer_bytes_;
  Bytes buffer_;
  std::vector<Buffered> buffered_;
  // The blocks are in the file if there is one, and otherwise in memory.
  std::unique_ptr<env::File> file_;
  Bytes memory_;
  uint64_t size_ = 0;
  std::map<Key, std::vector<Block>> blocks_;
};

}  // namespace atrest::stores::sql
