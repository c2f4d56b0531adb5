#include "harness/conformance/cases/suite/glob.h"

#include <fnmatch.h>

#include <boost/algorithm/string/replace.hpp>
#include <string>

namespace atrest::suite {

bool MatchesGlob(std::string_view pattern, std::string_view text) {
  // A bracket and a backslash stand for themselves.
  std::string escaped(pattern);
  if (escaped.contains('[')) boost::replace_all(escaped, "[", "[[]");
  return ::fnmatch(escaped.c_str(), std::string(text).c_str(), FNM_NOESCAPE) == 0;
}

}  // namespace atrest::suite
