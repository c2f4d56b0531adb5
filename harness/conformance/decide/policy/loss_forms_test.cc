// Every form of a loss in the register explains its own harm, and neither a larger one nor the same
// harm without its trigger. The model's tests check that real harm gets the right bounds.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/defect_match.h"
#include "harness/scenario/history_facts.h"
#include "reference/env/posix_env.h"

namespace atrest::policy {
namespace {

using verdict::Bound;
using verdict::Effect;

// The shortest history in which the stream A meets a form. The stream B is a bystander.
class FormExample {
 public:
  FormExample(const suite::Defect& defect, const suite::DefectForm& form, Effect effect)
      : defects_{{.id = defect.id, .signature = {form}}}, impact_{effect, "A"} {
    defects_[0].signature[0].releases.clear();
    AddStep({});
    for (const suite::Condition& condition : form.history) AddStep(condition);
    AddStep(form.step);
    history_.events.back().warnings = form.logs;
    if (verdict::IsBoundOf(Bound::kConsumer, effect)) impact_.consumer = "C";
    for (const auto& bounds : form.harm) impact_.bounds.insert(bounds.front());
    impact_.first_step = impact_.last_step =
        impact_.bounds.contains(Bound::kWrittenAfter) ? form.history.size() : 0;
  }

  bool Matches(bool has_many_streams = true) const {
    const verdict::Finding finding{.impacts = {impact_}, .step = history_.events.size() - 1};
    const DefectCandidates candidates{defects_, {"2.0.0"}, {}, has_many_streams};
    return MatchDefects(candidates, history_, {&finding})[0].defect != nullptr;
  }

  FormExample Beyond(Bound bound) const {
    FormExample larger = *this;
    larger.impact_.bounds.erase(bound);
    if (bound == Bound::kWrittenBefore) larger.impact_.last_step = history_.events.size();
    if (bound == Bound::kWrittenAfter) larger.impact_.first_step = 0;
    if (bound == Bound::kConsumer) larger.impact_.consumer = "created later";
    if (bound == Bound::kStream) larger.impact_.stream = "B";
    return larger;
  }

  FormExample With(Effect effect) const {
    FormExample other = *this;
    other.impact_.effect = effect;
    return other;
  }

  FormExample Without(const std::vector<std::string>& facts) const {
    FormExample other = *this;
    for (verdict::Event& event : other.history_.events) {
      verdict::Facts& own = event.streams["A"];
      for (const std::string& fact : facts) {
        if (fact.starts_with('!')) own.insert(fact.substr(1));
        own.erase(fact);
        if (fact == "has_consumer") own.erase(ConsumerFact());
      }
    }
    return other;
  }

 private:
  static std::string ConsumerFact() { return scenario::kConsumerFact + std::string("C"); }

  void AddStep(const suite::Condition& condition) {
    verdict::Event& event = history_.events.emplace_back();
    event.streams = {{"A", {ConsumerFact()}}, {"B", {ConsumerFact()}}};
    for (const auto& facts : condition) event.streams["A"].insert(facts.front());
  }

  std::vector<suite::Defect> defects_;
  verdict::Impact impact_;
  verdict::History history_;
};

void CheckLossForm(const suite::Defect& defect, const suite::DefectForm& form, Effect effect) {
  SCOPED_TRACE(defect.id + " " + verdict::NameIn(verdict::kEffects, effect));
  const FormExample own(defect, form, effect);
  EXPECT_TRUE(own.Matches());
  EXPECT_NE(own.Matches(/*has_many_streams=*/false), form.needs_many_streams);
  EXPECT_FALSE(own.Beyond(Bound::kStream).Matches());
  for (const auto& bounds : form.harm) {
    const bool applies =
        verdict::IsBoundOf(bounds.front(), effect) || bounds.front() == Bound::kStream;
    EXPECT_FALSE(applies && own.Beyond(bounds.front()).Matches()) << NameOf(bounds.front());
  }
  for (const auto& other : verdict::kEffects) {
    const bool is_listed = std::ranges::contains(form.effects, other.value);
    EXPECT_TRUE(is_listed || !own.With(other.value).Matches()) << other.name;
  }
  for (const suite::Condition& condition : form.history) {
    for (const auto& facts : condition) EXPECT_FALSE(own.Without(facts).Matches()) << facts.front();
  }
}

TEST(LossFormsTest, EachFormExplainsOnlyItsOwnHarmAfterItsTrigger) {
  env::PosixFileSystem files;
  const suite::ScorecardRules rules = suite::ScorecardRules::Load(files, ".").value();
  ASSERT_FALSE(rules.defects.empty());
  for (const suite::Defect& defect : rules.defects) {
    for (const suite::DefectForm& form : defect.signature) {
      for (const Effect effect : form.effects) CheckLossForm(defect, form, effect);
    }
  }
}

}  // namespace
}  // namespace atrest::policy
