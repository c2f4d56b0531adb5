#include "harness/stores/address.h"

#include <string>

#include "reference/base/utf8.h"
#include "reference/database/data_source.h"

namespace atrest::stores {

bool ResemblesDataSource(std::string_view text) {
  const size_t at = text.rfind('@');
  const std::string lower = ToLower(text);
  return database::GuessDriver(text).has_value() ||
         (at != std::string_view::npos && text.find(':') < at) || lower.contains("password=") ||
         lower.contains("pwd=");
}

}  // namespace atrest::stores
