// Releases of a server, and ranges of them, as `--server-version` names them.
// Errors: ParseReleases returns kInvalid with a sentence for the user. Threads: values.
#pragma once

#include <string>
#include <string_view>

#include "harness/stores/jetstream/releases.h"
#include "reference/base/status.h"

namespace atrest::analysis {

using release::kAnyNumber;
using release::Release;
using release::Releases;

// Accepts one release ("2.10.29", "v2.12.0-RC.1"), a series ("2.10"), or a range ("2.10.27..2.12").
Result<Releases> ParseReleases(std::string_view text);

// "2.10.29", "2.10", "2.10.0 to 2.11.11", "2.14 and later", "up to 2.9" or "any release".
std::string ToText(const Releases& releases);

}  // namespace atrest::analysis
