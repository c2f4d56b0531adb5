#include "harness/scenario/jetstream/blocks.h"

#include <charconv>

#include "harness/base/text.h"

namespace atrest::scenario {
namespace {

std::string BlockFileName(const NamedBlock& block, const std::string& number) {
  return block.directory + "/" + number + (block.is_key ? ".key" : ".blk");
}

}  // namespace

std::string NamedBlock::Placeholder() const {
  if (choice == Choice::kHolding) return BlockFileName(*this, "<" + std::to_string(sequence) + ">");
  return BlockFileName(*this, choice == Choice::kFirst ? "<first>" : "<last>");
}

std::string NamedBlock::PathOf(uint64_t number) const {
  return BlockFileName(*this, std::to_string(number));
}

std::optional<NamedBlock> NamedBlockIn(const std::string& path) {
  const size_t slash = path.rfind("/<");
  if (slash == std::string::npos) return std::nullopt;
  NamedBlock block{.directory = path.substr(0, slash), .is_key = path.ends_with(".key")};
  std::from_chars(path.data() + slash + 2, path.data() + path.size(), block.sequence);
  using enum NamedBlock::Choice;
  for (const NamedBlock::Choice choice : {kFirst, kLast, kHolding}) {
    block.choice = choice;
    if (block.Placeholder() == path) return block;
  }
  return std::nullopt;
}

std::string Describe(const BlockEffect& effect) {
  using enum BlockEffect::Kind;
  const std::string blocks = Counted(effect.blocks, "block");
  if (effect.kind == kRaftCut) return "cut " + blocks + " of a Raft log";
  if (effect.kind == kClosed) return "close " + blocks + " of " + effect.stream;
  return (effect.kind == kShrunk ? "shrink " : "remove ") + blocks + " of " + effect.stream;
}

}  // namespace atrest::scenario
