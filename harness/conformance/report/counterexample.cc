#include "harness/conformance/report/counterexample.h"

#include <iomanip>

#include "harness/base/printable.h"
#include "harness/conformance/report/console_text.h"

namespace atrest::report {

void Print(const Counterexample& example, bool is_verbose, std::ostream& out) {
  constexpr size_t kShownStepsMax = 40;
  constexpr size_t kTextMax = 240;
  constexpr int kLabelColumns = 10;
  const auto shown = [&](const std::string& text) {
    return Printable(is_verbose ? text : Shortened(text, kTextMax));
  };
  const auto line = [&](const std::string& label, const std::string& text) {
    if (!text.empty())
      out << "  " << std::left << std::setw(kLabelColumns) << label << text << '\n';
  };
  out << '\n' << Printable(example.heading) << '\n';
  const size_t count = example.steps.size();
  const size_t first = is_verbose || count <= kShownStepsMax ? 0 : count - kShownStepsMax;
  if (first > 0) line("", "(--verbose shows the earlier steps)");
  for (size_t i = first; i < count; ++i)
    line("step " + std::to_string(i + 1), shown(example.steps[i]));
  for (const auto& [label, text] : example.lines) line(label, shown(text));
  line("repeat", Printable(example.command));
}

}  // namespace atrest::report
