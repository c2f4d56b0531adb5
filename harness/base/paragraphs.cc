#include "harness/base/paragraphs.h"

#include <algorithm>

#include "harness/base/terminal.h"

namespace atrest::diagnosis {
namespace {

using terminal::ColumnsOf;
using terminal::kLabelWidth;
using terminal::kLineWidth;

// Splits COMMAND at the spaces that are not quoted. An option stays with its value.
std::vector<std::string> PartsOfCommand(const std::string& command) {
  std::vector<std::string> parts(1);
  char quote = 0;
  bool is_escaped = false;
  for (size_t at = 0; at < command.size(); ++at) {
    const char c = command[at];
    std::string& part = parts.back();
    const bool awaits_value =
        part.starts_with("--") && part.find(' ') == std::string::npos && command[at + 1] != '-';
    if (c == ' ' && quote == 0 && !is_escaped && !awaits_value) {
      parts.emplace_back();
      continue;
    }
    part += c;
    if (!is_escaped && c == quote) {
      quote = 0;
    } else if (!is_escaped && quote == 0 && (c == '\'' || c == '"')) {
      quote = c;
    }
    is_escaped = !is_escaped && c == '\\' && quote != '\'';
  }
  return parts;
}

}  // namespace

std::string Paragraphs::Margin(const std::string& label) {
  std::string margin = label == last_label_ ? "" : label;
  last_label_ = label;
  margin.resize(std::max(kLabelWidth, margin.size() + 1), ' ');
  return margin;
}

void Paragraphs::AddLine(const std::string& label, const std::string& line) {
  text_ += Margin(label) + line + "\n";
}

void Paragraphs::Add(const std::string& label, const std::string& text) {
  const size_t spaces = std::min(text.find_first_not_of(' '), text.size());
  const std::string margin = Margin(label) + text.substr(0, spaces);
  const size_t indent = kLabelWidth + spaces + (text.starts_with("- ") ? 2 : 0);
  text_ += margin + terminal::Wrap(text.substr(spaces), margin.size(), indent) + "\n";
}

void Paragraphs::AddCommand(const std::string& label, const std::string& command) {
  const std::vector<std::string> parts = PartsOfCommand(command);
  std::string line = "  " + parts.front();
  for (size_t i = 1; i < parts.size(); ++i) {
    const size_t continuation = i + 1 < parts.size() ? 2 : 0;
    if (kLabelWidth + ColumnsOf(line) + 1 + ColumnsOf(parts[i]) + continuation > kLineWidth) {
      AddLine(label, line + " \\");
      line = "   ";
    }
    line += " " + parts[i];
  }
  AddLine(label, line);
}

}  // namespace atrest::diagnosis
