// What a verb of a program takes on its command line. A thin front of the parser library, whose
// headers take a compiler six seconds in each file that includes them. Parsing, help and manual
// pages are the library's: see verb_library.h.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "reference/base/status.h"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace atrest::options {

// An option that a verb has. Each function returns it again, so that they can be chained. Valid as
// long as its parser.
class Option {
 public:
  explicit Option(CLI::Option* option) : option_(option) {}

  Option Required(bool required = true) const;
  // The value that the variable has now is shown as the one without the option.
  Option ShowDefault() const;
  // What its value is called in the help.
  Option Called(const std::string& type) const;
  Option Within(int64_t low, int64_t high) const;
  Option OneOf(const std::vector<std::string>& values) const;
  // Of an option for several values: one behind each name.
  Option OneEach() const;
  Option Excludes(Option other) const;
  // Takes the value as CONVERT has it; its error refuses the command line.
  Option Converted(std::function<Result<std::string>(const std::string&)> convert) const;

  bool IsGiven() const;

 private:
  CLI::Option* option_;
};

// A verb, or the program itself. A name without dashes is an argument. Variables must live until
// the command line is parsed. "--stream,--channel" declares an option with two names.
class Verb {
 public:
  explicit Verb(CLI::App* app) : app_(app) {}

  Verb Add(const std::string& name, const std::string& about) const;

  // For the types of variables that verb.cc names at its end.
  template <typename T>
  Option Take(const std::string& name, T& variable, const std::string& help) const;
  Option Flag(const std::string& name, bool& variable, const std::string& help) const;
  // TAKE gets each value as soon as it is read, so in the order of the command line.
  Option Each(const std::string& name, std::function<void(const std::string&)> take,
              const std::string& help) const;
  // TAKE gets the one value after the whole command line has been read.
  Option Once(const std::string& name, const std::function<void(const std::string&)>& take,
              const std::string& help) const;
  // The same for an option that may be repeated, with one value each time.
  Option All(const std::string& name,
             const std::function<void(const std::vector<std::string>&)>& take,
             const std::string& help) const;
  // One that it has already.
  Option Of(const std::string& name) const;

  void Footer(const std::string& text) const;
  void WhenChosen(std::function<void()> call) const;

 private:
  CLI::App* app_;
};

}  // namespace atrest::options
