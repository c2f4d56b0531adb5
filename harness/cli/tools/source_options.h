// The options that say what a store command reads and writes. Their targets must live until VERB is
// parsed.
// Errors: CommandError. Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/base/options/verb.h"
#include "harness/cli/tools/selection_options.h"
#include "harness/tools/tasks/new_store.h"
#include "harness/tools/tasks/recovered_source.h"

namespace atrest::cli {

// GIVEN is the value of --cipher, which may be empty.
std::optional<stores::Cipher> CipherCalled(const std::string& given);

void AddArchiveOptions(options::Verb verb);
void AddSqlOptions(options::Verb verb, source::Request& request);
void AddOlderCopyOptions(options::Verb verb, source::Request& request);
// Returns OlderChoice::command. Placeholders stand for keys and passwords.
std::string CommandToRepeat();
void AddServerVersionOption(options::Verb verb, source::Request& request);

// Refuses a directory as a configuration file. If the file exceeds one of atrest's own limits, a
// server may well accept it, so the command ends as inconclusive.
void CheckConfigFile(const std::string& config);

// What a command does with the file of --config.
enum class ConfigUse {
  kServer,         // It passes the file to the analysis, as one of the server's options.
  kKeys,           // It reads the store with the file's keys.
  kKeysAndLimits,  // It also applies the channel limits of NATS Streaming.
};
// In operator mode, the file also becomes the default of RESOLVER, unless that is null.
void AddConfigOption(options::Verb verb, source::Request& request, ConfigUse use,
                     std::string* resolver = nullptr);

// `atrest VERB STORE... -- SERVER-OPTIONS`. The parser puts every word into `all`. It reads on
// behind "--" only because of the second list, which is never filled.
struct ServerWords {
  std::vector<std::string> all = {};
  std::vector<std::string> unfilled = {};

  // The server's options begin with the first word after a path that begins with a dash.
  void SplitInto(source::Request& request) const;
};

struct NewStoreArguments {
  tasks::NewStore store = {};
  std::string key_file = {};
  std::string cipher = {};

  // Reads the key, and checks the name of the cipher.
  tasks::NewStore Read() const;
};
void AddSqlOutputOptions(options::Verb verb, tasks::NewStore& store);

// The input of backup and restore.
struct SourceArguments {
  tasks::StreamChoice choice = {};
  SelectionArguments selection = {};

  tasks::StreamChoice Read() const;
};
void AddSourceOptions(options::Verb verb, SourceArguments& arguments);

}  // namespace atrest::cli
