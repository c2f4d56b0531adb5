// The index of a stream, msgs/index.db, as servers since 2.10 write it. Without one, 2.10 makes a
// new meta.key at its start and cannot read the stream's configuration from the next start on.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/stores/jetstream/index.h"
#include "harness/stores/jetstream/sealed_file.h"

namespace atrest::rescue {

// A set of sequences in the form that the index stores: one bit each.
class DeletedSequences {
 public:
  // SEQUENCE must be higher than all that were added before.
  void Add(uint64_t sequence);
  uint64_t size() const { return size_; }
  void AppendTo(Bytes& index) const;
  // Appends the distance of each sequence from FIRST, as the index of a block has them.
  void AppendOffsetsTo(Bytes& index, uint64_t first) const;

 private:
  struct Node {
    uint64_t base = 0;
    Bytes bits = {};
  };
  uint16_t AppendTree(size_t from, size_t to, Bytes& index) const;

  std::vector<Node> nodes_;
  uint64_t size_ = 0;
};

struct IndexedBlock {
  uint64_t number = 0;
  uint64_t bytes = 0;  // of its messages
  stores::jetstream::Place first;
  stores::jetstream::Place last;
  uint64_t with_ttl = 0;
  uint64_t scheduled = 0;
  DeletedSequences deleted;  // Those between the two.
};

struct IndexedSubject {
  uint64_t messages = 0;
  uint64_t first_block = 0;
  uint64_t last_block = 0;
};

struct IndexOfStream {
  uint8_t version = 1;
  uint64_t messages = 0;
  uint64_t bytes = 0;
  stores::jetstream::Place first;
  stores::jetstream::Place last;
  std::map<std::string, IndexedSubject> subjects;
  std::vector<IndexedBlock> blocks;  // by number, at least one
  Bytes last_hash;                   // of the last record
};

// VALUE in SIZE bytes, at most 8, the lowest first.
void AppendLe(Bytes& to, uint64_t value, size_t size);

// In clear, without the checksum behind it.
Bytes EncodeIndex(const IndexOfStream& index);
// An index without blocks, for an encrypted stream of 2.9. It keeps a later release from replacing
// the stream's key, and makes it read the indexes of the blocks.
Bytes PlaceholderIndex();
// Returns the plaintext of msgs/N.idx, the only index that 2.9 reads.
Bytes EncodeBlockIndex(const IndexedBlock& block, ByteView last_hash);
// Such an index is encrypted with the key and the nonce of its block.
Bytes EncryptBlockIndex(const stores::jetstream::Seed& block, ByteView index);

}  // namespace atrest::rescue
