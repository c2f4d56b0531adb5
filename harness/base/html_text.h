// Puts any text into an HTML page.
// Threads: a pure function.
#pragma once

#include <string>

#include "harness/base/printable.h"

namespace atrest::report {

// Returns the element NAME, which has no attributes, around the escaped TEXT.
inline std::string HtmlElement(const std::string& name, const std::string& text) {
  std::string html = "<" + name + ">";
  for (const char c : Printable(text, /*keep_lines=*/true))
    html += c == '<' ? "&lt;" : c == '&' ? "&amp;" : std::string(1, c);
  return html + "</" + name + ">";
}

}  // namespace atrest::report
