// Subjects with wildcards, and the mappings that streams apply to them.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/scenario/subject_match.h"

namespace atrest::oracle {

using scenario::IsSubjectOf;

// Whether some subject matches both patterns. A token that a mapping fills in matches anything.
bool MayOverlap(std::string_view a, std::string_view b);

// What the mapping from FROM to TO makes of SUBJECT, which must match FROM. There is no result if
// TO uses a function other than wildcard() and partition().
std::optional<std::string> MapSubject(std::string_view from, std::string_view to,
                                      std::string_view subject);

// Whether TOPIC matches the MQTT filter, in which "+" stands for one level and "#" for the rest.
bool IsTopicOf(std::string_view filter, std::string_view topic);

}  // namespace atrest::oracle
