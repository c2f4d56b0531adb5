#include "harness/drivers/server/fill_in.h"

#include <utility>

namespace atrest::driver {

std::string Replaced(std::string text, const std::string& what, const std::string& by) {
  for (size_t at = 0; (at = text.find(what, at)) != std::string::npos; at += by.size())
    text.replace(at, what.size(), by);
  return text;
}

std::vector<std::string> FillIn(const std::vector<std::string>& templates,
                                const std::map<std::string, std::string>& values) {
  std::vector<std::string> filled = templates;
  for (std::string& text : filled) {
    for (const auto& [name, value] : values)
      text = Replaced(std::move(text), "{" + name + "}", value);
  }
  return filled;
}

std::string WithKeys(std::string text, const std::map<std::string, std::string>& keys) {
  for (const auto& [name, bytes] : keys)
    text = Replaced(std::move(text), "{key:" + name + "}", bytes);
  return text;
}

}  // namespace atrest::driver
