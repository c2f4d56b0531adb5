#include "harness/base/packed_json.h"

#include <nlohmann/json.hpp>

namespace atrest {

std::string PackedJson(const nlohmann::json& json) {
  std::string bytes;
  nlohmann::json::to_cbor(json, bytes);
  return bytes;
}

nlohmann::json UnpackedJson(const std::string& bytes) {
  return nlohmann::json::from_cbor(bytes, true, false);
}

}  // namespace atrest
