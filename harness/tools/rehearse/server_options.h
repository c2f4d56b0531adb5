// Splits the command line of a NATS server into options, as Go's flag package does.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "reference/options/option_table.h"

namespace atrest::rehearse {

struct ServerOption {
  const server::OptionRow* row = nullptr;  // null for an unknown option, and for any other word
  std::string value;                       // "true" for a boolean option without a value
  std::vector<std::string> words;          // the one or two arguments that it was given as

  bool is_true() const { return !server::HasWord("0 f F false FALSE False", value); }
};

std::vector<ServerOption> SplitOptions(const std::vector<std::string>& arguments);

}  // namespace atrest::rehearse
