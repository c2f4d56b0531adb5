// Pure functions on texts and bytes.
#pragma once

#include <cstddef>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace atrest::properties::internal {

using Json = nlohmann::json;

inline std::string Replaced(std::string text, const std::string& from, const std::string& to) {
  if (from.empty()) return text;
  for (size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size())
    text.replace(at, from.size(), to);
  return text;
}

inline std::string Hex(std::string_view bytes) {
  std::string hex;
  for (const char byte : bytes) {
    for (const int shift : {4, 0}) hex += "0123456789abcdef"[(byte >> shift) & 15];
  }
  return hex;
}

inline Json BytesToJson(const std::string& bytes) {
  for (const char byte : bytes) {
    if (byte < ' ' || byte > '~') return {{"hex", Hex(bytes)}};
  }
  return bytes;
}

inline std::string BytesOf(const Json& value) {
  if (value.is_string()) return value.get<std::string>();
  const std::string hex = value.at("hex");
  std::string bytes;
  for (size_t at = 0; at < hex.size(); at += 2)
    bytes += static_cast<char>(std::stoi(hex.substr(at, 2), nullptr, 16));
  return bytes;
}

inline std::string WithValidUtf8(const std::string& text) {
  return Json::parse(Json(text).dump(-1, ' ', false, Json::error_handler_t::replace));
}

// The length of the control character or the change of direction with which `text` begins, or 0.
inline size_t ControlLength(std::string_view text) {
  const auto is_in = [&](std::string_view first, std::string_view last) {
    const std::string_view head = text.substr(0, first.size());
    return head >= first && head <= last;
  };
  if (is_in({"\0", 1}, "\x1f") || text[0] == '\x7f') return 1;
  if (is_in("\xc2\x80", "\xc2\x9f")) return 2;
  return is_in("\xe2\x80\xa8", "\xe2\x80\xae") || is_in("\xe2\x81\xa6", "\xe2\x81\xa9") ? 3 : 0;
}

// Returns one line that neither a terminal nor a CI service takes for a command.
inline std::string Printable(const std::string& raw) {
  const std::string text = WithValidUtf8(raw);
  const size_t first = text.find_first_not_of(' ');
  std::string line;
  for (size_t at = 0, control = 0; at < text.size(); ++at) {
    const std::string_view rest = std::string_view(text).substr(at);
    control = control > 1 ? control - 1 : ControlLength(rest);
    const bool is_command = rest.starts_with("##[") || (at == first && rest.starts_with("::"));
    line += control > 0 || is_command ? "\\x" + Hex(rest.substr(0, 1)) : text.substr(at, 1);
  }
  return line;
}

}  // namespace atrest::properties::internal
