// Prepares and measures the tables of the database that all trials of a benchmark share.
// Errors are those of the database.
#pragma once

#include <cstdint>

#include "harness/drivers/database/instance.h"

namespace atrest::bench {

// Removes all rows, so that a trial does not pay for the one before it. In MySQL, this also widens
// the column of messages if payloads of this size need it.
Status EmptyTables(const driver::DatabaseInstance& instance, uint32_t payload_bytes);

// Returns the size of the table of messages with its indexes.
Result<uint64_t> BytesOfTables(const driver::DatabaseInstance& instance);

}  // namespace atrest::bench
