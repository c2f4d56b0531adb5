#include "harness/conformance/cases/suite/signature.h"

#include <algorithm>
#include <cctype>
#include <sstream>
#include <string_view>
#include <utility>

#include "harness/scenario/history_facts.h"
#include "harness/scenario/json_cursor.h"

namespace atrest::suite {
namespace {

using scenario::JsonCursor;

bool IsBoundWord(std::string_view word) { return verdict::BoundNamed(word).has_value(); }

bool IsFactWord(std::string_view word) {
  return scenario::IsFact(word.substr(word.starts_with('!') ? 1 : 0));
}

std::vector<JsonCursor> ItemsOf(JsonCursor& object, const char* name) {
  const auto member = object.Find(name);
  return member ? member->Items() : std::vector<JsonCursor>();
}

void AddFinding(const JsonCursor& item, DefectForm& form) {
  const std::string text = item.Text();
  if (text.contains(' ')) {
    auto pattern = FactPattern::Parse(text);
    if (!pattern.ok()) item.Fail(pattern.status().message());
    return form.failures.push_back(std::move(pattern).value());
  }
  if (!text.empty() && std::isupper(static_cast<unsigned char>(text.front())) != 0)
    return form.requirements.push_back(text);
  if (text.empty() || !verdict::FindIn(verdict::kEffects, text, form.effects.emplace_back()))
    item.Fail("there is no effect \"" + text + '"');
}

Condition ParseCondition(const JsonCursor& item, const std::string& noun = "fact",
                         bool (*is_word)(std::string_view) = IsFactWord) {
  Condition condition;
  std::istringstream terms(item.Text());
  for (std::string term; terms >> term;) {
    std::istringstream words(term);
    std::vector<std::string>& alternatives = condition.emplace_back();
    for (std::string word; std::getline(words, word, '|');) {
      if (!is_word(word)) item.Fail("there is no " + noun + " \"" + word + '"');
      alternatives.push_back(word);
    }
  }
  if (condition.empty()) item.Fail("a condition needs at least one " + noun);
  return condition;
}

void CheckTriggerAndBound(const JsonCursor& object, const DefectForm& form) {
  if (form.effects.empty() && !form.harm.empty()) object.Fail("only an effect can have a bound");
  for (const verdict::Effect effect : form.effects) {
    const std::string name = verdict::NameIn(verdict::kEffects, effect);
    if (form.history.empty()) object.Fail(name + " needs a trigger in \"history\"");
    const auto applies = [&](const auto& bounds) { return IsBoundOf(bounds.front(), effect); };
    if (std::ranges::none_of(form.harm, applies))
      object.Fail(name + " needs a bound in \"harm\" that applies to it");
  }
}

DefectForm ParseForm(JsonCursor& object) {
  DefectForm form;
  for (const JsonCursor& item : object.Need("findings").Items()) AddFinding(item, form);
  for (const JsonCursor& item : ItemsOf(object, "releases")) {
    const auto range = ReleaseRange::Parse(item.Text());
    if (!range) item.Fail("this is not a range of releases");
    form.releases.push_back(*range);
  }
  for (const JsonCursor& item : ItemsOf(object, "history"))
    form.history.push_back(ParseCondition(item));
  for (const JsonCursor& item : ItemsOf(object, "harm")) {
    for (const auto& words : ParseCondition(item, "bound", IsBoundWord)) {
      auto& bounds = form.harm.emplace_back();
      for (const std::string& word : words) {
        if (const auto bound = verdict::BoundNamed(word)) bounds.push_back(*bound);
      }
    }
  }
  if (const auto step = object.Find("step")) form.step = ParseCondition(*step);
  for (const JsonCursor& item : ItemsOf(object, "log")) form.logs.push_back(item.Text());
  if (const auto delay = object.Find("delay")) form.delay = delay->Unsigned();
  if (const auto shrink = object.Find("shrink")) form.needs_shrinking = shrink->Bool();
  if (const auto many = object.Find("many_streams")) form.needs_many_streams = many->Bool();
  object.Finish();
  CheckTriggerAndBound(object, form);
  return form;
}

}  // namespace

std::vector<DefectForm> ParseSignature(const JsonCursor& forms) {
  std::vector<DefectForm> signature;
  for (JsonCursor& item : forms.Items()) signature.push_back(ParseForm(item));
  return signature;
}

}  // namespace atrest::suite
