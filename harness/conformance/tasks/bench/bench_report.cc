#include "harness/conformance/tasks/bench/bench_report.h"

#include <nlohmann/json.hpp>

#include "harness/base/print_json.h"
#include "harness/base/printable.h"
#include "harness/base/table.h"

namespace atrest::bench {

std::string PrintText(const Report& report) {
  std::string text;
  for (const auto& [name, value] : report.about) text += name + ": " + value + "\n";
  for (const Figures& figures : report.figures) {
    std::vector<inspect::Column> columns = {{""}};
    for (const Column& column : figures.columns)
      columns.push_back({column.cipher, inspect::Align::kRight});
    inspect::Table table(columns);
    for (const Metric metric : figures.Shown()) {
      std::vector<std::string> row = {kMetricNames[metric].title};
      for (const Column& column : figures.columns) row.push_back(figures.Cell(column, metric));
      table.Add(row);
    }
    text += "\n" + figures.title + "\n" + table.Print(2);
  }
  return report::Printable(text, /*keep_lines=*/true) + "\n" + kHowToRead + "\n";
}

std::string PrintJson(const Report& report) {
  constexpr const char* kKinds[] = {"values", "ratios_to_off", "ratios_to_other"};
  nlohmann::ordered_json json;
  for (const auto& [name, value] : report.about) json["about"][name] = value;
  for (const Figures& figures : report.figures) {
    for (const Column& column : figures.columns) {
      nlohmann::ordered_json row = {
          {"target", figures.target}, {"size", figures.size}, {"cipher", column.cipher}};
      for (size_t metric = 0; metric < kMetrics; ++metric) {
        const Spread& spread = column.metrics[metric];
        row[kMetricNames[metric].member] = {
            {"median", spread.median}, {"low", spread.low}, {"high", spread.high}};
      }
      json[kKinds[static_cast<size_t>(figures.kind)]].push_back(row);
    }
  }
  return JsonText(json, 2) + "\n";
}

}  // namespace atrest::bench
