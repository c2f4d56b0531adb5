// Labelled paragraphs for a terminal: the label in front, the text beside it, wrapped between
// words.
// Threads: none shared.
#pragma once

#include <string>
#include <vector>

namespace atrest::diagnosis {

class Paragraphs {
 public:
  // TEXT is wrapped at 80 columns, each line behind the blanks that it begins with. The label is
  // printed with the first one of a row of equals.
  void Add(const std::string& label, const std::string& text);
  // A line of its own that is never wrapped.
  void AddLine(const std::string& label, const std::string& line);
  // An indented shell command. A long one is continued with backslashes, so that it can be pasted.
  void AddCommand(const std::string& label, const std::string& command);
  const std::string& text() const { return text_; }

 private:
  std::string Margin(const std::string& label);

  std::string text_;
  std::string last_label_;
};

}  // namespace atrest::diagnosis
