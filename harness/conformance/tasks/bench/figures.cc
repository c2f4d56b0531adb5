#include "harness/conformance/tasks/bench/figures.h"

#include <algorithm>
#include <iomanip>
#include <sstream>

namespace atrest::bench {
namespace {

Spread SpreadOf(std::vector<double> values) {
  if (values.empty()) return {};
  std::ranges::sort(values);
  const double median = (values[values.size() / 2] + values[(values.size() - 1) / 2]) / 2;
  return {median, values.front(), values.back()};
}

// BASE: what each round is divided by; null for the values themselves.
Column ColumnOf(size_t cipher, const Rounds& rounds, const Rounds* base) {
  Column column{kCiphers[cipher], {}};
  for (size_t metric = 0; metric < kMetrics; ++metric) {
    std::vector<double> values;
    for (size_t round = 0; round < rounds.size(); ++round) {
      const double divisor = base == nullptr ? 1 : (*base)[round][metric];
      if (divisor > 0) values.push_back(rounds[round][metric] / divisor);
    }
    column.metrics[metric] = SpreadOf(values);
  }
  return column;
}

std::string Rounded(double value) {
  std::ostringstream out;
  out << std::fixed << std::setprecision(value < 10 ? 2 : value < 100 ? 1 : 0) << value;
  std::string text = out.str();
  for (size_t at = std::min(text.find('.'), text.size()); at > 3; at -= 3) text.insert(at - 3, ",");
  return text;
}

}  // namespace

std::vector<Metric> Figures::Shown() const {
  if (kind != Kind::kValues) return {kPublish, kReplay, kBoth, kProcessor};
  std::vector<Metric> all(kMetrics);
  for (size_t metric = 0; metric < kMetrics; ++metric) all[metric] = static_cast<Metric>(metric);
  return all;
}

std::string Figures::Cell(const Column& column, Metric metric) const {
  const Spread& spread = column.metrics[metric];
  if (kind == Kind::kValues) return Rounded(spread.median);
  return Rounded(spread.median) + " (" + Rounded(spread.low) + "-" + Rounded(spread.high) + ")";
}

std::vector<Figures> FiguresOf(const Samples& samples, const std::vector<std::string>& targets) {
  using enum Figures::Kind;
  std::vector<Figures> all;
  for (const auto& [size, of_targets] : samples) {
    const std::string head = std::to_string(size) + " bytes, ";
    for (size_t i = 0; i < targets.size(); ++i) {
      const ByCipher& rounds = of_targets[i];
      Figures values{kValues, size, targets[i], head + targets[i], {}};
      Figures cost{kToOff, size, targets[i], values.title + ": encrypted / plaintext", {}};
      for (size_t cipher = 0; cipher < kCiphers.size(); ++cipher) {
        values.columns.push_back(ColumnOf(cipher, rounds[cipher], nullptr));
        if (cipher > 0) cost.columns.push_back(ColumnOf(cipher, rounds[cipher], &rounds[0]));
      }
      all.insert(all.end(), {values, cost});
    }
    if (targets.size() < 2) continue;
    all.push_back({kToOther, size, targets[0], head + targets[0] + " / " + targets[1], {}});
    for (size_t cipher = 0; cipher < kCiphers.size(); ++cipher)
      all.back().columns.push_back(ColumnOf(cipher, of_targets[0][cipher], &of_targets[1][cipher]));
  }
  return all;
}

}  // namespace atrest::bench
