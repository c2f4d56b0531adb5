// Escapes any text so that it stays one line of plain text in Markdown.
// Threads: a pure function.
#pragma once

#include <string>

namespace atrest::report {

std::string EscapedMarkdown(const std::string& text);

}  // namespace atrest::report
