// The configuration of a stream that nobody can read any more: from a file that its owner has, or
// guessed from the messages. Both are held against the length of the lost one, which is known.
// Errors: kInvalid for a file that has no configuration. Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reference/base/status.h"

namespace atrest::rescue {

struct GivenConfiguration {
  std::string source;   // "--stream-config orders.json"
  std::string stream;   // its name
  std::string created;  // "" where it does not say
  std::string config;   // JSON
};
// TEXT: what `nats stream info --json` prints, or the configuration alone.
Result<GivenConfiguration> ReadConfiguration(const std::string& source, std::string_view text);

// What is known of the stream without its configuration.
struct KnownOfStream {
  std::string name;
  std::vector<std::string> subjects;  // of its messages, each once, in order
  uint64_t most_of_subject = 0;       // messages that one of them has
  int64_t first_ns = 0;               // when the first was published
  uint64_t length = 0;                // of the lost JSON; 0 where it is not known
  std::vector<std::string> taken;     // subjects of the other streams of the account
};

struct NewConfiguration {
  std::string json;       // as servers store it
  std::string remark;     // what it was made from, and whether its length fits
  bool is_guess = false;  // not all of it is known to be right
  std::vector<std::string> subjects;
};
NewConfiguration MakeConfiguration(const KnownOfStream& known,
                                   const std::optional<GivenConfiguration>& given);

// JSON of a configuration for a server without a cluster; the same text if nothing has to change.
std::string ForSingleServer(const std::string& json);
// The subjects that it names.
std::vector<std::string> SubjectsOf(const std::string& json);

}  // namespace atrest::rescue
