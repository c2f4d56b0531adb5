#include "reference/base/percent_coding.h"

#include <boost/url/encode.hpp>
#include <boost/url/grammar/alnum_chars.hpp>
#include <boost/url/grammar/lut_chars.hpp>
#include <boost/url/pct_string_view.hpp>

namespace atrest {

std::string PercentEncoded(std::string_view text, const char* kept) {
  using boost::urls::grammar::lut_chars;
  return boost::urls::encode(text, lut_chars(boost::urls::grammar::alnum_chars) + lut_chars(kept));
}

std::optional<std::string> PercentDecoded(std::string_view text, bool plus_is_space) {
  const auto encoded = boost::urls::make_pct_string_view(text);
  if (!encoded) return std::nullopt;
  return encoded->decode(boost::urls::encoding_opts(plus_is_space));
}

}  // namespace atrest
