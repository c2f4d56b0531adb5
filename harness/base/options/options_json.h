// The options of a program as JSON, read from the tables of its parser: what its manual page and
// the completions of shells are made of. Not for parsing.
// Threads: one.
#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <string>
#include <vector>

namespace atrest::options {

// Returns the names that the help of VERB shows for OPTION. Without this function, it shows all.
using ShownNames =
    std::function<std::vector<std::string>(const CLI::App& verb, const CLI::Option& option)>;

// Gives APP the flag --options-json, which prints OptionsJson(app) and ends the program with 0.
// APP must live until it has parsed.
void AddOptionsJson(CLI::App& app, const ShownNames& shown = {});

// An object: "name", "about" (the first paragraph of the description), "details" (the others),
// "group" (the heading of a verb), "footer", "options" and "verbs" (objects of the same kind).
// An option has "names" ("-p", "--port"; one without dashes is an argument), "help", "takes" (how
// many values at most, a huge number where there is no limit; a flag takes 0), "type", "choices"
// where only these are valid, "default" where it has one, "required". Hidden ones are left out.
// "shown" lists the names that belong in documentation, which may be none, and "group" is the
// option's heading.
std::string OptionsJson(const CLI::App& app, const ShownNames& shown = {});

}  // namespace atrest::options
