// The command line of a server behind a store's folder: `atrest VERB STORE -- OPTIONS`.
// Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/common/dry_run/server_choice.h"

namespace atrest::cli {

struct ServerWords {
  std::vector<std::string> folders;
  std::vector<std::string> server;  // its options
};
// Folders come first; from the first word behind one that begins with a dash on, it is a server's
// command line, which the parser lets through behind "--". REQUIRES: there is a word.
ServerWords SplitWords(const std::vector<std::string>& words);

// A server that is started so here: with this environment and the configuration files that are
// named.
forecast::Settings StartedHere(const std::vector<std::string>& options);

}  // namespace atrest::cli
