// Finds the places in a store's files where a write began, because a record's header usually lies
// there. For writes that are not recorded, as through a mapping, it takes the end of each file's
// data after every step.
// Errors: none; a store that cannot be read has no such places. Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/drivers/server/driver.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::runner {

// The offsets in each file, by its path.
using WriteStarts = std::map<std::string, std::set<uint64_t>>;

void NoteWriteStarts(const verdict::Observation& seen, driver::Driver& driver, WriteStarts& starts);

}  // namespace atrest::runner
