// A recovered stream in the form in which a server restores it, perhaps under another name and with
// other settings. The checksums of records depend on the name, so the blocks are always rewritten.
// Errors: kCorrupt if the source has changed since it was examined; otherwise those of the output.
// Ownership: the recovered stream is borrowed. Threads: one caller.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "harness/tools/backup/archive_writer.h"
#include "harness/tools/copies/jetstream/merged_cursor.h"
#include "harness/tools/rescue/jetstream/recovered_stream.h"

namespace atrest::backup {

// NOLINTNEXTLINE(bugprone-exception-escape): making an empty JSON value cannot throw
struct ConsumerImage {
  std::string name = {};
  nlohmann::json config = {};  // As in meta.inf, with "Created" and "Name".
  Bytes state = {};            // As in o.dat; empty if nothing was delivered.
};

// NOLINTNEXTLINE(bugprone-exception-escape): making an empty JSON value cannot throw
struct StreamImage {
  const rescue::RecoveredStream* source = nullptr;
  std::string name = {};
  std::string created = {};
  nlohmann::json config = {};  // As in the API.
  std::vector<ConsumerImage> consumers = {};
  uint64_t last_sequence = 0;        // At least that of the source.
  analysis::Releases releases = {};  // Those that will restore it.
  // The subjects of a bucket begin with its name. Both are empty unless a bucket is renamed.
  std::string old_prefix = {};
  std::string new_prefix = {};
  // What a stream that has never had a message gets. With a key, servers from 2.14 on fail to
  // encrypt an empty block at their start, and delete the stream. Releases 2.10 to 2.11.5 lose a
  // message that follows a restart if they made the block. Release 2.9 cannot read a message that
  // follows an erased record.
  enum class FirstBlock { kNone, kEmpty, kErasedRecord };
  FirstBlock first_block = FirstBlock::kNone;
  Bytes sources_state = {};  // If set, it replaces the source's sources.db.
  // Whether the server has to write meta.inf again. One with a key first writes it with the time of
  // the restore, and would take that for the creation time at its next start.
  bool forces_update = false;

  std::string RenamedSubject(const std::string& subject) const;
  // If MESSAGE describes an object of a renamed object store, returns its payload with the new
  // name. Clients take the bucket from there when they delete or update the object.
  std::optional<std::string> RenamedObjectInfo(const stores::FoundMessage& message) const;
};

StreamImage ImageOf(const rescue::RecoveredStream& stream);

// The messages of an image, in ascending order.
class ImageCursor {
 public:
  ImageCursor(const StreamImage& image, const stores::Workers& workers)
      : image_(image), merged_(image.source->copies, workers) {}

  // Returns false at the end, after which status() must be checked.
  bool Next();
  // Valid until the next call.
  const stores::FoundMessage& message() const { return renamed_ ? *renamed_ : merged_.message(); }
  Status status() const;

 private:
  const StreamImage& image_;
  rescue::MergedCursor merged_;
  std::optional<stores::FoundMessage> renamed_;
  std::optional<std::string> renamed_payload_;
};

// What the description of a backup says about its messages, besides their sequences.
struct MessageTotals {
  uint64_t bytes = 0;
  int64_t first_time_ns = 0;
};

// Writes the whole archive of IMAGE to OUTPUT, and shows each message to VISIT.
Result<MessageTotals> WriteArchive(const StreamImage& image, const stores::Workers& workers,
                                   const ArchiveWriter::Output& output,
                                   const rescue::StreamOutput::Visitor& visit = {});

// The contents of backup.json, which are also the request that starts a restore.
nlohmann::json DescriptionOf(const StreamImage& image, const MessageTotals& totals = {});

}  // namespace atrest::backup
