// What the model of JetStream expects in the files of a server that has ended.
// Ownership: the views point into the model, and are valid until it observes the next step.
// Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/verdict/server_state.h"

namespace atrest::scenario {
struct MakeStream;
}  // namespace atrest::scenario

namespace atrest::oracle {

struct StoredMessage {
  enum class Fate {
    kStored,
    kUnknown,  // It may be gone, or a limit has removed it, which a server need not record.
    kDeleted,  // A client has deleted or purged it.
    kErased,   // A client has asked for its bytes to be overwritten.
  };
  uint64_t sequence = 0;
  std::string_view subject;
  std::string_view payload;
  Fate fate = Fate::kStored;
  bool is_encrypted = false;               // Every server had a key when it was published.
  std::optional<std::string> header = {};  // The header block, if it is known to the byte.
};

struct StoredStream {
  std::string account;  // "" for the default account
  std::string name;
  std::vector<StoredMessage> messages;
  const scenario::MakeStream* config = nullptr;
  uint64_t last_sequence = 0;  // The next message must get a higher one.
  bool is_complete = false;    // It holds no message that the model does not know.
  // The durable consumers, each with the sequences whose acknowledgement it must not forget.
  std::map<std::string, std::set<uint64_t>> consumers = {};
  const verdict::SettingsByOwner* settings = nullptr;
};

}  // namespace atrest::oracle
