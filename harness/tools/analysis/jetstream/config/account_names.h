// The names of accounts in operator mode. A store knows such an account only by its public key, and
// the name is in the account's JWT. A name is taken from any JWT with a correct signature, even if
// it has expired or its issuer is not trusted.
// Errors: kInvalid or kIo, with a message for the user. Threads: one.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/stores/jetstream/stream_folders.h"
#include "harness/tools/analysis/jetstream/config/server_config.h"

namespace atrest::analysis {

// Has an entry for each account of a store, under the name of its directory. The value is the name
// in the account's JWT, or "" if none is known.
using AccountNames = std::map<std::string, std::string>;

// Takes the names from the resolver of CONFIG, which may be null. Any others are taken from files
// KEY.jwt that lie in STORE or in a directory beside it. FOLDERS are those of STORE.
AccountNames NamesOfAccounts(const stores::StoreToRead& store,
                             const std::vector<stores::jetstream::StreamFolder>& folders,
                             const ServerConfig* config);

// The same for several STORES. RESOLVER is the path of a server's configuration file or of a
// resolver's directory, or "".
Result<AccountNames> NamesOfAccounts(const std::vector<stores::StoreToRead>& stores,
                                     const std::string& resolver);

// Returns the key of the account with this NAME. A NAME that is a key of NAMES, or that no account
// has, is returned unchanged. It is an error if several accounts have the name.
Result<std::string> KeyOfAccount(const AccountNames& names, const std::string& name);

// Returns "NAME (KEY)", or ACCOUNT if it has no name. The result is safe to print.
std::string AccountText(const AccountNames& names, const std::string& account);

}  // namespace atrest::analysis
