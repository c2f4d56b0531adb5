// Translates between the paths that scenarios name and those in the store of a target that has
// users of its own (harness/scenario/verdict/own_users.h). For other targets nothing changes.
// Threads: one.
#pragma once

#include <string>

#include "harness/drivers/server/driver.h"

namespace atrest::runner {

std::string StoredPathOf(driver::Driver& driver, const std::string& node, std::string path);
verdict::Disk WithScenarioPaths(const driver::Driver& driver, verdict::Disk disk);

}  // namespace atrest::runner
