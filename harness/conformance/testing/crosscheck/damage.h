// Chooses damage for a store of any format: a flipped bit, or a file that is cut, emptied or
// removed. It leaves out what would give a valid older store, because no tool could notice that.
// Threads: one.
#pragma once

#include <string>

#include "harness/scenario/scenario.h"
#include "reference/base/random.h"

namespace atrest::crosscheck {

// The result has no operation if the store has no file to damage.
scenario::Tamper ChooseDamage(const std::string& store, bool is_killed, Random& random);

}  // namespace atrest::crosscheck
