// Registers of the suite as text, for `atrest list`: the known bugs, ranked checks and kinds of
// tampering with the scenarios that look for them (scenarios/checks.json), and the result of the
// last whole `atrest prove` (scenarios/kill_matrix.json, written by ci/data/kill_figure.py).
// Errors: kInvalid where the JSON is not of that form.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "reference/base/status.h"

namespace atrest::cli {

Result<std::string> ChecksText(std::string_view json);
Result<std::string> KillsText(std::string_view json);

}  // namespace atrest::cli
