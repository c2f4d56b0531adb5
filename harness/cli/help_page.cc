#include "harness/cli/help_page.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>
#include <sstream>
#include <string_view>
#include <vector>

#include "harness/base/terminal.h"
#include "harness/base/text.h"
#include "harness/cli/help_texts.h"
#include "harness/cli/number_values.h"
#include "harness/cli/option_texts.h"

namespace atrest::cli {
namespace {

constexpr size_t kColumn = 24;  // where descriptions begin
constexpr size_t kVerbColumn = 12;
constexpr size_t kExitCodeColumn = 6;
constexpr size_t kExampleColumn = 6;
constexpr char kRange[] = " in [";

// A name and what it means, in two columns.
std::string Row(const std::string& name, const std::string& what, size_t column = kColumn) {
  std::string row = "  " + name;
  if (what.empty()) return row + "\n";
  if (row.size() + 2 > column) row += "\n";
  const size_t last = row.size() - (row.rfind('\n') + 1);
  return row + std::string(column - last, ' ') + terminal::Wrap(what, column, column) + "\n";
}

// The summary as a sentence, then the other paragraphs of the description.
std::string Description(const std::string& description) {
  std::string text;
  std::istringstream lines(description);
  for (std::string paragraph; std::getline(lines, paragraph);) {
    if (paragraph.empty()) continue;
    text += "\n" + terminal::Wrap(text.empty() ? paragraph + "." : paragraph, 0, 0) + "\n";
  }
  return text;
}

std::string SummaryOf(const CLI::App& app) {
  const std::string description = app.get_description();
  return description.substr(0, description.find('\n'));
}

// The verbs with their summaries. The verbs of a group are adjacent in the parser.
std::string Verbs(const CLI::App& app, const std::string& command) {
  std::string text;
  std::string group;
  for (const CLI::App* verb : app.get_subcommands({})) {
    if (verb->get_group() != group) text += "\n" + verb->get_group() + ":\n";
    group = verb->get_group();
    text += Row(verb->get_name(), SummaryOf(*verb), kVerbColumn);
  }
  if (text.empty()) return text;
  return text + "\nRun `" + command + " COMMAND --help` for the details of a command.\n";
}

bool IsFlag(const CLI::Option& option) { return option.get_items_expected_max() == 0; }
bool IsPositional(const CLI::Option& option) { return option.get_positional(); }

// "INT in [1 - 64]" as "1 to 64", "{a,b}" as "a, b"; "" for no bounds.
std::string BoundsOf(const std::string& type) {
  std::string bounds;
  if (const size_t range = type.find(kRange); range != std::string::npos) {
    const size_t begin = range + sizeof kRange - 1;
    bounds = type.substr(begin, type.find(']', begin) - begin);
    if (const size_t dash = bounds.find(" - "); dash != std::string::npos)
      bounds.replace(dash, 3, " to ");
  } else if (const size_t brace = type.find('{'); brace != std::string::npos) {
    for (const char c : type.substr(brace + 1, type.find('}', brace) - brace - 1))
      bounds += c == ',' ? std::string(", ") : std::string(1, c);
  }
  return bounds;
}

std::string Options(const CLI::App& app) {
  std::string text;
  const auto section = [&](const std::string& title, const auto& belongs) {
    std::string rows;
    for (const CLI::Option* option : app.get_options()) {
      if (!belongs(*option) || ShownNamesOf(app, *option).empty()) continue;
      rows += Row(SynopsisOf(app, *option), DescriptionOf(*option));
    }
    if (!rows.empty()) text += "\n" + title + ":\n" + rows;
  };
  section("Arguments", IsPositional);
  for (const std::string_view heading : OptionHeadings()) {
    section(std::string(heading), [&](const CLI::Option& option) {
      return !IsPositional(option) && option.get_group() == heading;
    });
  }
  return text;
}

std::string Usage(const CLI::App& app, const std::string& command) {
  std::string usage = "Usage: " + command;
  if (!app.get_subcommands({}).empty()) return usage + " COMMAND [OPTIONS] [ARGUMENTS]\n";
  for (const CLI::Option* option : app.get_options()) {
    if (!IsPositional(*option) && option->get_required()) usage += " " + SynopsisOf(app, *option);
  }
  usage += " [OPTIONS]";
  for (const CLI::Option* option : app.get_options()) {
    if (!IsPositional(*option)) continue;
    const bool follows_dashes = option->get_name(true) == "server-options";
    const std::string name = follows_dashes ? "-- SERVER-OPTIONS" : SynopsisOf(app, *option);
    usage += option->get_required() ? " " + name : " [" + name + "]";
  }
  return usage + "\n";
}

std::string MainVerbs(const CLI::App& app) {
  std::string text;
  std::string group;
  for (const CLI::App* verb : app.get_subcommands({})) {
    const bool is_first = verb->get_group() != group;
    group = verb->get_group();
    const Prominence prominence = ProminenceOf(group);
    if (prominence == Prominence::kNone) continue;
    if (is_first) text += group + ":";
    if (prominence == Prominence::kNames) {
      text += (is_first ? " " : ", ") + verb->get_name();
    } else {
      text += (is_first ? "\n" : "") + Row(verb->get_name(), SummaryOf(*verb), kVerbColumn);
    }
  }
  return text + "\n";
}

// Each is described by its first sentence.
std::string MainOptions(const CLI::App& verb) {
  std::string text;
  for (const CLI::Option* option : verb.get_options()) {
    if (!IsInShortHelp(verb.get_name(), option->get_name())) continue;
    const std::string& description = option->get_description();
    text += Row(SynopsisOf(verb, *option), description.substr(0, description.find(". ")));
  }
  return text;
}

std::string FirstExample(const CLI::App& verb) {
  std::istringstream lines(verb.get_footer());
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("  atrest ")) return "\nExample:\n" + line + "\n";
  }
  return "";
}

}  // namespace

std::vector<std::string> ShownNamesOf(const CLI::App& verb, const CLI::Option& option) {
  if (IsPositional(option)) return {option.get_name(true)};
  if (!IsShown(verb.get_name(), option.get_name())) return {};
  std::vector<std::string> names;
  for (const std::string& name : option.get_snames()) names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) names.push_back("--" + name);
  return names;
}

std::string ShortHelpPage(const CLI::App& app, const std::string& command) {
  if (!app.get_subcommands({}).empty()) {
    return Usage(app, command) + SummaryOf(app) + ".\n" + MainVerbs(app) + "Run `" + command +
           " COMMAND -h` for a command, or `" + command + " --help` for everything.\n";
  }
  return Usage(app, command) + SummaryOf(app) + ".\n\nMain options:\n" + MainOptions(app) +
         FirstExample(app) + "\nRun `" + command +
         " --help` for all options, more examples and the exit codes.\n";
}

std::string SynopsisOf(const CLI::App& verb, const CLI::Option& option) {
  const bool is_many = option.get_expected_max() >= CLI::detail::expected_max_vector_size;
  if (IsPositional(option))
    return boost::to_upper_copy(option.get_name(true)) + (is_many ? "..." : "");
  const std::string names = Join(ShownNamesOf(verb, option));
  if (IsFlag(option)) return names;
  const std::string type = option.get_type_name();
  if (IsTime(option)) return names + " TIME";
  if (type.starts_with("UINT") || type.starts_with("INT")) return names + " N";
  return names + " " + type.substr(0, type.find(':'));
}

std::string DescriptionOf(const CLI::Option& option) {
  std::string notes;
  const auto note = [&](const std::string& text) { notes += (notes.empty() ? "" : "; ") + text; };
  const std::string bounds = IsTime(option) ? "" : BoundsOf(option.get_type_name());
  if (!bounds.empty()) note((bounds.find(" to ") == std::string::npos ? "one of: " : "") + bounds);
  if (const std::string without = option.get_default_str(); !without.empty() && !IsFlag(option))
    note("default: " + without + (without == "0" ? "" : UnitOf(option)));
  const std::string& text = option.get_description();
  return notes.empty() ? text : text + " (" + notes + ")";
}

std::string HelpPage(const CLI::App& app, const std::string& command) {
  const std::string page = Usage(app, command) + Description(app.get_description()) +
                           Verbs(app, command) + Options(app) + "\n" + app.get_footer();
  return page.ends_with('\n') ? page : page + "\n";
}

std::string FooterOf(const std::string& verb, const std::string& own) {
  std::string text = own.empty() ? "Examples:\n" : own;
  for (const Example& example : ExamplesOf(verb)) {
    text += "  " + std::string(example.command) + "\n";
    text += Row("", std::string(example.what), kExampleColumn);
  }
  text += "\nExit codes:\n";
  for (const ExitCodeText& code : ExitCodesOf(verb))
    text += Row(std::string(code.codes), std::string(code.what), kExitCodeColumn);
  return text + std::string(NotesOf(verb));
}

}  // namespace atrest::cli
