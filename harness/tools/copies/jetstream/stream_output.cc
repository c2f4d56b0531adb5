#include "harness/tools/copies/jetstream/stream_output.h"

#include <algorithm>
#include <utility>

#include "harness/nats/settings.h"
#include "harness/stores/jetstream/named_hash.h"
#include "harness/tools/copies/jetstream/merged_cursor.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

namespace jetstream = stores::jetstream;

constexpr size_t kIndexHashBytes = 8;
// Earlier releases append plaintext to an empty block that their index lists, and then lose it.
// Up to here, filling the gaps of a stream costs at most 3 MB.
constexpr uint64_t kCheapGapsMax = 100'000;

bool IsSparse(const std::vector<const StreamCopy*>& copies) {
  return std::ranges::any_of(copies, [](const StreamCopy* copy) {
    const jetstream::Sequences& held = copy->contents.held;
    return !held.empty() &&
           copy->contents.last.sequence - held.first() > 2 * held.size() + kCheapGapsMax;
  });
}

// A server never encrypts these. It rebuilds a damaged side file.
bool IsCopiedAsItIs(const StreamCopy& copy, const std::string& path) {
  const std::string name = path.substr(path.rfind('/') + 1);
  if (jetstream::IsSideFile(name)) return copy.files.side_files.contains(path);
  return !path.starts_with("msgs/") && !path.starts_with("obs/") && !path.starts_with("meta.");
}

}  // namespace

uint8_t IndexVersionFor(const std::string& configuration) {
  const nats::StreamSettings stream(configuration);
  if (stream.allows_schedules()) return 3;
  return stream.allows_ttl() ? 2 : 1;
}

WriterTuning TuningFor(const std::vector<const StreamCopy*>& copies,
                       const std::string& configuration, const analysis::Releases& releases,
                       const stores::Workers& workers) {
  WriterTuning tuning{workers};
  tuning.fills_gaps = releases.first < release::kHasStreamIndex || !IsSparse(copies);
  if (releases.last < release::kHasStreamIndex) {
    const nats::StreamSettings stream(configuration);
    tuning.indexes = IndexForm::kBlocks;
    tuning.marks_end = stream.retention() != nats::Retention::kInterest && !stream.is_mirror() &&
                       !stream.is_replicated();
  } else if (releases.first < release::kHasStreamIndex) {
    tuning.indexes = IndexForm::kEither;
  }
  return tuning;
}

// A server cannot tell from the messages alone how far it has read each source, or when a repeating
// schedule is due.
std::pair<std::vector<std::string>, const StreamCopy*> LastingSideFiles(
    const std::vector<const StreamCopy*>& copies) {
  const StreamCopy* newest = std::ranges::max(copies, {}, [](const StreamCopy* copy) {
    return copy->offset == 0 ? copy->contents.last.sequence : 0;
  });
  std::vector<std::string> paths = {"sources.db", "msgs/sched.db"};
  std::erase_if(paths,
                [&](const std::string& path) { return !newest->files.side_files.contains(path); });
  return {paths, newest};
}

bool CanCopyFiles(const StreamContents& contents, bool is_encrypting,
                  const analysis::Releases& releases) {
  const bool needs_record =
      contents.ends_with_empty_block && releases.first < release::kLoadsKeyBeforeWriting;
  return contents.is_settled && !(is_encrypting && needs_record);
}

std::string DifferenceFrom(const WrittenStream& written, const StreamCopy& copy) {
  if (!copy.contents.damage.empty()) return copy.contents.damage.front().why;
  if (copy.files.meta.json != written.configuration) return "its configuration differs";
  // A limit may hide some of the messages, which the analysis reports.
  const jetstream::Sequences hidden = written.messages.Without(copy.contents.held);
  if (!hidden.Without(copy.contents.removed).empty() ||
      !copy.contents.held.Without(written.messages).empty()) {
    return "its messages differ";
  }
  if (copy.contents.last.sequence != written.last_sequence) return "its last sequence differs";
  std::vector<std::pair<std::string, Bytes>> consumers;
  for (const jetstream::ConsumerFiles& consumer : copy.files.consumers) {
    if (!consumer.meta.json.empty()) consumers.emplace_back(consumer.name, consumer.state_bytes);
  }
  auto expected = written.consumers;
  std::ranges::sort(consumers);
  std::ranges::sort(expected);
  return consumers == expected ? "" : "its consumers differ";
}

StreamOutput::StreamOutput(const OutputSettings& settings, StreamWriter::Place place,
                           const stores::Workers& workers)
    : settings_(settings), place_(std::move(place)), workers_(workers), seed_(NewSeed()) {}

std::optional<jetstream::Seed> StreamOutput::NewSeed() const {
  if (settings_.sealer == nullptr) return std::nullopt;
  return settings_.sealer->NewSeed(settings_.cipher);
}

Bytes StreamOutput::Encrypted(const std::optional<Seed>& seed, ByteView plaintext) const {
  return seed ? settings_.sealer->Seal(*seed, plaintext)
              : Bytes(plaintext.begin(), plaintext.end());
}

// CONSUMER is empty for the configuration of the stream.
Status StreamOutput::WriteMetafile(const std::string& consumer, const std::optional<Seed>& seed,
                                   const std::string& json) const {
  if (settings_.out == nullptr) return {};
  const auto with = [&](const char* separator) {
    return consumer.empty() ? place_.stream : place_.stream + separator + consumer;
  };
  const std::string folder = place_.folder + (consumer.empty() ? "" : "obs/" + consumer + "/");
  if (seed) {
    ATREST_TRY(settings_.out->Put(folder + "meta.key",
                                  settings_.sealer->KeyFile(*seed, place_.account, with("."))));
  }
  return PutMetafile(*settings_.out, folder, with("/"), Encrypted(seed, AsBytes(json)));
}

Status StreamOutput::WriteConfiguration(const std::string& json) {
  written_.configuration = json;
  return WriteMetafile("", seed_, json);
}

Status StreamOutput::WriteConsumer(const std::string& name, const std::string& json,
                                   const Bytes& state) {
  written_.consumers.emplace_back(name, state);
  written_.consumer_configurations[name] = json;
  const auto seed = NewSeed();
  ATREST_TRY(WriteMetafile(name, seed, json));
  if (state.empty() || settings_.out == nullptr) return {};
  return settings_.out->Put(place_.folder + "obs/" + name + "/o.dat", Encrypted(seed, state));
}

Status StreamOutput::CopyBlock(const StreamCopy& copy, uint64_t number) const {
  const std::string name = "msgs/" + std::to_string(number);
  const stores::TreeEntry& entry = copy.folder.BlockEntry(number);
  const jetstream::KeyFile* key = copy.files.KeyOfBlock(number);
  const Seed* from = key != nullptr && key->opened ? &key->opened->seed : nullptr;
  if (key != nullptr && from == nullptr && entry.size > 0)
    return {Code::kInvalid, "none of the given keys decrypts " + key->path};
  const bool is_kept = settings_.keeps_block_keys && settings_.sealer != nullptr &&
                       from != nullptr && from->cipher == settings_.cipher;
  const std::optional<Seed> to = is_kept ? *from : NewSeed();
  if (to) {
    const std::string context = place_.stream + ":" + std::to_string(number);
    ATREST_TRY(settings_.out->Put(place_.folder + name + ".key",
                                  settings_.sealer->KeyFile(*to, place_.account, context)));
  }
  ATREST_ASSIGN(Bytes block, copy.store->tree.Read(entry, 0));
  if (block.size() != entry.size) return ChangedMeanwhile(copy);
  if (from != nullptr && !is_kept) jetstream::Decrypt(*from, 0, block);
  if (to && !is_kept) jetstream::Decrypt(*to, 0, block);
  ATREST_TRY(settings_.out->Put(place_.folder + name + ".blk", block));

  if (!copy.files.block_indexes.contains(number)) return {};
  ATREST_ASSIGN(const Bytes stored, copy.store->tree.Read(*copy.folder.Find(name + ".idx"), 0));
  Bytes index = from != nullptr ? jetstream::OpenWithout(*from, stored).value_or(stored) : stored;
  if (to) index = EncryptBlockIndex(*to, index);
  return settings_.out->Put(place_.folder + name + ".idx", index);
}

Status StreamOutput::CopyIndex(const StreamCopy& copy) const {
  Bytes index;
  if (copy.files.is_index_intact) {
    ATREST_ASSIGN(index, copy.store->tree.Read(*copy.folder.Find("msgs/index.db"), 0));
    index.resize(index.size() - std::min(index.size(), kIndexHashBytes));
    if (copy.files.meta.key && !copy.files.is_index_clear) {
      auto opened = jetstream::OpenWithNonce(copy.files.meta.key->opened->seed, index);
      if (!opened) return ChangedMeanwhile(copy);
      index = std::move(*opened);
    }
  } else if (seed_ && !copy.folder.is_raft) {
    index = PlaceholderIndex();
  } else {
    return {};
  }
  if (seed_) index = Encrypted(seed_, index);
  AppendLe(index, jetstream::NamedHash(place_.stream)(index), kIndexHashBytes);
  return settings_.out->Put(place_.folder + "msgs/index.db", index);
}

Status StreamOutput::CopyMessages(const StreamCopy& copy) {
  written_.messages = copy.contents.held;
  written_.last_sequence = copy.contents.last.sequence;
  const std::vector<uint64_t> blocks(copy.folder.blocks.begin(), copy.folder.blocks.end());
  std::vector<uint64_t> sizes;
  sizes.reserve(blocks.size());
  for (const uint64_t number : blocks) sizes.push_back(copy.folder.BlockEntry(number).size);
  ATREST_TRY(workers_.ForEachFile(sizes, [&](size_t i) { return CopyBlock(copy, blocks[i]); }));
  for (const auto& [path, entry] : copy.folder.files) {
    if (IsCopiedAsItIs(copy, path))
      ATREST_TRY(settings_.out->Copy(copy.store->tree, entry, place_.folder + path));
  }
  return CopyIndex(copy);
}

// WRITER is null in a dry run.
Status StreamOutput::Merge(const std::vector<const StreamCopy*>& copies, StreamWriter* writer,
                           const Visitor& visit) {
  if (writer == nullptr && copies.size() == 1 && !visit) {
    written_.messages = copies.front()->contents.held;
    return {};
  }
  MergedCursor cursor(copies, workers_);
  while (cursor.Next()) {
    if (writer != nullptr) ATREST_TRY(writer->Add(cursor.message()));
    written_.messages.Add(cursor.message().sequence);
    if (visit) visit(cursor.message());
  }
  written_.differing = cursor.differing();
  return cursor.status();
}

Status StreamOutput::RewriteMessages(const std::vector<const StreamCopy*>& copies,
                                     const jetstream::Place& last, const std::string& configuration,
                                     const Visitor& visit) {
  std::optional<StreamWriter> writer;
  if (settings_.out != nullptr) {
    WriterTuning tuning = TuningFor(copies, configuration, settings_.releases, workers_);
    tuning.avoids_empty_block = settings_.sealer != nullptr &&
                                tuning.indexes == IndexForm::kStream &&
                                settings_.releases.first < release::kLoadsKeyBeforeWriting;
    writer.emplace(*settings_.out, place_, settings_.sealer, settings_.cipher,
                   IndexVersionFor(configuration), tuning);
  }
  ATREST_TRY(Merge(copies, writer ? &*writer : nullptr, visit));
  written_.last_sequence = std::max(last.sequence, written_.messages.last());
  written_.last_time_ns = last.timestamp_ns;
  if (!writer) return {};
  ATREST_TRY(writer->Finish(last, seed_));
  const auto [paths, newest] = LastingSideFiles(copies);
  for (const std::string& path : paths) {
    ATREST_TRY(
        settings_.out->Copy(newest->store->tree, *newest->folder.Find(path), place_.folder + path));
  }
  return {};
}

}  // namespace atrest::rescue
