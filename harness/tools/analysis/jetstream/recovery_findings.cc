// What a server that loads a stream does to its messages, at its first and its second start.
#include <algorithm>
#include <map>
#include <string>

#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/jetstream/cluster_findings.h"
#include "harness/tools/analysis/jetstream/stream_case.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

constexpr char kMarkedByExport[] =
    "No message is at risk. The export below saves all messages, and marks these ones with "
    "\"doubt\". They may be live, so delete one after the start only if you know it to be "
    "unwanted.";

std::string BlockFileName(const js::BlockScan& block) {
  return "msgs/" + std::to_string(block.number) + ".blk";
}

uint64_t ServedIn(const StreamCase& stream, const js::BlockScan& block) {
  if (block.messages.empty()) return 0;
  return stream.recovery.served.Within({block.messages.first(), block.messages.last()}).size();
}

void LoseBlock(StreamCase& stream, const js::BlockScan& block, const char* id, std::string cause,
               Step step, int start = 1) {
  const uint64_t count = ServedIn(stream, block);
  if (count == 0) return;
  Finding& finding = stream.Add(id, Effect::kDeleted, BlockFileName(block), std::move(cause), step);
  finding.messages = count;
  finding.start = start;
  stream.Lose(count, start);
}

bool RebuildsIndex(const StreamCase& stream) {
  return stream.recovery.index != js::IndexUse::kAccepted;
}

// Whether the server encrypts BLOCK, or changes its key or cipher.
bool IsBlockConverted(const StreamCase& stream, const js::BlockScan& block) {
  const js::StreamFiles& files = stream.facts.files;
  const js::KeyFile* key = files.KeyOfBlock(block.number);
  if (key == nullptr) {
    return stream.server.has_key && !files.plaintext_block_keys.contains(block.number);
  }
  const KeyFit fit = stream.server.FitOf(*key);
  return fit == KeyFit::kPreviousKey || fit == KeyFit::kOtherCipher;
}

void CheckEmptyBlock(StreamCase& stream, const js::BlockScan& block) {
  const js::StreamFiles& files = stream.facts.files;
  const js::KeyFile* key = files.KeyOfBlock(block.number);
  if (key != nullptr && !key->opened && stream.release < release::kHasStreamIndex) {
    stream.Refuse("empty-block-key", Effect::kNotServed, BlockFileName(block),
                  "The key file of a new, empty block is incomplete. A server starts without the "
                  "stream.",
                  Step::kRescue);
  }
  if (!IsBlockConverted(stream, block)) return;
  if (stream.release < release::kStrictRecovery) {
    if (key != nullptr || RebuildsIndex(stream) || stream.release.minor != 11) return;
    stream.Add("unconverted-empty-block", Effect::kUnpredictable, BlockFileName(block),
               "When 2.11 enables encryption for a stream with an empty block, it can lose the "
               "messages that it then writes into that block.",
               Step::kReseal);
    return;
  }
  const std::string fate =
      " A server logs \"corrupt state file (10077)\" and DELETES the whole stream.";
  const std::string conversion =
      "The stream has an empty block, which a server fails to convert to its key and cipher.";
  if (key == nullptr && files.meta.key && !files.is_index_clear && RebuildsIndex(stream)) {
    stream.Refuse("block-without-key", Effect::kDeleted, BlockFileName(block),
                  "The server was killed as it began a new block, before it wrote the block's key "
                  "file." +
                      fate,
                  Step::kRescue);
  } else if (RebuildsIndex(stream)) {
    stream.Refuse("empty-block-conversion", Effect::kDeleted, BlockFileName(block),
                  conversion + fate,
                  key == nullptr && files.meta.key ? Step::kRescue : Step::kReseal);
  } else if (!files.meta.key) {
    // The first start accepts the plaintext index, and so does not touch the block.
    Finding& finding = stream.Add(
        "empty-block-conversion", Effect::kDeleted, BlockFileName(block),
        conversion + fate + " It does so at its second start, unless a message arrives before.",
        Step::kReseal);
    finding.start = 2;
    finding.messages = stream.recovery.served.size();
    stream.Lose(UINT64_MAX, 2);
  }
}

const char* CauseOf(js::BlockForm form) {
  switch (form) {
    case js::BlockForm::kWrongLayers:
      return "A block was compressed in the wrong way, as releases 2.10 and 2.11 do after a purge "
             "(js-79). A server EMPTIES the block when it first reads it.";
    case js::BlockForm::kAppended:
      return "A server has written records into a compressed block (js-5, js-43), and can no "
             "longer decompress it.";
    case js::BlockForm::kFalseHeader:
      return "The size of a block's first record reads like a compression header (js-42). Releases "
             "2.10 to 2.14 then cannot read the block.";
    default:
      return "A server has written the last records of a block with the wrong part of its "
             "keystream, or with none (js-58). A server takes them for damaged and DELETES them.";
  }
}

void ReportIrregularBlock(StreamCase& stream, const js::BlockScan& block) {
  const uint64_t count = stream.recovery.served.SharedWith(block.messages)
                             .Within({block.last_regular + 1, UINT64_MAX})
                             .size();
  Finding& finding = stream.Add("miswritten-block", Effect::kDeleted, BlockFileName(block),
                                CauseOf(block.form), Step::kRescue);
  finding.messages = count;
  stream.Lose(count, 1);
  if (block.form != js::BlockForm::kFalseHeader) return;
  finding.advice = "Use nats-server 2.15 or later, or export the messages.";
  finding.command.clear();
}

bool IsIrregularFor(const Release& release, const js::BlockScan& block) {
  if (block.form != js::BlockForm::kFalseHeader) return block.form != js::BlockForm::kRegular;
  return release >= release::kHasStreamIndex && release < release::kSeries15;
}

void CheckDecompression(StreamCase& stream, const js::BlockScan& block) {
  if (stream.release < release::kStrictRecovery || !RebuildsIndex(stream)) return;
  stream.Refuse("damaged-compression", Effect::kDeleted, BlockFileName(block),
                "A server that fails to decompress a block while it rebuilds the index DELETES "
                "the whole stream.",
                Step::kRescue);
}

void CheckBlock(StreamCase& stream, const js::BlockScan& block) {
  const js::StreamFiles& files = stream.facts.files;
  const js::KeyFile* key = files.KeyOfBlock(block.number);
  const Release& release = stream.release;
  if (block.file_bytes == 0) {
    CheckEmptyBlock(stream, block);
  } else if (files.plaintext_block_keys.contains(block.number) && stream.server.has_key) {
    LoseBlock(stream, block, "interrupted-encryption",
              "A block has a key file but is in plaintext. The server was ended while it enabled "
              "encryption, or a release before 2.11.6 wrote to a stream that was empty at its "
              "start. A server takes the block for damaged and DELETES its messages.",
              Step::kRescue);
  } else if (key != nullptr && stream.server.FitOf(*key) == KeyFit::kOtherKey) {
    LoseBlock(stream, block, "interrupted-rotation",
              "A key rotation or the encryption of the store was interrupted: this block needs " +
                  key->opened->by->name + ", which the server lacks. A server loses its messages.",
              Step::kRescueWithBothKeys);
  } else if (IsIrregularFor(release, block)) {
    ReportIrregularBlock(stream, block);
    if (block.form == js::BlockForm::kAppended) CheckDecompression(stream, block);
  } else if (block.is_compressed && release < release::kHasStreamIndex) {
    LoseBlock(stream, block, "downgrade-compressed",
              "Releases before 2.10 cannot read a compressed block, and lose its messages.",
              Step::kExport);
  } else if (block.is_compressed && release < release::kConvertsCompressed &&
             IsBlockConverted(stream, block)) {
    LoseBlock(stream, block, "compressed-conversion",
              "Releases 2.10.0 to 2.11.6 DESTROY a compressed block when they encrypt it or change "
              "its key or cipher.",
              Step::kReseal);
  } else if (block.is_compressed && block.damage && block.damage->sequence_before_garbage) {
    CheckDecompression(stream, block);
  }
}

// A server that rebuilds its index drops the blocks without records, and appends to the last one
// that is left, also when it replays its Raft log. It begins a new block only to keep a last
// sequence that the index alone has.
void CheckLastBlock(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  const js::BlockScan* last = nullptr;
  uint64_t highest = 0;
  for (const js::BlockScan& block : facts.scan.blocks) {
    if (block.intact_records > 0 || !RebuildsIndex(stream)) last = &block;
    highest = std::max(highest, block.highest.sequence);
  }
  if (last == nullptr || !last->is_compressed || stream.release < release::kHasStreamIndex) return;
  if (last->form != js::BlockForm::kRegular) return;
  if (IsBlockConverted(stream, *last) && RebuildsIndex(stream)) return;
  if (RebuildsIndex(stream) && stream.recovery.last_before_log > highest) return;
  const bool deletes_all = stream.release >= release::kStrictRecovery && facts.files.meta.key;
  Finding& finding = stream.Add(
      "last-block-compressed", Effect::kDeleted, BlockFileName(*last),
      "The server was ended after it had compressed a full block, and before it wrote to the next "
      "one. A server appends the next message to the compressed block, which corrupts it. At the "
      "second start that block is lost; 2.14 and later can DELETE the whole stream.",
      Step::kRescue);
  finding.start = 2;
  finding.messages = deletes_all ? stream.recovery.served.size() : ServedIn(stream, *last);
  stream.Lose(finding.messages, 2);
}

// 2.9 empties the last block when all its messages are gone, but leaves their last checksum in the
// block's index. A later release copies that into index.db and removes the indexes of 2.9. Its next
// start finds that index.db does not match the block, and so has no index at all.
void CheckEmptiedBlock(StreamCase& stream) {
  const js::StreamFiles& files = stream.facts.files;
  const js::StreamScan& scan = stream.facts.scan;
  if (scan.blocks.empty() || scan.blocks.back().file_bytes > 0 ||
      stream.release < release::kRebuildsStaleIndex) {
    return;
  }
  const js::BlockScan& block = scan.blocks.back();
  const auto own = files.block_indexes.find(block.number);
  const bool is_upgrade = !files.has_index_file && own != files.block_indexes.end();
  const js::BlockIndex* index = files.is_index_intact ? files.index->Find(block.number) : nullptr;
  if (is_upgrade) index = &own->second;
  if (index == nullptr || index->bytes > 0 ||
      (is_upgrade ? index->last_hash : files.index->last_hash) == block.last_hash) {
    return;
  }
  const js::Recovery rebuilt = js::Recover(files, scan, {stream.release, true});
  const int start = is_upgrade && !IsConverted(files, stream.server) ? 2 : 1;
  const auto report = [&](const char* id, const char* effect) -> Finding& {
    Finding& finding = stream.Add(
        id, Effect::kServedWrongly, BlockFileName(block),
        std::string("nats-server 2.9 has emptied the stream's last block. Unless a message arrives "
                    "before, the second start after an upgrade discards the index. ") +
            effect,
        Step::kRescue);
    finding.start = start;
    return finding;
  };
  // A replica gets its last sequence back from its Raft group.
  if (stream.release < release::kKeepsIndexedEnd && !scan.rules.is_replica &&
      rebuilt.last_sequence < index->last.sequence) {
    report("upgrade-resets-sequence",
           "Releases 2.10.21 to 2.11.3 then use sequences a second time, so that consumers and "
           "mirrors SKIP new messages.");
  }
  const uint64_t returning = rebuilt.served.Without(stream.recovery.served).size();
  if (!is_upgrade || returning == 0) return;
  report("upgrade-forgets-removals", "A server then delivers messages again that were removed.")
      .messages = returning;
  if (stream.served_second) *stream.served_second += returning;
}

// If the totals of the subjects do not add up, a server rebuilds its blocks without having loaded
// their keys, and truncates them. An index that predates a purge gets such totals at the first
// start.
void CheckSubjectTotals(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  if (RebuildsIndex(stream) || !facts.files.meta.key ||
      facts.scan.rules.max_messages_per_subject == 0) {
    return;
  }
  const bool is_skewed = facts.files.index->subject_messages != facts.files.index->messages;
  if (!is_skewed && facts.scan.rewritten_blocks.empty()) return;
  for (const js::BlockScan& block : facts.scan.blocks) {
    if (&block == &facts.scan.blocks.back()) break;
    LoseBlock(stream, block, "interrupted-purge",
              "The index does not fit the blocks, as happens when the server is killed during a "
              "purge. A server accepts it, then logs \"Detected skew in subject-based total\" and "
              "EMPTIES this block, by its second start at the latest.",
              Step::kRescue, is_skewed ? 1 : 2);
  }
}

void CheckSubjectStarts(StreamCase& stream) {
  if (RebuildsIndex(stream)) return;
  const uint64_t count = stream.facts.scan.Misindexed().SharedWith(stream.recovery.served).size();
  if (count == 0) return;
  // Either command repairs the index.
  const bool is_encrypting = stream.server.has_key && !stream.facts.files.meta.key;
  Finding& finding = stream.Add(
      "subject-misindexed", Effect::kServedWrongly, "msgs/index.db",
      "The index places a subject in a later block than its oldest message, as releases up to "
      "2.12 do when the newer of two messages is deleted (js-90). With this index, no release "
      "finds that message by its subject, and a consumer with a filter can skip it.",
      is_encrypting ? Step::kReseal : Step::kRescue);
  finding.messages = count;
  finding.advice +=
      " The lasting remedy is to upgrade to nats-server 2.14 or later with that copy, because "
      "earlier releases soon write such an index again.";
}

// A rebuilt index gives a block that has only tombstones their sequences, so the blocks are no
// longer sorted. That matters once there are enough of them for a binary search.
void CheckTombstoneBlocks(StreamCase& stream) {
  constexpr size_t kLinearSearchMax = 32;
  const auto& blocks = stream.facts.scan.blocks;
  if (!RebuildsIndex(stream) || blocks.size() <= kLinearSearchMax ||
      stream.release < release::kMisplacesTombstoneBlocks ||
      stream.release >= release::kPlacesTombstoneBlocks)
    return;
  const auto block =
      std::find_if(blocks.begin() + 1, blocks.end() - 1, [](const js::BlockScan& one) {
        return one.intact_records > 0 && one.messages.empty() && one.erased.empty();
      });
  if (block == blocks.end() - 1) return;
  stream
      .Add("tombstone-block-misplaced", Effect::kUnpredictable, BlockFileName(*block),
           "The stream has over 32 blocks and no current index, and one block holds only "
           "deletions. Releases 2.10.28 to 2.12.4 can then fail to find earlier messages, and "
           "bring deleted ones back (js-99).",
           Step::kRescue)
      .advice = "Start 2.12.5 or a later release instead, or write a repaired copy.";
  stream.served_first = stream.served_second = std::nullopt;
}

// Without its own index, 2.9 gives a block that has only erased records the first sequence 0.
void CheckEndMarker(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  if (stream.release >= release::kHasStreamIndex || !facts.files.has_index_file ||
      facts.scan.blocks.empty()) {
    return;
  }
  const js::BlockScan& block = facts.scan.blocks.back();
  const auto own = facts.files.block_indexes.find(block.number);
  const bool has_first = own != facts.files.block_indexes.end() && own->second.first.sequence > 0;
  if (block.erased.empty() || !block.messages.empty() || has_first) return;
  stream.Add("empty-stream-not-indexed", Effect::kUnpredictable, BlockFileName(block),
             "The last block has no message and lacks the index that nats-server 2.9 needs, as in "
             "a copy by atrest 0.6 or earlier. That release can then use sequences a second time, "
             "so that consumers SKIP new messages.",
             Step::kRescue);
}

// Whether the table of subjects of BLOCK begins a subject after a message that its index lists.
bool HasStaleSubjectTable(const js::StreamFiles& files, const js::BlockScan& block) {
  const auto table = files.side_files.find("msgs/" + std::to_string(block.number) + ".fss");
  if (table == files.side_files.end()) return false;
  std::map<uint64_t, uint64_t> first_of_subject;
  for (const js::SideEntry& entry : table->second)
    first_of_subject[js::HashOfSubject(entry.text)] = entry.sequence;
  bool is_stale = false;
  size_t position = 0;
  block.messages.ForEach([&](uint64_t sequence) {
    const auto first = first_of_subject.find(block.subject_hashes[position++]);
    is_stale = is_stale || (first != first_of_subject.end() && sequence < first->second &&
                            !files.IsRemoved(block.number, sequence));
  });
  return is_stale;
}

// A server that cannot find the oldest message of a subject stops enforcing the limit per subject.
// At its next start it removes a newer message in place of that one.
void CheckSubjectTables(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  if (stream.release >= release::kHasStreamIndex ||
      facts.scan.rules.max_messages_per_subject == 0 ||
      stream.recovery.Count(js::Removal::kLoweredLimit) == 0) {
    return;
  }
  for (const js::BlockScan& block : facts.scan.blocks) {
    if (!HasStaleSubjectTable(facts.files, block)) continue;
    stream.Add("stale-subject-table", Effect::kUnpredictable, BlockFileName(block),
               "The stream is over max_msgs_per_subject, and the table of subjects of a block is "
               "out of date. A server can DELETE newer messages in place of the oldest ones.",
               Step::kExport);
    stream.served_first = stream.served_second = std::nullopt;
  }
}

void CheckStreamKey(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  if (!facts.files.meta.key || IsConverted(facts.files, stream.server)) return;
  const bool is_empty = !facts.scan.blocks.empty() && facts.scan.blocks.back().file_bytes == 0;
  if (!RebuildsIndex(stream) && is_empty && stream.release < release::kLoadsKeyBeforeWriting) {
    stream.Add("plaintext-after-restart", Effect::kHarmless, "",
               "The stream's last block is empty. Releases 2.10.0 to 2.11.5 can write new messages "
               "into such a block in PLAINTEXT, and lose them at their next start.",
               Step::kNone);
  }
  if (facts.is_index_checksum_right || !ReplacesStreamKey(stream.release) ||
      facts.surroundings.is_in_cluster) {
    return;
  }
  Finding& finding = stream.Add(
      "stream-key-at-risk", Effect::kNotServed, "",
      "The encrypted stream has no intact index.db, as after an early kill or an upgrade from 2.9. "
      "Releases 2.10.0 to 2.11.11 and 2.12.0 to 2.12.3 then overwrite the key of its "
      "configuration. "
      "They load the stream only ONCE: from the second start on it is missing.",
      Step::kRescue);
  finding.advice = "Start 2.11.12, 2.12.4 or a later release instead, or write a repaired copy.";
  finding.start = 2;
  finding.messages = stream.recovery.served.size();
  stream.Lose(UINT64_MAX, 2);
}

// A server that lists the blocks takes "N.blk.tmp" for block N.
void CheckTemporaryBlocks(StreamCase& stream) {
  if (stream.release >= release::kIgnoresTemporaryBlocks) return;
  for (const std::string& file : stream.facts.surroundings.temporary_blocks) {
    const bool has_block = stream.facts.folder.Find(file.substr(0, file.rfind('.'))) != nullptr;
    const bool is_read = RebuildsIndex(stream) || !has_block;
    stream
        .Add("temporary-block", Effect::kUnpredictable, file,
             "Releases before 2.10.28 mistake this temporary file for a block whenever they start "
             "without a current index.db. They can then count messages twice, fail to serve some, "
             "or fail to load the stream.",
             Step::kRescue)
        .advice =
        "Write a repaired copy, and start the server on it. Keep this store, because the file may "
        "hold the only copy of some messages.";
    if (is_read) stream.served_first = stream.served_second = std::nullopt;
  }
}

// Changes that this release would not survive, although nobody has asked for them yet.
void WarnOfChanges(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  if (AnswerOf(stream.findings) != Answer::kSafe) return;
  if (stream.release < release::kHasStreamIndex && facts.files.meta.key &&
      !facts.surroundings.is_in_cluster) {
    stream.Add("upgrade-trap", Effect::kHarmless, "",
               "When you upgrade, go directly to 2.11.12, 2.12.4 or later. Releases 2.10.0 to "
               "2.11.11 and 2.12.0 to 2.12.3 load the encrypted streams of 2.9 only ONCE.",
               Step::kNone);
  }
  if (stream.release < release::kConvertsCompressed &&
      std::ranges::any_of(facts.scan.blocks, &js::BlockScan::is_compressed)) {
    stream.Add("conversion-trap", Effect::kHarmless, "",
               "Do not let the server enable encryption or change the key or cipher, because it "
               "would lose compressed message blocks. Use `atrest reseal` for that.",
               Step::kNone);
  }
}

const char* IdOf(js::Removal removal) {
  using enum js::Removal;
  switch (removal) {
    case kLoweredLimit:
      return ids::kOverLimit;
    case kDisplaced:
    case kOverFullSubject:
      return ids::kDisplacedMessages;
    case kTooOldForever:
      return "ttl-ignored";
    case kBehindDamage:
      return "behind-damage";
    case kReplayedPurge:
      return "replay-purges-messages";
    case kFirstSequence:
      return "purged-at-first-sequence";
    case kIgnoredConsumer:
      return "consumer-overlooked";
    case kDeadLetter:
      return "dead-letters-deleted";
    default:
      return "expired";
  }
}

void ReportRemovals(StreamCase& stream) {
  using js::Removal;
  for (const auto& [removal, sequences] : stream.recovery.removed) {
    if (js::WasGoneBefore(removal) || removal == Removal::kAcknowledged) continue;
    const Step step = removal == Removal::kBehindDamage || removal == Removal::kDisplaced
                          ? Step::kRescue
                          : Step::kExport;
    const std::string cause =
        "The files hold a message, but " + std::string(js::Explain(removal)) + ".";
    stream
        .Add(IdOf(removal), js::IsLoss(removal) ? Effect::kDeleted : Effect::kExpired, "", cause,
             step)
        .messages = sequences.size();
    if (removal == Removal::kReplayedPurge)
      RecommendSingleServer(stream.commands, stream.findings.back());
    if (removal == Removal::kIgnoredConsumer)
      stream.findings.back().advice = "Use nats-server 2.9.16 or later, or export the messages.";
    if (removal == Removal::kDeadLetter && !stream.facts.scan.rules.is_in_cluster)
      stream.findings.back().advice = "Use 2.12.9, 2.14.1 or later, or export the messages first.";
  }
}

js::Sequences InDoubt(const js::Recovery& recovery, js::Doubt doubt) {
  const auto found = recovery.doubts.find(doubt);
  return found == recovery.doubts.end() ? js::Sequences() : found->second;
}

void ReportUncertainEvictions(StreamCase& stream) {
  const js::Sequences messages = InDoubt(stream.recovery, js::Doubt::kLikelyEvicted)
                                     .Without(stream.recovery.served)
                                     .Without(stream.facts.scan.evictions.likely);
  if (messages.empty()) return;
  Finding& finding = stream.Add(
      "messages-may-be-displaced", Effect::kUnpredictable, "",
      "The stream may have lost the record of its deletions, as after a kill or soon after an "
      "upgrade from 2.9, and its files hold more than its limits allow. If a client had deleted or "
      "purged messages, these return, and a server DELETES older, live ones in their place.",
      Step::kRescue);
  finding.messages = messages.size();
  finding.advice =
      "Write a repaired copy before a server opens the store. The older messages are saved in its "
      "lost-and-found folder.";
}

void ReportAcknowledged(StreamCase& stream) {
  if (const uint64_t count = InDoubt(stream.recovery, js::Doubt::kAcknowledged).size(); count > 0) {
    stream
        .Add("acknowledged-messages-return", Effect::kServedWrongly, "",
             "The consumers have acknowledged messages, but the record of their removal is lost, "
             "as after a kill. A server puts them back into the stream, where they count against "
             "its limits and a new consumer gets them again.",
             Step::kRescue)
        .messages = count;
  }
  const uint64_t count = InDoubt(stream.recovery, js::Doubt::kPossiblyAcknowledged).size();
  if (count == 0) return;
  Finding& finding = stream.Add(
      "acknowledged-messages-may-return", Effect::kUnpredictable, "",
      "The consumers are past messages whose removal no file records. A server keeps them in the "
      "stream. That is right if a consumer skipped them or gave up on them; otherwise they were "
      "acknowledged, and a new consumer gets them again.",
      Step::kExport);
  finding.messages = count;
  finding.advice = kMarkedByExport;
}

void ReportReturns(StreamCase& stream) {
  const StreamFacts& facts = stream.facts;
  if (stream.release < release::kHasStreamIndex && !facts.scan.tombstones.empty()) {
    stream
        .Add("downgrade-tombstones", Effect::kServedWrongly, "",
             "Releases before 2.10 mistake the records of deletions for messages. They deliver "
             "deleted messages again, and the stream's sequence jumps beyond 2^62.",
             Step::kNone)
        .advice = "Use nats-server 2.10 or later.";
    stream.served_first = stream.served_second = std::nullopt;
    return;
  }
  const js::Recovery& recovery = stream.recovery;
  // A resealed copy avoids the conversion, but keeps the messages that return even without one.
  const bool is_of_conversion =
      IsConverted(facts.files, stream.server) && !recovery.doubts.empty() &&
      js::Recover(facts.files, facts.scan, {stream.release}).doubts.empty();
  const Step step = is_of_conversion ? Step::kReseal : Step::kRescue;
  const auto report = [&](const js::Sequences& messages, const char* cause) {
    if (messages.empty()) return;
    stream.Add("removed-messages-return", Effect::kServedWrongly, "", cause, step).messages =
        messages.size();
  };
  const js::Sequences returned =
      recovery.returned.Without(InDoubt(recovery, js::Doubt::kAcknowledged));
  const js::Sequences by_index = returned.Without(facts.scan.evictions.likely);
  report(by_index,
         "A server does not use the index, and so delivers messages again that were removed.");
  report(returned.Without(by_index),
         "Newer messages had replaced older ones under a limit or a rollup, and no index records "
         "that, as after a kill. A server delivers the older messages again, so that a deleted key "
         "can get its old value back.");
  if (recovery.doubts.contains(js::Doubt::kPossiblyEvicted)) {
    Finding& finding = stream.Add(
        "removed-messages-may-return", Effect::kUnpredictable, "",
        "The stream once held more messages than its present limits allow, and no index records "
        "what became of the oldest ones. A server delivers them. That is right if the limits were "
        "set later; otherwise these or earlier limits had removed them.",
        is_of_conversion ? Step::kReseal : Step::kExport);
    finding.messages = recovery.doubts.at(js::Doubt::kPossiblyEvicted).size();
    if (!is_of_conversion) finding.advice = kMarkedByExport;
  }
  report(recovery.returned_earlier,
         "The server that wrote the stream does not use its own index, as after it has encrypted "
         "the stream, or after a purge in 2.9. It delivers messages again that were removed.");
}

}  // namespace

void AddRecoveryFindings(StreamCase& stream) {
  ReportRemovals(stream);
  for (const js::BlockScan& block : stream.facts.scan.blocks) {
    if (stream.is_loaded) CheckBlock(stream, block);
  }
  for (const auto check :
       {CheckLastBlock, CheckEmptiedBlock, CheckSubjectTotals, CheckEndMarker, CheckSubjectTables,
        CheckStreamKey, CheckTemporaryBlocks, CheckTombstoneBlocks, ReportReturns,
        ReportAcknowledged, ReportUncertainEvictions, WarnOfChanges, CheckSubjectStarts}) {
    if (stream.is_loaded) check(stream);
  }
}

}  // namespace atrest::analysis::jetstream
