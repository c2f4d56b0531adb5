// JSON that people write: scenarios, target files, registers. Read as they save it (saved_text.h),
// strictly: no comments, no member named twice. What is wrong is named with its line and column.
// Errors: kInvalid, "FILE: line 3, column 14: why".
// Threads: pure functions.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "reference/base/status.h"

namespace atrest {

Result<nlohmann::json> ParseJsonFile(const std::string& file, std::string_view bytes);

// JSON that a program writes, as it is. Errors: kInvalid, why alone.
Result<nlohmann::json> ParseJsonMessage(std::string_view text);

// Refuses TEXT if it exceeds the nesting or the number of items of limits.h. ParseJsonMessage
// checks only the former, because the metadata of a store may have any size.
Status CheckJsonLimits(std::string_view text);

// Parses with the members in their order, of any depth; is_discarded() where TEXT is no JSON.
nlohmann::ordered_json ParseOrderedJson(std::string_view text);

}  // namespace atrest
