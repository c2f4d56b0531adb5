// Converts between the rows of an SQL store and the files of a file store. Both hold the same
// protobuf records, so the oracles and the tamper operations work on either through the files:
//
//   CHANNEL/msgs.1.dat   the column "data" of each row of Messages, in the order of "seq"
//   CHANNEL/msgs.1.idx   the columns "seq", "timestamp" and "size" of the same rows
//   CHANNEL/subs.dat     Subscriptions and SubsPending
//   clients.dat          Clients
//   server.dat           ServerInfo
//
// Errors: kUnsupported for files that no rows correspond to, such as one with a wrong checksum.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "harness/drivers/database/store_rows.h"
#include "reference/base/bytes.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::driver {

using RowFiles = std::map<std::string, Bytes>;  // The key is the path in the store.

RowFiles FilesOfRows(const StoreRows& rows);
// A channel may have several message files. Without an index, the records supply the columns.
Result<StoreRows> RowsOfFiles(env::FileSystem& files, const std::string& directory);

// Returns a field of a protobuf record, or "" if it has none.
std::string_view TextField(ByteView record, uint64_t number);

}  // namespace atrest::driver
