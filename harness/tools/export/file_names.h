// Names of folders for channels, which may be called anything: safe on every system, never leading
// out of their folder, and never the same for two channels, also where case makes no difference.
// Threads: pure functions.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace atrest::exporting {

// "messages.jsonl" is nobody's. Letters, digits, '.', '-' and '_' stay; other bytes become %XX.
std::map<std::string, std::string> FolderNames(const std::vector<std::string>& channels);

}  // namespace atrest::exporting
