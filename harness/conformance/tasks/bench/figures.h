// What the rounds of a benchmark come to: medians with their spread, of values and of ratios. A
// ratio is taken within each round, so a round in which the machine was slow does not move it.
// Threads: values and pure functions.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/conformance/tasks/bench/rounds.h"

namespace atrest::bench {

struct Spread {
  double median = 0;
  double low = 0;
  double high = 0;
};

struct Column {
  std::string cipher;
  std::array<Spread, kMetrics> metrics;
};

// One table of a report.
struct Figures {
  enum class Kind { kValues, kToOff, kToOther };
  Kind kind = Kind::kValues;
  uint32_t size = 0;
  std::string target;
  std::string title;
  std::vector<Column> columns;

  // Of ratios, only those that people compare; JSON has all.
  std::vector<Metric> Shown() const;
  // "12,345", or "0.93 (0.90-0.97)".
  std::string Cell(const Column& column, Metric metric) const;
};

// TARGETS: their names.
std::vector<Figures> FiguresOf(const Samples& samples, const std::vector<std::string>& targets);

}  // namespace atrest::bench
