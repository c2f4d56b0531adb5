// The options by which a verb is given keys: from files, environment variables or the command line.
// A key is taken with its bytes exactly as they are; what a file may stand for besides is for
// harness/stores/keys.
// Errors: CommandError (command.h), which never holds a key.
// Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/base/options/verb.h"
#include "harness/stores/keys/given_key.h"

namespace atrest::cli {

// Keys come into KEYS in the order given, whichever way, each with the option that it came by. KEYS
// must live until VERB is parsed.
void AddKeyOptions(options::Verb verb, std::vector<keys::GivenKey>& keys);
// The same for the current key, and --retired-key-file and its variants for RETIRED.
void AddAuditKeyOptions(options::Verb verb, std::vector<keys::GivenKey>& current,
                        std::vector<keys::GivenKey>& retired);

// Of the option --new-key-file.
keys::GivenKey KeyToSealWith(const std::string& file);
// What the operator has to check about the key in that FILE, if anything. FILE may be empty.
std::optional<std::string> DoubtAboutNewKey(const std::string& file);

}  // namespace atrest::cli
