// A JSON value as text. The library's printer takes a compiler two seconds in each file that calls
// it, so it is called here alone. What is no UTF-8 is replaced.
// Threads: pure functions.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace atrest {

// INDENT blanks for each level; -1: all in one line.
std::string JsonText(const nlohmann::json& json, int indent = -1);
std::string JsonText(const nlohmann::ordered_json& json, int indent = -1);

}  // namespace atrest
