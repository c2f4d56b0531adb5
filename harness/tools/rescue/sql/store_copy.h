// Copies an SQL store to a StoreWriter, for `rescue` and `reseal`. The copy has every channel under
// its true name, the true positions of the subscriptions, and all messages under one key.
// Errors: kInvalid if the copy is refused, and those of the rows and the writer.
// Ownership: all is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/tools/rescue/report.h"
#include "harness/tools/rescue/sql/store_writer.h"

namespace atrest::rescue::sql {

struct CopyRequest {
  stores::NamedKeys keys = {};  // They decrypt the source.
  // Without a key, decrypted messages are written in plaintext.
  std::optional<stores::NamedKey> new_key = {};
  std::optional<stores::Cipher> cipher = {};  // By default, each message keeps its cipher.
  // If set, every payload is written anew, and one that cannot be decrypted is an error. Otherwise
  // only what a server with the new key could not deliver is changed.
  bool is_reseal = false;
  bool as_stored = false;  // A payload that no key decrypts is taken as plaintext.
  // The max_bytes that a server will apply to a channel. By default it is the stored one.
  std::function<uint64_t(const std::string&)> max_bytes = {};
  stores::Workers workers = {};
};

struct Copied {
  std::vector<Rescued> channels = {};
  std::vector<std::string> to_check = {};
  std::map<std::string, uint64_t> opened_by = {};  // By the name of the key.
  uint64_t locked = 0;                             // No key decrypts these messages.
  std::string cluster_id = {};
  stores::Digest32 digest = {};  // Of all that a reader with the new key must find.
};

Result<Copied> CopyStore(stores::sql::Rows& rows, const CopyRequest& request, env::Entropy& entropy,
                         StoreWriter& writer);

// Reads the copy, which must have been opened with the new key alone. Fails with kIo unless it has
// exactly the messages and consumers that were written.
Status VerifyCopy(stores::Store& copy, const Copied& copied);

}  // namespace atrest::rescue::sql
