#include "reference/base/saved_text.h"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <boost/endian/conversion.hpp>
#include <boost/locale/encoding_utf.hpp>
#include <cstddef>

#include "reference/base/assign.h"
#include "reference/base/bytes.h"

namespace atrest {

Result<std::string> Utf16ToUtf8(std::string_view bytes, bool is_big_endian) {
  namespace conv = boost::locale::conv;
  const auto load = is_big_endian ? boost::endian::load_big_u16 : boost::endian::load_little_u16;
  std::u16string units(bytes.size() / 2, 0);
  for (size_t i = 0; i < units.size(); ++i) units[i] = load(AsBytes(bytes).data() + 2 * i);
  try {
    if (bytes.size() % 2 != 0) throw conv::conversion_error();
    return conv::utf_to_utf<char>(units, conv::stop);
  } catch (const conv::conversion_error&) {
    return Status(Code::kInvalid, "UTF-16 text with half a character");
  }
}

Result<std::string> SavedText(std::string_view bytes) {
  std::string text;
  if (const bool is_big = bytes.starts_with("\xFE\xFF"); is_big || bytes.starts_with("\xFF\xFE")) {
    ATREST_ASSIGN(text, Utf16ToUtf8(bytes.substr(2), is_big));
  } else {
    text = bytes.substr(bytes.starts_with("\xEF\xBB\xBF") ? 3 : 0);
  }
  if (text.find('\r') == std::string::npos) return text;
  boost::replace_all(text, "\r\n", "\n");
  std::ranges::replace(text, '\r', '\n');
  return text;
}

}  // namespace atrest
