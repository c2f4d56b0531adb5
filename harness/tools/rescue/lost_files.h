// The files of a lost-and-found folder, which may be encrypted. docs/reference/store-commands.md
// has the format.
// Errors: a Status of the disk; kInvalid if no key decrypts a file; kCorrupt if it is damaged.
// Threads: one for each file.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "harness/stores/sealing.h"
#include "harness/stores/store.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::rescue {

inline constexpr char kLostAndFoundIndex[] = "index.jsonl";

// Whether `directory` has the index of a lost-and-found folder.
bool IsLostAndFound(const std::string& directory);

class LostFileWriter {
 public:
  // `name` is the file's name in its folder. Without a `key`, the bytes are written as they are.
  LostFileWriter(std::unique_ptr<env::File> file, const std::string& name,
                 const std::optional<stores::NamedKey>& key);

  Status Append(ByteView bytes);
  // Marks the end, and syncs the file.
  Status Finish();

 private:
  Status AppendChunk(ByteView bytes);

  std::unique_ptr<env::File> file_;
  std::optional<stores::Digest32> key_;
  uint64_t chunks_ = 0;
};

// Passes the contents of the file `name` to `visit`, piece by piece. `keys` is null if the file is
// not encrypted.
Status ReadLostFile(env::File& file, const std::string& name, const stores::NamedKeys* keys,
                    const std::function<Status(ByteView)>& visit);

}  // namespace atrest::rescue
