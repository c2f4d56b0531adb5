// Reads and writes the members that speak of blocks (blocks.h): `file`, `fills` and `reaches`.
// Private to harness/scenario.
// Errors: reading throws LoadError (json_cursor.h).
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/scenario/form.h"
#include "harness/scenario/scenario.h"

namespace atrest::scenario {

// A path, or an object that names a block.
std::string ReadFileName(const JsonCursor& cursor);
nlohmann::ordered_json FileNameJson(const std::string& path);
inline constexpr Codec<std::string> kFileName = {ReadFileName, FileNameJson};

// The members of a step that stand beside its action. Reading `fills` lengthens the payloads and
// sets `reaches`, so it is never written. `earlier` has the steps before this one.
void EffectMembers(Step& step, const Scenario& earlier, Form& form);

}  // namespace atrest::scenario
