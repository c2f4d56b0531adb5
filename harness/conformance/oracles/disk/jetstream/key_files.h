// The check "cipher" for JetStream: whether the key files of streams, blocks, consumers and Raft
// groups open with the configured key, and have the chosen cipher. One that is new must open with
// the key that the server has now; any other with some key of the run, and after a change of keys
// with the new one.
// Errors: a Status where the tree cannot be read. Threads: none shared.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/conformance/oracles/disk/jetstream/mode.h"
#include "harness/stores/file_tree.h"
#include "harness/stores/jetstream/keyring.h"
#include "harness/stores/jetstream/stream_folders.h"
#include "reference/base/status.h"

namespace atrest::disktruth {

struct JetstreamKeyFile {
  Bytes bytes;
  std::optional<stores::jetstream::OpenedKeyFile> opened;
  bool is_raft = false;
  bool is_orphan = false;  // Its block was deleted.
  bool is_new = true;     // since the last look at a stopped server
  bool is_given = false;  // put there by the harness
  // Of all that it encrypts: the same for the same seed and nonce.
  stores::Digest32 Keystream() const;
};

// The keys of a scenario, without an empty one.
stores::NamedKeys NamedKeysOf(const std::map<std::string, std::string>& keys);

class JetstreamKeyFiles {
 public:
  // KEYS of the run, borrowed.
  explicit JetstreamKeyFiles(const stores::NamedKeys& keys) : keys_(keys) {}

  // Those that are there now.
  Status Read(stores::Tree& tree, const std::vector<stores::jetstream::StreamFolder>& folders);
  // By the path of the file.
  const JetstreamKeyFile* Find(const std::string& path) const;

  // What is wrong with them; REQUIRES: the server is stopped, so that no file is half written.
  // MODES: those that nodes ran with since the last call, the last ones last. HAS_CHANGED: the last
  // start went over to another key, and succeeded.
  void Judge(const std::vector<JetstreamMode>& modes, bool has_changed, Findings& findings);
  // What is there now is not the server's doing.
  void Adopt();

 private:
  void JudgeOne(const std::string& path, const JetstreamKeyFile& file,
                const std::vector<JetstreamMode>& modes, bool has_changed, Findings& findings);

  const stores::NamedKeys& keys_;
  std::map<std::string, JetstreamKeyFile> files_;
  bool has_said_raft_cipher_ = false;  // once is enough: all groups are alike
};

}  // namespace atrest::disktruth
