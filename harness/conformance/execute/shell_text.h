// Writes any bytes as words and commands of bash, in printable ASCII.
// Threads: pure functions.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace atrest::reproduction {

// The contents of the files of a saved folder, by their relative paths.
using FolderFiles = std::map<std::string, std::string>;

bool IsPrintableAscii(std::string_view text);

// One word that bash reads as `text`, up to its first zero byte.
std::string BashWord(std::string_view text);

// Joins words that are already quoted. A long command is continued on further lines.
std::string WrappedCommand(const std::vector<std::string>& quoted);

// Quotes and joins the words. The result ends with a newline.
std::string BashCommand(std::vector<std::string> words);

}  // namespace atrest::reproduction
