#include "harness/conformance/oracles/exhaustive/gauge.h"

#include <charconv>

#include "harness/conformance/oracles/disk/jetstream/file_kinds.h"
#include "harness/nats/json_members.h"
#include "reference/env/folders.h"

namespace atrest::enumeration {

GaugeReader::BlocksByStream GaugeReader::ListBlocks() const {
  // A running server may remove a directory while it is listed.
  constexpr int kListingsMax = 3;
  BlocksByStream all;
  if (!server_.Info().observables().knows_layout) return all;
  auto paths = env::ListFiles(server_.files(), server_.directory());
  for (int i = 1; i < kListingsMax && !paths.ok(); ++i)
    paths = env::ListFiles(server_.files(), server_.directory());
  if (!paths.ok()) return all;
  for (const std::string& path : paths.value()) {
    if (!path.ends_with(".blk")) continue;
    const disktruth::StoreFile file = disktruth::ClassifyFile(path);
    if (file.group != disktruth::StoreFile::Group::kStream || !file.IsPermanent() || !file.block)
      continue;
    const auto opened =
        server_.files().Open(server_.directory() + "/" + path, env::FileSystem::Mode::kRead);
    const Result<uint64_t> size = opened.ok() ? opened.value()->Size() : opened.status();
    if (!size.ok()) continue;
    Gauge::Blocks& blocks = all[file.name][file.node];
    ++blocks.count;
    if (*file.block > blocks.newest) blocks = {blocks.count, *file.block, size.value()};
  }
  return all;
}

Gauge GaugeReader::Read(const std::string& stream, const verdict::Observation& listing) {
  if (!blocks_) blocks_ = ListBlocks();
  Gauge gauge{.blocks = (*blocks_)[stream]};
  const auto* const listed = std::get_if<verdict::Read>(&listing.outcome);
  if (listed == nullptr || !listed->error.empty()) return gauge;
  if (!listing.answer.empty()) {
    gauge.messages =
        nats::NumberOf(nats::PartOf(nats::JsonOf(listing.answer), "state"), "messages");
    return gauge;
  }
  // A cluster passes no answer on, but each subject comes with its count.
  uint64_t messages = 0;
  for (const verdict::Delivery& entry : listed->deliveries) {
    uint64_t count = 0;
    std::from_chars(entry.payload.data(), entry.payload.data() + entry.payload.size(), count);
    messages += count;
  }
  gauge.messages = messages;
  return gauge;
}

}  // namespace atrest::enumeration
