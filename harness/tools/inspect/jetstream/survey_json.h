// A survey for programs: docs/inspect-json.md has the members.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/stores/jetstream/surveyed.h"

namespace atrest::stores::jetstream {

// Members of a JSON object, a line each.
std::string SurveyJson(const SurveyedStore& store, const Writer& writer);

}  // namespace atrest::stores::jetstream
