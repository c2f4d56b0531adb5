#include "harness/conformance/oracles/run/stored_blocks.h"

#include <algorithm>

#include "harness/conformance/oracles/disk/jetstream/file_kinds.h"
#include "reference/env/folders.h"

namespace atrest::runner {
namespace {

std::ptrdiff_t CountOnNode(scenario::BlockEffect::Kind kind, const BlockSizes& before,
                           const BlockSizes& after) {
  using enum scenario::BlockEffect::Kind;
  if (kind == kClosed) {
    const uint64_t was_open = before.empty() ? 0 : before.rbegin()->first;
    return std::ranges::count_if(after, [&](const auto& block) {
      return block.first >= was_open && block.first < after.rbegin()->first;
    });
  }
  return std::ranges::count_if(before, [&](const auto& block) {
    const auto now = after.find(block.first);
    if (now == after.end()) return kind == kRemoved;
    return kind == kShrunk && now->second < block.second;
  });
}

}  // namespace

std::optional<StoredBlocks> ListStoredBlocks(driver::Driver& server) {
  // A running server may remove a directory while it is listed.
  constexpr int kListingsMax = 3;
  if (!server.Info().observables().knows_layout) return std::nullopt;
  auto paths = env::ListFiles(server.files(), server.directory());
  for (int i = 1; i < kListingsMax && !paths.ok(); ++i)
    paths = env::ListFiles(server.files(), server.directory());
  if (!paths.ok()) return std::nullopt;
  StoredBlocks all;
  for (const std::string& path : paths.value()) {
    if (!path.ends_with(".blk")) continue;
    const disktruth::StoreFile file = disktruth::ClassifyFile(path);
    if (file.group != disktruth::StoreFile::Group::kStream || !file.IsPermanent() || !file.block)
      continue;
    const auto opened =
        server.files().Open(server.directory() + "/" + path, env::FileSystem::Mode::kRead);
    const Result<uint64_t> size = opened.ok() ? opened.value()->Size() : opened.status();
    if (size.ok()) all[file.name][file.node][*file.block] = size.value();
  }
  return all;
}

uint64_t CountChangedBlocks(scenario::BlockEffect::Kind kind, const StreamBlocks& before,
                            const StreamBlocks& after) {
  const auto of_node = [](const StreamBlocks& blocks, const std::string& node) {
    return blocks.contains(node) ? blocks.at(node) : BlockSizes();
  };
  std::ptrdiff_t most = 0;
  for (const StreamBlocks* listing : {&before, &after}) {
    for (const auto& [node, unused] : *listing)
      most = std::max(most, CountOnNode(kind, of_node(before, node), of_node(after, node)));
  }
  return static_cast<uint64_t>(most);
}

}  // namespace atrest::runner
