#include "harness/scenario/verdict/message_pattern.h"

#include <algorithm>
#include <string_view>

namespace atrest::verdict {
namespace {

constexpr size_t kNone = std::string::npos;

bool IsDigit(char c) { return c >= '0' && c <= '9'; }
bool IsCapital(char c) { return c >= 'A' && c <= 'Z'; }

std::string WithoutQuotedText(const std::string& text) {
  std::string result;
  for (size_t at = 0; at < text.size();) {
    const size_t close = text[at] == '"' ? text.find('"', at + 1) : kNone;
    result += close == kNone ? text.substr(at, 1) : "\"*\"";
    at = (close == kNone ? at : close) + 1;
  }
  return result;
}

// Replaces the component of PATH that follows FOLDER, such as "/streams/".
void HideNameAfter(std::string_view folder, std::string& path) {
  const size_t found = path.find(folder);
  if (found == kNone) return;
  const size_t name = found + folder.size();
  path.replace(name, path.find('/', name) - name, "*");
}

// The folders that JetStream names itself say what kind of file it is, so they stay.
std::string PathPattern(std::string path) {
  const size_t store = std::min(path.find("/streams/"), path.find("/_js_/"));
  if (store == kNone) return "*" + path.substr(path.rfind('/'));
  path.replace(0, store, "*");
  HideNameAfter("/streams/", path);
  HideNameAfter("/obs/", path);
  HideNameAfter("/_js_/S-", path);
  HideNameAfter("/_js_/C-", path);
  return path;
}

std::string WithoutNumbers(const std::string& word) {
  std::string result;
  for (const char c : word) {
    const char shown = IsDigit(c) ? '*' : c;
    if (shown != '*' || !result.ends_with('*')) result += shown;
  }
  return result;
}

std::string WordPattern(const std::string& previous, const std::string& word) {
  const bool is_requirement =
      word.size() > 3 && word[0] == '(' && IsCapital(word[1]) && word[2] == '-';
  if (word.empty() || is_requirement) return word;
  const bool is_name = previous == "node"
                           ? word.ends_with(':')
                           : IsCapital(word[0]) && (previous == "key" || previous == "stream");
  if (is_name) return "*" + word.substr(word.find_last_not_of(",:;.)") + 1);
  return WithoutNumbers(word.find('/') == kNone ? word : PathPattern(word));
}

}  // namespace

std::string MessagePattern(const std::string& message) {
  const std::string text = WithoutQuotedText(message);
  std::string pattern;
  std::string previous;
  for (size_t at = 0; at <= text.size();) {
    const size_t end = std::min(text.find(' ', at), text.size());
    const std::string word = text.substr(at, end - at);
    pattern += (at == 0 ? "" : " ") + WordPattern(previous, word);
    previous = word;
    at = end + 1;
  }
  return pattern;
}

}  // namespace atrest::verdict
