#include "harness/conformance/report/reproduction/report_page.h"

#include <algorithm>
#include <regex>

#include "harness/base/markdown.h"
#include "harness/base/printable.h"
#include "harness/base/version.h"
#include "harness/conformance/report/reproduction/payload_lines.h"
#include "harness/drivers/server/fill_in.h"

namespace atrest::reproduction {
namespace {

using report::EscapedMarkdown;

constexpr size_t kAllLines = SIZE_MAX;
constexpr char kStepsHeading[] = "\n## Steps to reproduce\n";

// The last lines, as an indented block, which no contents can end.
std::string CodeBlock(const std::vector<std::string>& lines, size_t lines_max) {
  const size_t columns_max = lines_max == kAllLines ? 2000 : 300;
  const size_t first = lines.size() - std::min(lines.size(), lines_max);
  std::string text = first == 0 ? "" : "    (" + std::to_string(first) + " before these)\n";
  for (size_t i = first; i < lines.size(); ++i) {
    text += "    " + report::Printable(lines[i].substr(0, columns_max)) +
            (lines[i].size() > columns_max ? "...\n" : "\n");
  }
  return text.empty() ? "" : "\n" + text;
}

std::string SectionOf(const std::string& heading, const std::vector<Passage>& passages,
                      size_t lines_max = 30) {
  std::string text;
  for (const Passage& passage : passages)
    text += "\n" + EscapedMarkdown(passage.text) + "\n" + CodeBlock(passage.lines, lines_max);
  return text.empty() ? "" : "\n## " + heading + "\n" + text;
}

std::vector<std::string> StepLines(const Transcript& transcript) {
  std::vector<std::string> lines;
  for (const Exchange& step : transcript) {
    std::string line =
        std::to_string(lines.size() + 1) + ". " + DescribeStep(step) + PayloadsOfStep(step);
    if (step.answer.front() != "ok") line += " -> " + step.answer.front();
    if (step.answer.size() > 2) line += "; " + std::to_string(step.answer.size() - 2) + " more";
    if (step.answer.size() > 1) line += "; " + step.answer.back();
    lines.push_back(line);
  }
  return lines;
}

// The user's own options are left out, because they may contain secrets.
std::string AtrestCommand(const Failure& failure, const Launcher& launcher) {
  const char* target = " --target TARGET";
  if (launcher.program) target = " --server /path/to/server";
  if (!launcher.adapter.empty()) target = " --target 'stdio:COMMAND THAT STARTS THE ADAPTER'";
  return "\n    " + failure.command + target + "\n";
}

std::string ScriptInstructions(const Failure& failure, const Script& script) {
  if (script.files.empty()) return "\n" + EscapedMarkdown(script.limit) + "\n";
  std::string text = "\n    " + script.usage +
                     "\n\nThe script needs only bash and standard Unix tools. It begins ";
  if (failure.first_step > 0) text += "at step " + std::to_string(failure.first_step + 1) + ", ";
  text += failure.first_store.empty() ? "with an empty store.\n"
                                      : "with a copy of `" + failure.first_store + "/`.\n";
  text += script.limit.empty() ? "It exits with 1 if the server behaves as reported, with 0 if it "
                                 "does not, and with 2 if that is unknown.\n"
                               : EscapedMarkdown(script.limit) + "\n";
  if (!failure.first_store.empty())
    text += "A fix that prevents this state of the store does not change the script's result.\n";
  if (failure.cluster)
    text += "The cluster elects its own leaders, so the failure may take several attempts.\n";
  if (failure.first_store == "store" && !script.first_start.empty()) {
    text += "\nTo start the server yourself, run this in a copy of the folder:\n\n    " +
            driver::Replaced(script.first_start, "\n", "\n    ") + "\n";
  }
  return text;
}

// Maintainers prefer a script that needs no atrest, but only if it can tell them the result.
std::string Instructions(const Failure& failure, const Launcher& launcher, const Script& script) {
  if (script.limit.empty()) {
    return ScriptInstructions(failure, script) + "\nWith atrest, run this in the folder:\n" +
           AtrestCommand(failure, launcher);
  }
  return "\nRun this in the folder. It exits with 1 if the server has the bug, with 0 if it does "
         "not, and with 2 if the test is inconclusive.\n" +
         AtrestCommand(failure, launcher) +
         (script.files.empty()
              ? ""
              : "\nA script performs steps of the test without atrest, but gives no verdict:\n") +
         ScriptInstructions(failure, script);
}

}  // namespace

std::string ReportPage(const Failure& failure, const Launcher& launcher, const Script& script) {
  std::string page = "# " + EscapedMarkdown(failure.title) + "\n\n";
  page += "- **Release:** " + EscapedMarkdown(failure.release) + "\n";
  page += "- **Cause:** " + EscapedMarkdown(failure.cause) + "\n";
  page += "- **Found by:** atrest " + std::string(suite::kVersion) + ", " +
          EscapedMarkdown(failure.found_by) + "\n";
  page += SectionOf("Expected", failure.expected) + SectionOf("Seen", failure.seen);
  if (!script.request.empty()) {
    page += "\nThe script asks for this as follows:\n\n    " +
            driver::Replaced(script.request.substr(0, script.request.size() - 1), "\n", "\n    ") +
            "\n";
  }
  page += kStepsHeading + Instructions(failure, launcher, script);
  page += "\nThese are the steps, with the server's answers:\n" +
          CodeBlock(StepLines(failure.transcript), kAllLines);
  if (failure.first_store != "store") page += "\n`store/` is the store at the end of the test.\n";
  return page + SectionOf("How the store came about", failure.history, kAllLines);
}

std::string PageOfRegression(std::string page, const Launcher& launcher, bool has_right_script) {
  static const std::regex kReplay(R"(\n    atrest replay [-a-z0-9.]+( --strict)? --)");
  const size_t steps = page.find(kStepsHeading);
  if (steps == std::string::npos) return page;
  std::string rest = std::regex_replace(page.substr(steps), kReplay, "\n    atrest replay . --",
                                        std::regex_constants::format_first_only);
  if (!has_right_script)
    rest = driver::Replaced(rest, std::string("    bash ") + kScriptFile,
                            std::string("    bash ") + kStepsFile);
  page.resize(steps);
  page +=
      "\n## To confirm a fix\n\nThis is a regression. Run the following in the folder. It performs "
      "the test again and seeks only this failure. It has exited with 1 on the faulty build, and "
      "with 0 on the baseline.\n" +
      AtrestCommand({.command = "atrest replay ."}, launcher);
  if (launcher.program) {
    page += std::string("\n`bash ") + kScriptFile + " /path/to/server` does the same" +
            (has_right_script ? " without atrest.\n" : ", with atrest in PATH.\n");
  }
  return page + rest;
}

}  // namespace atrest::reproduction
