// What the verbs that write a new store from a given one check and say alike.
// Errors: CommandError. Threads: one.
#pragma once

#include <optional>
#include <string>

#include "harness/cli/tools/store_access.h"
#include "harness/stores/keys/given_key.h"
#include "harness/stores/sealing.h"
#include "reference/base/status.h"

namespace atrest::cli {

// A server would take a folder in a store for a part of it.
void RefuseOutWithin(const std::string& out, const StoreAccess& store);
// KEY: what the new store would be sealed with.
void RefuseBlankKey(const keys::GivenKey& key);
// What OUT is a link to: a folder cannot get the name of a link.
std::string WithoutLink(std::string out);
// The value of the option --cipher; nullopt if GIVEN is empty.
std::optional<stores::Cipher> CipherCalled(const std::string& given);
// Ends the verb unless WRITTEN is ok.
void MustBeWritten(const Status& written);

}  // namespace atrest::cli
