#include "harness/scenario/jetstream/block_members.h"

#include <algorithm>
#include <optional>

#include "harness/scenario/history_facts.h"
#include "harness/scenario/jetstream/blocks.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/series.h"

namespace atrest::scenario {
namespace {

constexpr const char* kBlockEffects[] = {"closed", "shrunk", "removed", "raft_cut"};
constexpr const char* kBlockEnds[] = {"first", "last"};
constexpr Codec<NamedBlock::Choice> kBlockEnd = kEither<NamedBlock::Choice, kBlockEnds>;
constexpr uint64_t kEffectBlocksMax = 100;
constexpr Codec<uint64_t> kBlockCount = {ReadUpTo<uint64_t, kEffectBlocksMax>, AsItIs};
// A server accepts 1 MiB by default, which includes the headers.
constexpr uint64_t kFillingPayloadMax = 1'000'000;

std::string DirectoryOfBlocks(const std::string& stream) {
  return "jetstream/$G/streams/" + stream + "/msgs";
}

void SayBlocks(BlockEffect& effect, Form& form) {
  form.May("blocks", effect.blocks, kBlockCount, BlockEffect().blocks);
  form.Refuse(effect.blocks == 0, "blocks", "at least one block is expected");
}

void SayReaches(BlockEffect& effect, Form& form) {
  form.Need("effect", effect.kind, kOneOf<BlockEffect::Kind, kBlockEffects>);
  form.May("stream", effect.stream, kText);
  form.Refuse(effect.stream.empty() != (effect.kind == BlockEffect::Kind::kRaftCut), "",
              R"("raft_cut" takes no "stream", and each other effect needs one)");
  SayBlocks(effect, form);
}

void SayFills(BlockEffect& effect, Form& form) {
  form.NeedName("stream", effect.stream);
  SayBlocks(effect, form);
}

// An update does not change the size of the blocks until the next start, so the largest counts.
uint64_t LargestBlockOf(const std::string& stream, const Scenario& earlier) {
  uint64_t largest = 0;
  for (const Step& step : earlier.steps) {
    const MakeStream* config = As<MakeStream>(step.action);
    if (config == nullptr) config = As<UpdateStream>(step.action);
    if (config != nullptr && config->stream == stream)
      largest = std::max(largest, BlockBytesMax(*config));
  }
  return largest;
}

// A block is closed when the next message does not fit. Each payload therefore gets a little more
// than its share of a block, and the last one begins a new block.
void FillBlocks(const BlockEffect& effect, const Scenario& earlier, Step& step, Form& form) {
  auto* const publish = std::get_if<Publish>(&step.action);
  form.Refuse(publish == nullptr, "fills", "only a publish fills blocks");
  form.Refuse(step.reaches.has_value(), "fills", "a step has only one effect");
  const uint64_t block_bytes = LargestBlockOf(effect.stream, earlier);
  form.Refuse(block_bytes == 0, "fills", "no earlier step makes this stream");
  if (publish == nullptr) return;
  const uint64_t per_block = (publish->payloads.size() - 1) / effect.blocks;
  const uint64_t per_block_min = std::max<uint64_t>(block_bytes / kFillingPayloadMax, 1);
  form.Refuse(per_block < per_block_min, "fills",
              "that needs " + std::to_string((per_block_min * effect.blocks) + 1) + " payloads");
  const uint64_t size = (block_bytes / (per_block + 1)) + 1;
  form.cursor().Expand(size * publish->payloads.size());
  for (std::string& payload : publish->payloads) RepeatToSize(size, payload);
  step.reaches = effect;
}

}  // namespace

std::string ReadFileName(const JsonCursor& cursor) {
  if (!cursor.is_object()) return cursor.Text();
  JsonCursor object = cursor;
  const Keys no_keys;
  Form form(object, no_keys);
  std::string stream;
  form.NeedName("stream", stream);
  NamedBlock block{.directory = DirectoryOfBlocks(stream), .choice = NamedBlock::Choice::kHolding};
  const JsonCursor choice = object.Need("block");
  if (choice.is_string()) {
    block.choice = kBlockEnd.read(choice);
  } else {
    block.sequence = kNumber.read(choice);
  }
  form.May("key", block.is_key, kFlag);
  object.Finish();
  return block.Placeholder();
}

nlohmann::ordered_json FileNameJson(const std::string& path) {
  const std::optional<NamedBlock> block = NamedBlockIn(path);
  const std::string stream = OwnerOfFile(path).stream;
  if (!block || block->directory != DirectoryOfBlocks(stream)) return path;
  nlohmann::ordered_json json = {{"stream", stream}, {"block", block->sequence}};
  if (block->choice != NamedBlock::Choice::kHolding) json["block"] = kBlockEnd.write(block->choice);
  if (block->is_key) json["key"] = true;
  return json;
}

void EffectMembers(Step& step, const Scenario& earlier, Form& form) {
  form.MayObject("reaches", step.reaches, SayReaches);
  std::optional<BlockEffect> fills;
  form.MayObject("fills", fills, SayFills);
  if (fills) FillBlocks(*fills, earlier, step, form);
  form.Refuse(step.reaches && !IsOfJetstream(earlier), "", "only JetStream has blocks");
}

}  // namespace atrest::scenario
