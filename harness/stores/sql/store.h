// The SQL store of NATS Streaming behind the Store interface. Deleted channels are left out. A
// channel whose name the database has altered is listed, and decrypted, under its true name.
// Errors and threads: as harness/stores/store.h.
#pragma once

#include <cstdint>
#include <memory>

#include "harness/stores/format.h"
#include "harness/stores/sql/rows.h"

namespace atrest::stores {

// Recognises and opens dumps. For a live database, call sql::OpenDatabase and OpenSqlStore.
extern const Format kSqlDumpFormat;

// The only version of the tables that a server supports.
inline constexpr int64_t kSqlStoreVersion = 1;
// Fails with kUnsupported if ServerInfo has another version.
Status CheckSqlStoreVersion(const sql::Tables& tables);

// ReadMode::kSalvage marks the messages that have expired at NOW_NS, unless that is 0.
Result<std::unique_ptr<Store>> OpenSqlStore(std::shared_ptr<sql::Rows> rows,
                                            const OpenOptions& options, int64_t now_ns = 0);

}  // namespace atrest::stores
