// JSON between processes of ours, as CBOR: unlike JSON it carries texts of any bytes.
// Threads: pure functions.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace atrest {

std::string PackedJson(const nlohmann::json& json);
// is_discarded() where BYTES are cut short or are none.
nlohmann::json UnpackedJson(const std::string& bytes);

}  // namespace atrest
