#include "harness/tools/analysis/jetstream/unconverted_blocks.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "harness/base/text_parts.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

// A server is likely to be started within this time of the analysis.
constexpr int64_t kLeadTimeNs = int64_t{15} * 60 * 1'000'000'000;

enum class Unconverted { kPlaintext, kPreviousKey, kOtherCipher };

struct ClosedBlocks {
  bool has_old = false;  // A server that starts now does not load some of them.
  uint64_t old_messages = 0;
  uint64_t young_messages = 0;
  int64_t loaded_until_ns = INT64_MAX;  // A server that starts before this time loads all others.
};

// A server that converts a stream has removed the key of its index. It therefore rejects an
// encrypted index, but accepts a plaintext one, which it would otherwise fail to decrypt.
bool KeepsIndex(const StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  js::IndexUse use = stream.recovery.index;
  if (facts.files.is_index_clear && IsConverted(facts.files, stream.server)) {
    js::StreamFiles files = facts.files;
    files.is_index_clear = false;
    use = js::Recover(files, facts.scan, {stream.release}).index;
  }
  return use == js::IndexUse::kAccepted ||
         (use == js::IndexUse::kStale && stream.release < release::kRebuildsStaleIndex);
}

std::optional<Unconverted> StateOf(const StreamCase& stream, const js::BlockScan& block) {
  const js::StreamFiles& files = stream.facts.files;
  const js::KeyFile* key = files.KeyOfBlock(block.number);
  if (key == nullptr) {
    // The plaintext blocks of an encrypted stream are reported whatever the server does.
    return files.meta.key ? std::nullopt : std::optional(Unconverted::kPlaintext);
  }
  const KeyFit fit = stream.server.FitOf(*key);
  if (fit == KeyFit::kPreviousKey) return Unconverted::kPreviousKey;
  if (fit == KeyFit::kOtherCipher) return Unconverted::kOtherCipher;
  return std::nullopt;
}

// A server that removes messages of a block at its start loads or deletes that block.
bool IsTrimmedAtStart(const js::Recovery& recovery, const js::SequenceRange& block) {
  return std::ranges::any_of(recovery.removed, [&](const auto& removed) {
    const bool is_by_limit =
        removed.first == js::Removal::kTooOld || removed.first == js::Removal::kLoweredLimit;
    return is_by_limit && !removed.second.Within(block).empty();
  });
}

// From 2.12 on, a starting server looks for message IDs in the blocks within the duplicate window.
// Returns the time until which that includes `block`.
int64_t LoadedUntil(const StreamCase& stream, const js::BlockScan& block) {
  const int64_t window_ns = stream.facts.settings.duplicate_window_ns;
  if (stream.release < release::kSeries12 || window_ns <= 0) return 0;
  const int64_t written_ns = std::max<int64_t>(block.last.timestamp_ns, 0);
  return written_ns + std::min(window_ns, INT64_MAX - written_ns);
}

// The last block is left out, because a server loads it to check the index.
std::map<Unconverted, ClosedBlocks> ClosedBlocksOf(const StreamCase& stream) {
  const js::StreamScan& scan = stream.facts.scan;
  std::map<Unconverted, ClosedBlocks> found;
  for (size_t i = 0; i + 1 < scan.blocks.size(); ++i) {
    const js::BlockScan& block = scan.blocks[i];
    const std::optional<Unconverted> state = StateOf(stream, block);
    if (!state || block.messages.empty()) continue;
    const js::SequenceRange range{block.messages.first(), block.messages.last()};
    if (IsTrimmedAtStart(stream.recovery, range)) continue;
    const uint64_t messages = stream.recovery.served.Within(range).size();
    const int64_t until_ns = LoadedUntil(stream, block);
    ClosedBlocks& blocks = found[*state];
    if (scan.now_ns == js::kTimeUnknown || until_ns <= scan.now_ns) {
      blocks.has_old = true;
      blocks.old_messages += messages;
    } else {
      blocks.young_messages += messages;
      blocks.loaded_until_ns = std::min(blocks.loaded_until_ns, until_ns);
    }
  }
  return found;
}

struct Consequence {
  const char* id;
  const char* defect;
  const char* state;   // What the blocks are afterwards.
  const char* danger;  // Whole sentences, or empty.
};

Consequence ConsequenceOf(Unconverted state) {
  switch (state) {
    case Unconverted::kPlaintext:
      return {"blocks-stay-plaintext", "js-28", "in PLAINTEXT",
              " Anyone can read their payloads without a key."};
    case Unconverted::kPreviousKey:
      return {"blocks-keep-previous-key", "js-81", "under the previous key",
              " That key still decrypts their messages, which are LOST when prev_key is removed."};
    case Unconverted::kOtherCipher:
      break;
  }
  return {"blocks-keep-cipher", "js-81", "under the previous cipher", ""};
}

void ReportClosedBlocks(StreamCase& stream, Unconverted state, const ClosedBlocks& blocks) {
  const Consequence consequence = ConsequenceOf(state);
  const std::string deadline = inspect::Utc(blocks.loaded_until_ns);
  if (!blocks.has_old && blocks.loaded_until_ns - stream.facts.scan.now_ns > kLeadTimeNs) {
    stream.Add("conversion-deadline", Effect::kHarmless, "",
               "A server converts all blocks of the stream if it starts before " + deadline +
                   ", when the first of them leaves the stream's duplicate window.",
               Step::kNone);
    return;
  }
  const std::string subject = blocks.has_old
                                  ? "A server"
                                  : "Unless it starts before " + deadline +
                                        ", when they begin to leave the duplicate window, a server";
  // The purpose of a key change is to give up the previous key, so that plan is not safe.
  const bool is_key_change =
      state == Unconverted::kPreviousKey && IsConverted(stream.facts.files, stream.server);
  const Effect effect = !is_key_change   ? Effect::kHarmless
                        : blocks.has_old ? Effect::kDeleted
                                         : Effect::kUnpredictable;
  Finding& finding = stream.Add(consequence.id, effect, "",
                                subject + " leaves the stream's closed blocks " +
                                    consequence.state + " until a client reads from them (" +
                                    consequence.defect + ")." + consequence.danger,
                                Step::kReseal);
  finding.messages = blocks.has_old ? blocks.old_messages : blocks.young_messages;
  if (is_key_change) finding.start = 2;
}

}  // namespace

void AddUnconvertedBlockFindings(StreamCase& stream) {
  // Without a configuration there is no plan to change anything.
  if (!stream.is_loaded || stream.server.config == nullptr || !stream.server.has_key) return;
  const std::map<Unconverted, ClosedBlocks> closed = ClosedBlocksOf(stream);
  if (closed.empty() || !KeepsIndex(stream)) return;
  for (const auto& [state, blocks] : closed) ReportClosedBlocks(stream, state, blocks);
}

}  // namespace atrest::analysis::jetstream
