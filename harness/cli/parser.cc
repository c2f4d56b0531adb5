#include "harness/cli/parser.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/options/options_json.h"
#include "harness/base/version.h"
#include "harness/cli/help_page.h"
#include "harness/cli/help_texts.h"
#include "harness/cli/number_values.h"
#include "harness/cli/option_texts.h"
#include "harness/cli/overwrite_check.h"
#include "harness/cli/typed_words.h"
#include "harness/stores/sql/database_rows.h"
#include "reference/base/nearest.h"

namespace atrest::cli {
namespace {

constexpr size_t kOptionMax = 30;

// Whether WORD is written like the name of an option: what is not may be a key.
bool LooksLikeAnOption(std::string_view word) {
  const size_t name = word.find_first_not_of('-');
  if (name == 0 || name > 2 || word.size() > kOptionMax) return false;
  return word.find_first_not_of("abcdefghijklmnopqrstuvwxyz-_", name) == std::string_view::npos;
}

std::vector<std::string> OptionsOf(const CLI::App& verb) {
  std::vector<std::string> names;
  for (const CLI::Option* option : verb.get_options()) {
    for (const std::string& name : ShownNamesOf(verb, *option)) {
      if (name.starts_with("--")) names.push_back(name);
    }
  }
  return names;
}

// What help and manual pages show is kept in the parser's own tables.
void Describe(CLI::App& app, const std::string& verb) {
  app.footer(FooterOf(verb, app.get_footer()));
  app.description(app.get_description() + "\n\n" + std::string(DetailsOfVerb(verb)));
  if (!GroupOf(verb).empty()) app.group(std::string(GroupOf(verb)));
  for (CLI::Option* option : app.get_options()) {
    const std::string_view value = ValueNameOf(option->get_name());
    const bool is_text = option->get_type_name().starts_with("TEXT");
    if (is_text && !value.empty()) option->type_name(std::string(value));
    option->group(std::string(HeadingOf(verb, option->get_name())));
  }
}

std::string WhyExtra(const std::string& given, const CLI::App& verb) {
  const std::string name = given.substr(0, given.find('='));
  if (name.starts_with('-')) {
    if (!LooksLikeAnOption(name)) return "an option is not recognised";
    const std::string doubled = name.starts_with("--") ? name : "-" + name;
    return "there is no option " + name + DidYouMean(doubled, OptionsOf(verb));
  }
  return "too many arguments";
}

// Whether WORD names a file or a directory, something in an archive, or something missing in a
// directory that exists.
bool IsLikelyPath(const std::string& word) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path parent = fs::path(word).parent_path();
  if (fs::exists(fs::symlink_status(word, error))) return true;
  if (parent.has_relative_path() && fs::is_directory(parent, error)) return true;
  for (fs::path above = parent; above.has_relative_path(); above = above.parent_path()) {
    if (fs::is_regular_file(above, error)) return true;
  }
  return false;
}

// A shell splits a key with spaces that has no quotes, and an error about the further words would
// print them. Returns why WORDS, the arguments of VERB, are refused; empty if they are not.
std::string WhyKeyMayBeSplit(const std::vector<std::string>& words, const CLI::App& verb) {
  std::string key_option;  // Set while the words may continue its value.
  for (size_t i = 1; i < words.size() && words[i] != "--"; ++i) {
    const std::string& word = words[i];
    const std::string name = word.substr(0, word.find('='));
    if (word.starts_with('-') && verb.get_option_no_throw(name) != nullptr) {
      key_option = name == "--key" || name == "--retired-key" ? name : "";
      if (!key_option.empty() && name == word) ++i;
      continue;
    }
    // The errors about the data source of a database never quote it.
    if (key_option.empty() || IsLikelyPath(word) || stores::sql::LooksLikeDataSource(word))
      continue;
    return "argument " + std::to_string(i + 1) +
           " is neither an option nor a path that exists. It is not shown, because it follows " +
           key_option + ". If the key contains spaces, put it in quotes" +
           (name.starts_with("--") ? DidYouMean(name, OptionsOf(verb)) : "");
  }
  return "";
}

// FIRST is the first argument. If it names a command, the parser has only that one.
std::unique_ptr<CLI::App> MakeParser(std::string_view first, bool is_help_short, RunVerb& chosen) {
  const auto& [name, summary, commands, call] = ThisProgram();
  auto parser = std::make_unique<CLI::App>(std::string(summary), std::string(name));
  CLI::App& app = *parser;
  app.set_version_flag("--version", std::string("atrest ") + suite::kVersion,
                       "Print the version and exit");
  app.set_help_flag("-h,--help", "Print a summary (-h) or the full help (--help)");
  app.require_subcommand(1);
  app.formatter_fn([=](const CLI::App* of, const std::string& command, CLI::AppFormatMode) {
    return is_help_short ? ShortHelpPage(*of, command) : HelpPage(*of, command);
  });
  const options::Verb program(&app);
  // Setting up all commands costs more than inspecting a small store.
  const bool is_named = std::ranges::count(commands, first, &Command::name) > 0;
  for (const Command& command : commands) {
    if (!is_named || command.name == first) command.add(program, chosen);
  }
  for (CLI::App* verb : app.get_subcommands({})) {
    verb->add_flag("--exit-code,--check")
        ->description("Give the answer as the exit code. This is the default")
        ->disable_flag_override();
  }
  options::AddOptionsJson(app, ShownNamesOf);
  TakeNumbersAsWritten(app);
  if (name == "atrest") Describe(app, "");
  for (CLI::App* verb : app.get_subcommands({})) Describe(*verb, verb->get_name());
  return parser;
}

// Why PARSER refused FIRST, the first argument, and what followed: the wrong word, and what may
// have been meant.
std::string WhyRefused(const CLI::App& parser, const std::string& first,
                       const CLI::ParseError& error) {
  const auto verbs = parser.get_subcommands();
  if (!verbs.empty()) {
    const CLI::App& verb = *verbs.front();
    std::string why = error.what();
    if (const auto extra = parser.remaining(true); !extra.empty()) {
      // A misspelt option is named before the value that it leaves alone.
      const auto option = std::ranges::find_if(
          extra, [](const std::string& word) { return word.starts_with('-'); });
      why = WhyExtra(option == extra.end() ? extra.front() : *option, verb);
    }
    return why + "\nRun `" + parser.get_name() + " " + verb.get_name() + " --help` for usage.";
  }
  std::vector<std::string> names;
  for (const CLI::App* verb : parser.get_subcommands({})) names.push_back(verb->get_name());
  std::string why = "a command is required, for example `atrest run --target nats-server`";
  if (first.starts_with('-')) why = WhyExtra(first, parser);
  // A word with one of these characters may be a data source with its password.
  const bool may_quote = first.find_first_of("@=") == std::string::npos;
  if (!first.empty() && !first.starts_with('-') && may_quote)
    why = "there is no command \"" + first + "\"" + DidYouMean(first, names);
  return why + "\nRun `" + parser.get_name() + " --help` for a list of commands.";
}

bool StartsTargets(const CLI::App& parser) {
  const CLI::App& verb = *parser.get_subcommands().front();
  return verb.get_option_no_throw("--target") != nullptr ||
         verb.get_option_no_throw("--server") != nullptr ||
         verb.get_option_no_throw("--server-a") != nullptr;
}

}  // namespace

std::optional<int> Parse(int argc, char** argv, Chosen& chosen) {
  const std::string first = argc > 1 ? argv[1] : "";
  const bool is_help_short = std::count(argv, argv + argc, std::string_view("--help")) == 0;
  const auto parser = MakeParser(first, is_help_short, chosen.run);
  if (argc < 2) {
    std::fputs(parser->help().c_str(), stderr);
    return static_cast<int>(ExitCode::kUsage);
  }
  TypedWords().assign(argv + 1, argv + argc);
  for (const CLI::App* verb : parser->get_subcommands({})) {
    const std::string why = verb->get_name() == first ? WhyKeyMayBeSplit(TypedWords(), *verb) : "";
    if (why.empty()) continue;
    std::fprintf(stderr, "atrest: %s\n", why.c_str());
    return static_cast<int>(ExitCode::kUsage);
  }
  try {
    parser->parse(argc, argv);
  } catch (const CLI::Success& asked) {
    return parser->exit(asked);
  } catch (const CLI::ParseError& error) {
    std::fprintf(stderr, "atrest: %s\n", WhyRefused(*parser, first, error).c_str());
    return static_cast<int>(ExitCode::kUsage);
  }
  const CLI::App& verb = *parser->get_subcommands().front();
  if (const std::string why = IsStoreTool(verb.get_name()) ? "" : WhyOutputIsUnsafe(verb);
      !why.empty())
    throw CommandError{ExitCode::kUsage, why};
  chosen.starts_targets = StartsTargets(*parser);
  const CLI::Option* keep = parser->get_subcommands().front()->get_option_no_throw("--keep");
  if (keep != nullptr && !keep->results().empty() && keep->results().back() != "none")
    chosen.keep = keep->results().back();
  return std::nullopt;
}

}  // namespace atrest::cli
