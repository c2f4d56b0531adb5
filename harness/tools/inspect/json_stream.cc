#include "harness/tools/inspect/json_stream.h"

#include <utility>

#include "harness/base/print_json.h"

namespace atrest::inspect {

std::string JsonStream::PrefixOf(std::string_view name) {
  if (closings_.empty()) return "";
  std::string text = std::exchange(is_level_empty_, false) ? "\n" : ",\n";
  text.append(closings_.size(), ' ');
  if (!name.empty()) text.append("\"").append(name).append("\": ");
  return text;
}

void JsonStream::Begin(std::string_view name, char opening, char closing) {
  out_ << PrefixOf(name) << opening;
  closings_.push_back(closing);
  is_level_empty_ = true;
}

void JsonStream::Add(std::string_view name, const Json& value) {
  std::string text = PrefixOf(name);
  const std::string lines = JsonText(value, 1);
  size_t begin = 0;
  for (size_t end = lines.find('\n'); end != std::string::npos; end = lines.find('\n', begin)) {
    text.append(lines, begin, end + 1 - begin).append(closings_.size(), ' ');
    begin = end + 1;
  }
  out_ << text.append(lines, begin);
}

void JsonStream::End() {
  const char closing = closings_.back();
  closings_.pop_back();
  if (!std::exchange(is_level_empty_, false)) out_ << '\n' << std::string(closings_.size(), ' ');
  out_ << closing << (closings_.empty() ? "\n" : "");
}

}  // namespace atrest::inspect
