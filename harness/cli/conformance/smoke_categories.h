// The part of `atrest smoke` that says which categories of the scorecard cannot hold for a store
// with an opaque format. It tries one scenario of each need that depends on what the store offers.
// Errors: CommandError (command.h). Threads: one.
#pragma once

#include <string>

#include "harness/drivers/server/driver.h"

namespace atrest::cli {

void PrintUntestableRows(const driver::DriverFactory& make, const std::string& root);

}  // namespace atrest::cli
