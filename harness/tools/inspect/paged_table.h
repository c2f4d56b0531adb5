// A table of any length, which is printed one page at a time with the titles above each page.
// Ownership: the stream is borrowed. Threads: one.
#pragma once

#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/table.h"

namespace atrest::inspect {

class PagedTable {
 public:
  PagedTable(std::vector<Column> columns, std::ostream& out)
      : columns_(std::move(columns)), page_(columns_), out_(out) {}

  void Add(std::vector<std::string> row) {
    for (const std::string& cell : row) bytes_ += sizeof(std::string) + cell.size();
    page_.Add(std::move(row));
    if (bytes_ >= kPageBytes) Flush();
  }

  // Must be called after the last row.
  void Flush() {
    if (!page_.empty()) out_ << page_.Print(2);
    page_ = Table(columns_);
    bytes_ = 0;
  }

 private:
  static constexpr size_t kPageBytes = 4 << 20;

  const std::vector<Column> columns_;
  Table page_;
  size_t bytes_ = 0;
  std::ostream& out_;
};

}  // namespace atrest::inspect
