// The folder beside a new store for what a rescue could not place in it. Each stretch of bytes is a
// file, and so are the messages that were set aside from one copy of a stream, as the lines of an
// export. index.jsonl says where each file comes from. The folder exists only if it has any.
// Errors: a Status of the disk. Ownership: FILES is borrowed. Threads: one.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "harness/stores/source.h"
#include "harness/stores/store.h"
#include "harness/tools/common/message_selection.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/rescue/lost_files.h"
#include "harness/tools/rescue/report.h"

namespace atrest::rescue {

// Returns the default path for the output OUT: beside it, under a name that is not in use.
std::string LostAndFoundBeside(env::FileSystem& files, const std::string& out);

class LostAndFound {
 public:
  // DIRECTORY must not exist, or be empty.
  LostAndFound(env::FileSystem& files, std::string directory,
               const selection::MessageSelection& selection)
      : files_(files), directory_(std::move(directory)), selection_(selection) {}

  // Call this before anything is saved. With a null KEY, the files stay in plaintext.
  void EncryptWith(const stores::NamedKey* key) {
    if (key != nullptr) key_ = *key;
  }
  // Where the folder lies until Finish.
  std::string unfinished_path() const { return directory_ + OutFolder::kUnfinished; }

  // Saves the bytes of SOURCE that PLACE describes, unless they are all zeros, or the selection
  // applies to the stream: they might be those of a message that is to be dropped. STORE is named
  // as the user gave it.
  Status Save(const std::string& store, const stores::Unread& place, stores::Source& source,
              bool was_decrypted);
  // Saves MESSAGE with its why_not_served, unless the selection leaves it out. Its member `file`
  // names the directory of its stream. Save the messages of one directory one after the other.
  Status SaveMessage(const std::string& store, const stores::FoundMessage& message,
                     bool was_decrypted);
  // Gives the folder its name, and mentions it in REPORT. SAVED is the result of the calls above.
  // A failure does not cost the new store: it only becomes a part of the report.
  void Finish(Status saved, Report& report);

 private:
  struct MessageFile {
    std::string store;
    stores::Unread place;
    std::string name;
    LostFileWriter file;
    bool was_decrypted = false;
    uint64_t messages = 0;
    std::string buffer = {};
  };

  Result<LostFileWriter> Create(const std::string& name);
  std::string NextName(const std::string& about, const std::string& ending);
  // MESSAGES is 0 for a stretch of bytes.
  Status AddToIndex(const std::string& name, const std::string& store, const stores::Unread& place,
                    bool was_decrypted, uint64_t messages);
  Status FlushMessages();
  Status CloseMessages();

  env::FileSystem& files_;
  const std::string directory_;
  const selection::MessageSelection& selection_;
  std::optional<stores::NamedKey> key_;
  std::unique_ptr<OutFolder> out_;
  std::unique_ptr<env::File> index_;
  std::optional<MessageFile> messages_;
  uint64_t saved_ = 0;
  uint64_t saved_bytes_ = 0;
  uint64_t saved_messages_ = 0;
  uint64_t withheld_ = 0;
  uint64_t omitted_ = 0;
  bool has_decrypted_ = false;
};

}  // namespace atrest::rescue
