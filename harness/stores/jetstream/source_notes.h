// What the files of a store do not show, because they are read from a backup or an archive.
// Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/file_tree.h"

namespace atrest::stores::jetstream {

// The state of a stream at the time of its backup.
struct BackedUpState {
  uint64_t messages = 0;
  uint64_t first_sequence = 0;
  uint64_t last_sequence = 0;
  uint64_t consumers = 0;
  std::vector<uint64_t> deleted = {};  // Only some releases list them.
};

struct BackupNote {
  std::string folder = {};           // StreamFolder::path.
  bool has_account = false;          // Whether the directories tell the stream's account.
  std::string parent_name = {};      // Of the directory that contains the backup's folder.
  bool was_in_memory = false;        // The stream is shown with file storage instead.
  bool has_message_archive = false;  // The format of nats-server 2.15.
  bool may_shrink = false;           // The stream removes messages by itself, also during a backup.
  std::optional<BackedUpState> state = {};
  uint64_t encrypted_blocks = 0;  // The server has archived these without decrypting them.
  std::string lost_block = {};    // The file that stands for the rest of a cut archive, if any.
  // Clauses that say what is wrong with the files. A server restores no such backup.
  std::vector<std::string> damage = {};
  bool is_incomplete = false;  // Parts of the archive are lost or may be wrong.
  // These were read from a damaged part, and nothing shows whether they are right.
  std::vector<std::string> doubtful_consumers = {};
};

struct SourceNotes {
  std::vector<BackupNote> backups = {};
  std::vector<std::string> archive_problems = {};  // As archive::ArchiveProblems returns them.
};

class NotedTree : public Tree {
 public:
  // Known after List.
  virtual const SourceNotes& notes() const = 0;
};

// Returns empty notes for a tree that has none.
inline const SourceNotes& NotesOf(const Tree& tree) {
  static const SourceNotes kNone;
  const auto* noted = dynamic_cast<const NotedTree*>(&tree);
  return noted != nullptr ? noted->notes() : kNone;
}

}  // namespace atrest::stores::jetstream
