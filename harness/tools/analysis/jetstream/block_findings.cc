// What is wrong with the message blocks and indexes of a stream, whichever server opens them.
#include <algorithm>
#include <map>
#include <string>

#include "harness/stores/jetstream/source_notes.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/jetstream/stream_case.h"
#include "harness/tools/analysis/releases.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

constexpr char kOnlyRecordOfDeletions[] =
    " Before 2.10 it is the only record of deletions, so a server delivers any deleted messages of "
    "that block again.";

std::string FileOfBlock(uint64_t number, const char* suffix = ".blk") {
  return "msgs/" + std::to_string(number) + suffix;
}

void AddReadError(StreamCase& stream, const stores::Unread& place) {
  Finding& finding = stream.Add(ids::kUnreadableFile, Effect::kNotUnderstood, "",
                                "A file was not checked, because " + place.why + ".", Step::kNone);
  finding.file = place.file;
  finding.advice = "Check the disk and the file's permissions, and try again.";
  stream.served_first = stream.served_second = std::nullopt;
}

// Reports a stream of which no key decrypts anything, and returns whether it is one.
bool ReportLockedStream(StreamCase& stream) {
  const js::StreamFiles& files = stream.facts.files;
  const auto is_opened = [](const auto& key) { return key.second.opened.has_value(); };
  const auto has_size = [](const auto& key) { return key.second.cipher.has_value(); };
  const bool has_key_file =
      (files.meta.key && files.meta.key->cipher) || std::ranges::any_of(files.block_keys, has_size);
  if (!has_key_file || (files.meta.key && files.meta.key->opened) ||
      std::ranges::any_of(files.block_keys, is_opened) || !files.meta.json.empty()) {
    return false;
  }
  const std::string danger = " A server with the wrong key or no key does not load the stream." +
                             std::string(stream.DangerWithoutKey());
  if (!stream.server.knows_keys) {
    Finding& finding =
        stream.Add("key-needed", Effect::kNotUnderstood, "",
                   "The stream is encrypted, and no key was given." + danger, Step::kFindKey);
    finding.advice = "Run this command again with the server's key.";
  } else {
    stream
        .Add(stream.server.opens_anything ? "other-key" : ids::kNoKeyFits, Effect::kNotUnderstood,
             "", "No given key decrypts the stream." + danger, Step::kFindKey)
        .advice +=
        " Was a folder renamed or moved? If so, restore its original path, "
        "ACCOUNT/streams/STREAM, because decryption depends on these names.";
  }
  return true;
}

void ReportLockedBlock(StreamCase& stream, const js::BlockScan& block) {
  const StreamFacts& facts = stream.facts;
  const std::string key_file = FileOfBlock(block.number, ".key");
  const js::BlockIndex* listed =
      facts.files.index ? facts.files.index->Find(block.number) : nullptr;
  const uint64_t messages =
      listed == nullptr
          ? 0
          : facts.scan.indexed.Within({listed->first.sequence, listed->last.sequence}).size();
  const std::string fate = stream.release < release::kHasStreamIndex
                               ? " A server starts without the stream."
                               : " A server may DELETE the block.";
  if (stream.release < release::kHasStreamIndex) stream.Lose(UINT64_MAX, 1);
  if (facts.files.KeyOfBlock(block.number)->cipher) {
    stream
        .Add(ids::kLockedBlock, Effect::kNotUnderstood, key_file,
             "No given key decrypts the key file of a message block. Either a key rotation was "
             "interrupted and the other key is needed, or the file is damaged." +
                 fate,
             Step::kRescueWithBothKeys)
        .messages = messages;
    return;
  }
  const char* state = facts.folder.Find(key_file) == nullptr ? "is missing"
                      : facts.SizeOf(key_file) == 0          ? "is empty, as a power loss leaves it"
                                                             : "is damaged";
  stream
      .Add("lost-block-key", Effect::kMissing, key_file,
           "The key file of a message block " + std::string(state) +
               ". No key can decrypt the block without it." + fate,
           Step::kRescueWithOlderCopy)
      .messages = messages;
}

// Whether an index that matches the end of the blocks shows that BLOCK has all its messages.
bool IsCompleteByIndex(const StreamFacts& facts, const js::BlockScan& block) {
  const auto own = facts.files.block_indexes.find(block.number);
  if (own != facts.files.block_indexes.end()) return own->second.last_hash == block.last_hash;
  const js::BlockScan& last = facts.scan.blocks.back();
  return facts.files.is_index_intact && !facts.scan.has_grown && !block.is_compressed &&
         facts.files.index->last_block == last.number &&
         facts.files.index->last_hash == last.last_hash;
}

// How many sequences lie between the neighbours of BLOCK; 0 if they do not tell.
uint64_t SpanOf(const js::StreamScan& scan, const js::BlockScan& block) {
  const auto messages_of = [&](uint64_t number) {
    const auto found = std::ranges::lower_bound(scan.blocks, number, {}, &js::BlockScan::number);
    return found != scan.blocks.end() && found->number == number ? found->messages
                                                                 : js::Sequences();
  };
  const uint64_t before = messages_of(block.number - 1).last();
  const uint64_t after = messages_of(block.number + 1).first();
  if (after == 0 || (before == 0 && block.number != 1)) return 0;
  return js::SequenceRange{std::max(before + 1, scan.rules.first_sequence), after - 1}.size();
}

void ReportDamagedBlock(StreamCase& stream, const js::BlockScan& block, const stores::Unread& first,
                        uint64_t missing) {
  const std::string file = FileOfBlock(block.number);
  const std::string where = "at byte " + std::to_string(first.offset) + ": " + first.why + ".";
  if (first.is_read_error) return AddReadError(stream, first);
  if (block.is_undecipherable) {
    stream
        .Add("undecipherable-block", Effect::kMissing, file,
             "A block does not decrypt with its own key file. If a key rotation or a change of "
             "cipher was interrupted after the server had replaced the key file, the block's key "
             "is gone. Otherwise the whole block was overwritten.",
             Step::kRescueWithOlderCopy)
        .messages = missing > 0 ? missing : SpanOf(stream.facts.scan, block);
  } else if (missing == 0 && IsCompleteByIndex(stream.facts, block)) {
    stream.Add("damaged-leftover", Effect::kUnpredictable, file,
               "A block is damaged " + where +
                   " The index shows that no message was there. But a server that rebuilds the "
                   "index, as it does after a kill, drops the rest of the block.",
               Step::kRescue);
  } else if (first.is_tail) {
    stream
        .Add(ids::kTruncatedBlock, Effect::kMissing, file,
             "The last block ends in an incomplete record, as a power loss, a full disk or a copy "
             "of a running server's store leaves it. If the server had acknowledged that record, "
             "it is lost.",
             Step::kRescueWithOlderCopy)
        .messages = missing;
  } else {
    stream
        .Add(ids::kDamagedBlock, Effect::kMissing, file, "A block is damaged " + where,
             Step::kRescueWithOlderCopy)
        .messages = missing;
  }
}

void ReportMissing(StreamCase& stream, const js::MissingMessages& missing) {
  using Cause = js::MissingMessages::Cause;
  const js::Sequences& lost = missing.sequences;
  std::string cause = missing.cause == Cause::kNoFile      ? "A message block is missing."
                      : missing.cause == Cause::kEmptyFile ? "A message block is empty."
                                                           : "A message block is too short.";
  if (!lost.empty()) {
    cause += " The index lists lost messages in it, from sequence " + std::to_string(lost.first()) +
             " to " + std::to_string(lost.last()) + ".";
  }
  stream
      .Add("missing-messages", Effect::kMissing, FileOfBlock(missing.block), cause,
           Step::kRescueWithOlderCopy)
      .messages = lost.size();
}

void ReportBlocks(StreamCase& stream, bool is_locked) {
  const StreamFacts& facts = stream.facts;
  std::map<uint64_t, uint64_t> missing_by_damage;
  for (const js::MissingMessages& missing : facts.scan.missing) {
    if (missing.cause == js::MissingMessages::Cause::kDamage) {
      missing_by_damage[missing.block] = missing.sequences.size();
    } else {
      ReportMissing(stream, missing);
    }
  }
  std::map<std::string, const stores::Unread*> first_places;
  for (const stores::Unread& place : facts.scan.damage)
    first_places.try_emplace(place.file, &place);
  for (const js::BlockScan& block : facts.scan.blocks) {
    const auto place = first_places.find(facts.folder.BlockEntry(block.number).path);
    if (block.is_locked) {
      if (!is_locked || !facts.files.KeyOfBlock(block.number)->cipher) {
        ReportLockedBlock(stream, block);
      }
    } else if (place != first_places.end()) {
      ReportDamagedBlock(stream, block, *place->second, missing_by_damage[block.number]);
    }
  }
}

// A server fails to load the whole block, whether or not the large message was removed since.
void ReportOversized(StreamCase& stream, const js::BlockScan& block, const std::string& file) {
  if (block.oversized.empty()) return;
  const uint64_t count = stream.recovery.served.SharedWith(block.messages).size();
  if (count == 0) return;
  stream
      .Add("record-too-large", Effect::kDeleted, file,
           "The record of message " + std::to_string(block.oversized.first()) +
               " exceeds 32 MiB. Releases up to 2.10.27 acknowledge such a message, but no "
               "release can load it or the rest of its block, and a server may DESTROY them.",
           Step::kRescue)
      .messages = count;
  stream.Lose(count, 1);
}

// Such a backup needs no block, because the server that restores it creates one.
bool IsBackupOfUnusedStream(const StreamFacts& facts) {
  return std::ranges::any_of(js::NotesOf(facts.tree).backups, [&](const js::BackupNote& backup) {
    return backup.folder == facts.folder.path && backup.state && backup.state->last_sequence == 0 &&
           !backup.is_incomplete;
  });
}

// A server creates its MQTT streams before it needs them, and each start after a kill gives an
// unused stream a new block. Only their own consumers remember sequences of these streams, so
// unless one has a position, it makes no difference whether they have had messages.
bool IsUnusedMqttQueue(const StreamFacts& facts) {
  return facts.folder.stream.starts_with("$MQTT_") && !facts.folder.has_interrupted_purge &&
         std::ranges::none_of(facts.files.consumers, [](const js::ConsumerFiles& consumer) {
           return consumer.state && consumer.state->delivered.stream > 0;
         });
}

void ReportSequences(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  const js::StreamScan& scan = facts.scan;
  if (scan.blocks.empty() && scan.missing.empty() && facts.folder.Find("meta.sum") != nullptr &&
      !facts.files.is_index_intact && !IsBackupOfUnusedStream(facts)) {
    stream.Add("no-blocks", Effect::kMissing, "msgs",
               "The stream has no message block, although a server always keeps one. A purge was "
               "interrupted, or the files were removed. A server numbers new messages from 1.",
               Step::kRescueWithOlderCopy);
  }
  if (scan.blocks.size() == 1 && scan.blocks[0].number > 1 && scan.blocks[0].file_bytes == 0 &&
      scan.last.sequence == 0 && !facts.files.is_index_intact && !scan.rules.is_replica &&
      !IsUnusedMqttQueue(facts)) {
    stream.Add("lost-last-sequence", Effect::kNotUnderstood, FileOfBlock(scan.blocks[0].number),
               "The stream's only block is empty, and no index has its last sequence, as after a "
               "crash during a purge. If the stream has ever had messages, a server uses their "
               "sequences again.",
               Step::kRescueWithOlderCopy);
  }
  for (const js::SequenceRange& gap : scan.unexplained_gaps) {
    if (gap.first > scan.last.sequence && scan.blocks.back().messages.empty()) {
      stream.Add("unexplained-gap", Effect::kNotUnderstood, "",
                 "A block is empty although a later one follows it, as after a power loss. The "
                 "newest messages may be missing.",
                 Step::kRescueWithOlderCopy);
      continue;
    }
    if (gap.first > scan.last.sequence) {
      stream.Add("full-last-block", Effect::kNotUnderstood, FileOfBlock(scan.blocks.back().number),
                 "The last block is full, and no index shows that the stream ends at sequence " +
                     std::to_string(scan.last.sequence) +
                     ". Either the server was killed at just that point, or a later block is "
                     "missing.",
                 Step::kRescueWithOlderCopy);
      continue;
    }
    stream.Add("unexplained-gap", Effect::kNotUnderstood, "",
               "No file has the sequences " + std::to_string(gap.first) + " to " +
                   std::to_string(gap.last) +
                   ", and none records their removal. A block may be missing.",
               Step::kRescueWithOlderCopy);
  }
  if (const uint64_t count = scan.OutOfOrderCount(); count > 0) {
    stream
        .Add(ids::kReusedSequences, Effect::kNotUnderstood, "",
             "The blocks hold different messages with the same sequence, or sequences out of "
             "order. A server serves only some of them.",
             Step::kExport)
        .messages = count;
  }
}

// Before 2.10, a server creates the index together with its block. It writes the index at the
// latest when it closes the block.
void ReportMissingBlockIndexes(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  if (stream.release >= release::kHasStreamIndex || facts.files.has_index_file) return;
  // A later release writes none, and its index.db is missing after an early kill.
  if (facts.settings.newest_member_since >= release::kHasStreamIndex &&
      facts.folder.indexed_blocks.empty())
    return;
  for (const js::BlockScan& block : facts.scan.blocks) {
    const std::string file = FileOfBlock(block.number, ".idx");
    const bool is_open = &block == &facts.scan.blocks.back() && facts.folder.Find(file) != nullptr;
    if (is_open || block.messages.empty() || facts.SizeOf(file) > 0) continue;
    stream.Add("damaged-block-index", Effect::kUnpredictable, file,
               "The index of a block is missing or empty." + std::string(kOnlyRecordOfDeletions),
               Step::kRescue);
  }
}

// The files that hold neither messages nor configurations: indexes and the like.
void ReportOtherFiles(StreamCase& stream, bool is_locked) {
  const StreamFacts& facts = stream.facts;
  for (const stores::Unread& place : facts.files.damage) {
    const auto is = [&](std::string_view suffix) { return place.file.ends_with(suffix); };
    const size_t before = stream.findings.size();
    if (place.is_read_error) {
      AddReadError(stream, place);
    } else if (facts.files.unknown_versions.contains(place.file)) {
      stream.Add("unknown-format", Effect::kNotUnderstood, "",
                 "A file has a format version that atrest does not know. A release later than " +
                     ToText(release::kNewestKnown) + " may have written it.",
                 Step::kNone);
    } else if (is(".idx") && place.bytes > 0) {
      stream.Add("damaged-block-index", Effect::kUnpredictable, "",
                 "The index of a block is damaged." + std::string(kOnlyRecordOfDeletions),
                 Step::kRescue);
    } else if ((is(".db") || is(".fss")) && !is_locked) {
      stream.Add("damaged-index", Effect::kHarmless, "",
                 "An index cannot be used, because " + place.why +
                     ". A server rebuilds it from the messages.",
                 Step::kNone);
    }
    if (stream.findings.size() > before) stream.findings.back().file = place.file;
  }
  if (facts.files.is_index_clear) {
    stream.Add("plaintext-index", Effect::kHarmless, "msgs/index.db",
               "The server left the index of an encrypted stream in PLAINTEXT. It reveals the "
               "subjects of all messages, until the server writes it again.",
               Step::kNone);
  }
}

}  // namespace

void AddBlockFindings(StreamCase& stream) {
  const bool is_locked = ReportLockedStream(stream);
  ReportBlocks(stream, is_locked);
  for (const js::BlockScan& block : stream.facts.scan.blocks)
    ReportOversized(stream, block, FileOfBlock(block.number));
  ReportOversized(stream, stream.facts.scan.log.block, "");
  ReportSequences(stream);
  ReportMissingBlockIndexes(stream);
  ReportOtherFiles(stream, is_locked);
}

}  // namespace atrest::analysis::jetstream
