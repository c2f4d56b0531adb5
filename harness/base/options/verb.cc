#include "harness/base/options/verb.h"

#include <CLI/CLI.hpp>

namespace atrest::options {

Option Option::Required(bool required) const {
  option_->required(required);
  return *this;
}

Option Option::ShowDefault() const {
  option_->capture_default_str();
  return *this;
}

Option Option::Called(const std::string& type) const {
  option_->type_name(type);
  return *this;
}

Option Option::Within(int64_t low, int64_t high) const {
  option_->check(CLI::Range(low, high));
  return *this;
}

Option Option::OneOf(const std::vector<std::string>& values) const {
  option_->check(CLI::IsMember(values));
  return *this;
}

Option Option::OneEach() const {
  option_->allow_extra_args(false);
  return *this;
}

Option Option::Excludes(Option other) const {
  option_->excludes(other.option_);
  return *this;
}

Option Option::Converted(std::function<Result<std::string>(const std::string&)> convert) const {
  option_->transform([convert = std::move(convert)](const std::string& given) {
    Result<std::string> converted = convert(given);
    if (!converted.ok()) throw CLI::ValidationError(converted.status().message());
    return std::move(converted).value();
  });
  return *this;
}

bool Option::IsGiven() const { return option_->count() > 0; }

Verb Verb::Add(const std::string& name, const std::string& about) const {
  return Verb(app_->add_subcommand(name, about));
}

template <typename T>
Option Verb::Take(const std::string& name, T& variable, const std::string& help) const {
  return Option(app_->add_option(name, variable, help));
}

Option Verb::Flag(const std::string& name, bool& variable, const std::string& help) const {
  return Option(app_->add_flag(name, variable, help));
}

Option Verb::Each(const std::string& name, std::function<void(const std::string&)> take,
                  const std::string& help) const {
  return Option(
      app_->add_option_function<std::string>(name, std::move(take), help)->trigger_on_parse());
}

Option Verb::Once(const std::string& name, const std::function<void(const std::string&)>& take,
                  const std::string& help) const {
  return Option(app_->add_option_function<std::string>(name, take, help));
}

Option Verb::All(const std::string& name,
                 const std::function<void(const std::vector<std::string>&)>& take,
                 const std::string& help) const {
  return Option(app_->add_option_function<std::vector<std::string>>(name, take, help)).OneEach();
}

Option Verb::Of(const std::string& name) const { return Option(app_->get_option(name)); }

void Verb::Footer(const std::string& text) const { app_->footer(text); }

void Verb::WhenChosen(std::function<void()> call) const { app_->callback(std::move(call)); }

#define TAKES(type) template Option Verb::Take(const std::string&, type&, const std::string&) const
TAKES(std::vector<uint32_t>);
TAKES(std::string);
TAKES(std::vector<std::string>);
TAKES(std::optional<std::string>);
TAKES(int);
TAKES(unsigned);
TAKES(int64_t);
TAKES(uint64_t);
TAKES(std::optional<uint64_t>);
#undef TAKES

}  // namespace atrest::options
