// Writes a stream's messages into new blocks, with the indexes that its server reads. The blocks
// alone give the same messages, because removed messages are not written. No block is compressed.
// Memory: one block for each thread, and the index, whose table of subjects is bounded.
// Errors: a Status of the folder. Ownership: folder and sealer are borrowed.
// Threads: one caller; the workers checksum, encrypt and write full blocks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/sealed_file.h"
#include "harness/tools/common/file_sink.h"
#include "harness/tools/copies/jetstream/index_writer.h"
#include "harness/tools/copies/jetstream/sealer.h"

namespace atrest::rescue {

enum class IndexForm {
  kStream,  // index.db, for releases from 2.10 on.
  // N.idx for each block, for 2.9. That release would leave an index.db as it is, and a later one
  // would then take it for current.
  kBlocks,
  kEither,  // index.db, and N.idx for a block without messages, which 2.9 cannot index by itself.
};

struct WriterTuning {
  stores::Workers workers = {};
  // Whether each sequence that is missing within a block gets an erased record. nats-server 2.9
  // needs that to find the messages behind it, but it makes a sparse stream large.
  bool fills_gaps = true;
  // Whether a stream that has never had a message gets an erased record. With a key, releases
  // before 2.11.6 append plaintext to an empty block that their index lists, and then lose it.
  bool avoids_empty_block = false;
  // Above this size, the index gets no table of subjects and is marked as outdated, so that the
  // server builds its own from the blocks.
  uint64_t subject_bytes_max = 96 << 20;
  IndexForm indexes = IndexForm::kStream;
  // Whether a last block without messages gets an erased record for the last sequence. If 2.9 skips
  // a sequence after such a record, it cannot find the messages that follow.
  bool marks_end = true;
};

class StreamWriter {
 public:
  struct Place {
    std::string folder;   // "jetstream/$G/streams/ORDERS/"
    std::string account;  // "$G"
    std::string stream;   // "ORDERS"
  };
  // SEALER is null for a plaintext stream.
  StreamWriter(FileSink& out, Place place, JetstreamSealer* sealer, stores::Cipher cipher,
               uint8_t index_version, WriterTuning tuning = {});

  // REQUIRES: its sequence is higher than that of the one before.
  Status Add(const stores::FoundMessage& message);
  // LAST is the highest sequence that the stream has used, and its time. META encrypts the index,
  // and is empty for a plaintext stream.
  Status Finish(const stores::jetstream::Place& last,
                const std::optional<stores::jetstream::Seed>& meta);

  uint64_t messages() const { return index_.messages; }

 private:
  struct FullBlock {
    uint64_t number = 0;
    Bytes records = {};  // Their checksums are still zeros.
    std::optional<stores::jetstream::Seed> seed = {};
    Bytes last_hash = {};
  };

  Status MakeRoomFor(uint64_t sequence, bool may_end_full_block);
  void AppendErased(const stores::jetstream::Place& at);
  void AppendRecord(const stores::FoundMessage& message, uint64_t flags);
  void IndexSubject(const std::string& subject, uint64_t block);
  void EndBlock();
  Status WriteFullBlocks();
  Status WriteBlock(FullBlock& block) const;

  FileSink& out_;
  const Place place_;
  JetstreamSealer* const sealer_;
  const stores::Cipher cipher_;
  const WriterTuning tuning_;
  IndexOfStream index_;
  uint64_t subject_bytes_ = 0;
  Bytes block_;
  std::vector<FullBlock> full_;
};

}  // namespace atrest::rescue
