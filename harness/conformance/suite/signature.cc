#include "harness/conformance/suite/signature.h"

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

// The names of the effects that several oracles report, each in its own words.
constexpr std::pair<std::string_view, const char*> kEffectMessages[] = {
    {"stream_lost", "the stream * is lost (messages: *): stream not found*"},
    {"stream_absent", "history (J-acked-stored): expected files of stream *, seen none"},
    {"stream_absent", "a message for * is refused: No responders*"},
    {"stream_absent", "* cannot be *: stream not found*"},
    {"stream_absent", "the stream * does not *: stream not found*"},
    {"messages_lost", "acked and lost: *"},
    {"messages_lost", "copied and lost: *"},
    {"messages_lost",
     "history (J-acked-stored): expected the * acked messages of *, seen * missing*"},
    {"messages_back", "removed and back: *"},
    {"messages_back", "history (J-deleted): *"},
    {"messages_repeated", "published by nobody: *"},
    {"messages_repeated", "not as published: * came as *"},
    {"messages_undelivered", "not handed out: *"},
    {"sequence_reused", "the sequences of * do not continue: *"},
    {"consumer_lost", "the consumer * is lost: *"},
    {"consumer_lost", "the consumer * cannot be *: consumer not found (10014)"},
    {"consumer_lost", "history (J-consumer-stored) *"},
    {"consumer_rewound", "acked and handed out again: *"},
};

constexpr std::pair<std::string_view, bool HarmBound::*> kHarmWords[] = {
    {"stream", &HarmBound::destroys_stream},      {"one_stream", &HarmBound::one_stream},
    {"one_block", &HarmBound::one_block},         {"oldest", &HarmBound::oldest},
    {"not_newest", &HarmBound::not_newest},       {"written_before", &HarmBound::written_before},
    {"written_after", &HarmBound::written_after},
};

std::vector<JsonCursor> ItemsOf(JsonCursor& object, const char* name) {
  const auto member = object.Find(name);
  return member ? member->Items() : std::vector<JsonCursor>();
}

void AddFinding(const JsonCursor& item, DefectForm& form) {
  const std::string text = item.Text();
  if (text.find(' ') != std::string::npos) return form.messages.push_back(text);
  if (!text.empty() && std::isupper(static_cast<unsigned char>(text.front())) != 0)
    return form.requirements.push_back(text);
  const size_t before = form.messages.size();
  for (const auto& [effect, message] : kEffectMessages) {
    const bool is_implied = text == "stream_lost" && effect == "stream_absent";
    if (effect == text || is_implied) form.messages.emplace_back(message);
  }
  if (form.messages.size() == before) item.Fail("there is no effect \"" + text + '"');
}

StepCondition ParseCondition(const JsonCursor& item) {
  StepCondition condition;
  std::istringstream terms(item.Text());
  for (std::string term; terms >> term;) {
    std::istringstream words(term);
    std::vector<std::string>& alternatives = condition.emplace_back();
    for (std::string word; std::getline(words, word, '|');) {
      if (!scenario::IsFact(word)) item.Fail("there is no fact \"" + word + '"');
      alternatives.push_back(word);
    }
  }
  if (condition.empty()) item.Fail("a condition needs at least one fact");
  return condition;
}

void AddHarm(const JsonCursor& item, HarmBound& harm) {
  const std::string text = item.Text();
  const auto* const found =
      std::ranges::find_if(kHarmWords, [&](const auto& word) { return word.first == text; });
  if (found == std::end(kHarmWords)) item.Fail("there is no bound \"" + text + '"');
  harm.*found->second = true;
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
  for (const JsonCursor& item : ItemsOf(object, "harm")) AddHarm(item, form.harm);
  if (const auto step = object.Find("step")) form.step = ParseCondition(*step);
  if (const auto log = object.Find("log")) form.log = log->Text();
  if (const auto delay = object.Find("delay")) form.delay = delay->Unsigned();
  if (const auto shrink = object.Find("shrink")) form.needs_shrinking = shrink->Bool();
  if (form.history.empty() && (form.harm.written_before || form.harm.written_after))
    object.Fail("written_before and written_after need a history");
  object.Finish();
  return form;
}

}  // namespace

std::vector<DefectForm> ParseSignature(const JsonCursor& forms) {
  std::vector<DefectForm> signature;
  for (JsonCursor& item : forms.Items()) signature.push_back(ParseForm(item));
  return signature;
}

}  // namespace atrest::suite
