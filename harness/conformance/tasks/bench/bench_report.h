// The figures of a benchmark as tables for a terminal, as JSON, and as a page with plots.
// Threads: pure functions.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/tasks/bench/figures.h"

namespace atrest::bench {

inline constexpr char kHowToRead[] =
    "Values are medians of the rounds. Ratios are taken within each round: the\n"
    "median, then the lowest and highest. A rate of 0.90 encrypted / plaintext means\n"
    "that encryption costs 10 %. Acks are timed while publishing at full speed.";

struct Report {
  std::vector<std::pair<std::string, std::string>> about;  // machine, date, versions
  std::vector<Figures> figures;
};

std::string PrintText(const Report& report);
std::string PrintJson(const Report& report);
std::string PrintHtml(const Report& report);

}  // namespace atrest::bench
