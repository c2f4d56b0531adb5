#include "harness/tools/copies/jetstream/index_writer.h"

#include <algorithm>

#include "harness/stores/encode.h"

namespace atrest::rescue {
namespace {

using stores::AppendVarint;

constexpr uint8_t kIndexMagic = 11;
constexpr uint8_t kSetMagic = 22;
constexpr uint8_t kSetVersion = 2;
constexpr uint64_t kNodeBits = 2048;

// As Go's encoding/binary writes them.
void AppendSigned(Bytes& to, int64_t value) {
  AppendVarint(to, static_cast<uint64_t>(value) << 1 ^ static_cast<uint64_t>(value >> 63));
}

}  // namespace

void DeletedSequences::Add(uint64_t sequence) {
  const uint64_t base = sequence / kNodeBits * kNodeBits;
  if (nodes_.empty() || nodes_.back().base != base) nodes_.push_back({base, Bytes(kNodeBits / 8)});
  const uint64_t bit = sequence - base;
  nodes_.back().bits[bit / 8] |= static_cast<uint8_t>(1 << bit % 8);
  ++size_;
}

// Appends the nodes as a balanced tree, each before its children, and returns the tree's height.
uint16_t DeletedSequences::AppendTree(size_t from, size_t to, Bytes& index) const {
  if (from == to) return 0;
  const size_t middle = from + (to - from) / 2;
  AppendLe(index, nodes_[middle].base, 8);
  Append(index, nodes_[middle].bits);
  const size_t height_at = index.size();
  AppendLe(index, 0, 2);
  const uint16_t left = AppendTree(from, middle, index);
  const uint16_t right = AppendTree(middle + 1, to, index);
  const auto height = static_cast<uint16_t>(std::max(left, right) + 1);
  index[height_at] = static_cast<uint8_t>(height);
  index[height_at + 1] = static_cast<uint8_t>(height >> 8);
  return height;
}

void DeletedSequences::AppendTo(Bytes& index) const {
  index.push_back(kSetMagic);
  index.push_back(kSetVersion);
  AppendLe(index, nodes_.size(), 4);
  AppendLe(index, size_, 4);
  AppendTree(0, nodes_.size(), index);
}

void DeletedSequences::AppendOffsetsTo(Bytes& index, uint64_t first) const {
  for (const Node& node : nodes_) {
    for (uint64_t bit = 0; bit < kNodeBits; ++bit) {
      if ((node.bits[bit / 8] >> bit % 8 & 1) != 0) AppendVarint(index, node.base + bit - first);
    }
  }
}

void AppendLe(Bytes& to, uint64_t value, size_t size) {
  for (size_t i = 0; i < size; ++i) to.push_back(static_cast<uint8_t>(value >> 8 * i));
}

Bytes EncodeIndex(const IndexOfStream& index) {
  Bytes to = {kIndexMagic, index.version};
  AppendVarint(to, index.messages);
  AppendVarint(to, index.bytes);
  AppendVarint(to, index.first.sequence);
  AppendSigned(to, index.first.timestamp_ns);
  AppendVarint(to, index.last.sequence);
  AppendSigned(to, index.last.timestamp_ns);
  AppendVarint(to, index.subjects.size());
  for (const auto& [name, subject] : index.subjects) {
    AppendVarint(to, name.size());
    Append(to, AsBytes(name));
    AppendVarint(to, subject.messages);
    AppendVarint(to, subject.first_block);
    if (index.version >= 4 || subject.messages > 1) AppendVarint(to, subject.last_block);
  }
  AppendVarint(to, index.blocks.size());
  for (const IndexedBlock& block : index.blocks) {
    AppendVarint(to, block.number);
    AppendVarint(to, block.bytes);
    AppendVarint(to, block.first.sequence);
    AppendSigned(to, block.first.timestamp_ns - index.first.timestamp_ns);
    AppendVarint(to, block.last.sequence);
    AppendSigned(to, block.last.timestamp_ns - index.first.timestamp_ns);
    AppendVarint(to, block.deleted.size());
    if (index.version >= 2) AppendVarint(to, block.with_ttl);
    if (index.version >= 3) AppendVarint(to, block.scheduled);
    if (block.deleted.size() > 0) block.deleted.AppendTo(to);
  }
  AppendVarint(to, index.blocks.empty() ? 0 : index.blocks.back().number);
  Append(to, index.last_hash);
  return to;
}

Bytes PlaceholderIndex() {
  IndexOfStream placeholder;
  placeholder.last_hash.resize(sizeof(uint64_t));
  return EncodeIndex(placeholder);
}

Bytes EncodeBlockIndex(const IndexedBlock& block, ByteView last_hash) {
  constexpr uint8_t kBlockIndexMagic = 22;
  constexpr uint8_t kBlockIndexVersion = 1;
  Bytes to = {kBlockIndexMagic, kBlockIndexVersion};
  AppendVarint(to, block.last.sequence + 1 - block.first.sequence - block.deleted.size());
  AppendVarint(to, block.bytes);
  for (const stores::jetstream::Place& place : {block.first, block.last}) {
    AppendVarint(to, place.sequence);
    AppendSigned(to, place.timestamp_ns);
  }
  AppendVarint(to, block.deleted.size());
  Append(to, last_hash);
  block.deleted.AppendOffsetsTo(to, block.first.sequence);
  return to;
}

Bytes EncryptBlockIndex(const stores::jetstream::Seed& block, ByteView index) {
  Bytes file = stores::jetstream::SealWithNonce(block.cipher, block.key, block.nonce, index);
  file.erase(file.begin(), file.begin() + std::ssize(block.nonce));
  return file;
}

}  // namespace atrest::rescue
