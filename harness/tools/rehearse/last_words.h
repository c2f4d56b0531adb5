// What a server that was started for a rehearsal says.
// Threads: none shared.
#pragma once

#include <string>
#include <vector>

#include "harness/drivers/server/server_process.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

// To whoever has not given the key that opens the store.
inline constexpr char kGiveKey[] =
    " Pass the store's current key with --key-file so that atrest can count the losses and confirm "
    "the cause.";

// Why a server that has ended did so, in its words.
std::string LastWordsOf(driver::Server& server);

// The warnings and errors of a log, each once. kIo where they say that the disk is full:
// what came of that is no fault of the plan's.
Result<std::vector<std::string>> WarningsIn(const std::vector<verdict::LogLine>& log);

// How long a server with so many files is waited for, as a factor. FOLDERS: with its stores.
int PatienceFor(const std::vector<std::string>& folders);

}  // namespace atrest::rehearse
