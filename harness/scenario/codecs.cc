#include "harness/scenario/codecs.h"

#include "reference/base/bytes.h"
#include "reference/base/utf8.h"

namespace atrest::scenario {
namespace {

using Json = nlohmann::ordered_json;

}  // namespace

Json PayloadJson(const std::string& bytes) {
  constexpr size_t kRepeatMin = 16;
  const bool is_one_character =
      bytes.size() >= kRepeatMin && bytes.find_first_not_of(bytes[0]) == std::string::npos;
  if (is_one_character && static_cast<unsigned char>(bytes[0]) < 0x80)
    return {{"repeat", Json::array({bytes.substr(0, 1), bytes.size()})}};
  if (ReplaceBadUtf8(bytes) == bytes) return bytes;
  return {{"hex", ToHex(AsBytes(bytes))}};
}

}  // namespace atrest::scenario
