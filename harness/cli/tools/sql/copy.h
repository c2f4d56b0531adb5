// `atrest rescue` and `atrest reseal` for an SQL store. Both write a new dump or a file store, and
// verify it before it gets its name. Neither writes to a database.
// Errors: CommandError. Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/cli/command.h"
#include "harness/cli/tools/sql/input.h"

namespace atrest::cli {

struct SqlOutputArguments {
  std::string format = {};  // "postgres", "mysql", "files", or empty for the default.
  bool widens = false;
};

// ARGUMENTS must live until VERB is parsed.
void AddSqlOutputOptions(options::Verb verb, SqlOutputArguments& arguments);
// Ends the verb if one of these options was given for another kind of store.
void RefuseSqlOutputOptions(const SqlOutputArguments& arguments);

struct SqlCopyCommand {
  std::string out = {};
  SqlOutputArguments output = {};
  std::vector<keys::GivenKey> keys = {};
  std::string new_key_file = {};  // --seal-with
  std::string cipher = {};
  bool as_stored = false;
  bool json = false;
  std::vector<std::string> server_options = {};  // Only their limits matter.
};

verdict::ExitCode RescueSql(const SqlInput& input, const SqlCopyCommand& command);
// Without a new key file, the copy is in plaintext.
verdict::ExitCode ResealSql(const SqlInput& input, const SqlCopyCommand& command);

}  // namespace atrest::cli
