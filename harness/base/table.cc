#include "harness/base/table.h"

#include <algorithm>

#include "harness/base/terminal.h"
#include "reference/base/check.h"

namespace atrest::inspect {

using terminal::ColumnsOf;

void Table::Add(std::vector<std::string> row) {
  ATREST_CHECK(row.size() == columns_.size());
  rows_.push_back(std::move(row));
}

std::vector<size_t> Table::Widths() const {
  std::vector<size_t> widths;
  for (size_t i = 0; i < columns_.size(); ++i) {
    widths.push_back(ColumnsOf(columns_[i].title));
    for (const auto& row : rows_) widths[i] = std::max(widths[i], ColumnsOf(row[i]));
  }
  return widths;
}

std::string Table::Print(size_t indent) const { return PrintRows(indent, Widths()); }

std::string Table::PrintFitted(size_t indent) const {
  std::vector<size_t> widths = Widths();
  size_t total = indent + 2 * (widths.size() - 1);
  for (const size_t width : widths) total += width;
  // The widest column of text gives way, down to the width of its title.
  for (; total > terminal::kLineWidth; --total) {
    size_t* widest = nullptr;
    for (size_t i = 0; i < widths.size(); ++i) {
      const bool can_shrink =
          columns_[i].align == Align::kLeft && widths[i] > ColumnsOf(columns_[i].title);
      if (can_shrink && (widest == nullptr || widths[i] > *widest)) widest = &widths[i];
    }
    if (widest == nullptr) break;
    --*widest;
  }
  return PrintRows(indent, widths);
}

std::string Table::PrintRows(size_t indent, const std::vector<size_t>& widths) const {
  std::vector<std::string> titles;
  for (const Column& column : columns_) titles.push_back(column.title);
  std::string printed;
  const auto end_line = [&](std::string& line) {
    line.erase(line.find_last_not_of(' ') + 1);
    if (!line.empty()) printed += line + "\n";
  };
  const auto print_row = [&](const std::vector<std::string>& row) {
    std::string line(indent, ' ');
    for (size_t i = 0, at = indent; i < row.size(); at += widths[i++] + 2) {
      const size_t width = ColumnsOf(row[i]);
      if (width <= widths[i]) {
        const std::string fill(widths[i] - width, ' ');
        line += (columns_[i].align == Align::kRight ? fill + row[i] : row[i] + fill) + "  ";
        continue;
      }
      if (i > 0 && at + width > terminal::kLineWidth) {
        end_line(line);
        line.assign(indent + 4, ' ');
      }
      line += terminal::Wrap(row[i], ColumnsOf(line), indent + 4);
      end_line(line);
      line.assign(at + widths[i] + 2, ' ');
    }
    end_line(line);
  };
  print_row(titles);
  for (const auto& row : rows_) print_row(row);
  return printed;
}

}  // namespace atrest::inspect
