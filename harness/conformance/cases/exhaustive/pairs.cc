#include "harness/conformance/cases/exhaustive/pairs.h"

#include <algorithm>
#include <array>
#include <optional>
#include <ranges>
#include <utility>

namespace atrest::enumeration {
namespace {

// The values of one history, in the order of their factors, and the pairs that it is the first to
// have.
struct Combination {
  std::vector<size_t> values;
  std::vector<ValuePair> owed = {};
};

bool AreCompatible(const FactorValue& one, const FactorValue& other) {
  if (one.factor == other.factor) return false;
  return one.factor < other.factor ? (one.forbids & other.uses) == 0
                                   : (other.forbids & one.uses) == 0;
}

// Covers pairs greedily. Full blocks and the ways to run a server are costly, so they come first,
// while each combination still covers many pairs.
class PairCover {
 public:
  explicit PairCover(const std::vector<FactorValue>& values)
      : values_(values), is_owed_(values.size(), std::vector<bool>(values.size())) {
    for (const Factor factor : {Factor::kSize, Factor::kWay, Factor::kDuring, Factor::kAfter,
                                Factor::kBefore, Factor::kSetting, Factor::kConsumer}) {
      std::vector<size_t>& own = by_factor_.emplace_back();
      for (size_t value = 0; value < values.size(); ++value) {
        if (values[value].factor == factor) own.push_back(value);
      }
    }
  }

  void Owe(size_t one, size_t other) { is_owed_[one][other] = is_owed_[other][one] = true; }

  std::vector<Combination> Cover() {
    std::vector<Combination> all;
    for (const size_t one : by_factor_ | std::views::join) {
      for (const size_t other : by_factor_ | std::views::join) {
        if (is_owed_[one][other]) all.push_back(CombinationWith(one, other));
      }
    }
    return all;
  }

 private:
  Combination CombinationWith(size_t one, size_t other) {
    Combination made;
    Add(one, made);
    if (other != one) Add(other, made);
    for (const std::vector<size_t>& candidates : by_factor_) {
      const auto gain = [&](size_t value) { return GainOf(value, made); };
      const auto best = std::ranges::max_element(candidates, {}, gain);
      if (best != candidates.end() && gain(*best) > 0) Add(*best, made);
    }
    std::ranges::sort(made.values, {}, [&](size_t value) { return values_[value].factor; });
    return made;
  }

  size_t GainOf(size_t value, const Combination& made) const {
    size_t gain = is_owed_[value][value] ? 1 : 0;
    for (const size_t other : made.values) {
      if (!AreCompatible(values_[value], values_[other])) return 0;
      if (is_owed_[value][other]) ++gain;
    }
    return gain;
  }

  void Add(size_t value, Combination& made) {
    made.values.push_back(value);
    for (const size_t other : made.values) {
      if (is_owed_[value][other]) made.owed.push_back({other, value});
      is_owed_[value][other] = is_owed_[other][value] = false;
    }
  }

  const std::vector<FactorValue>& values_;
  std::vector<std::vector<size_t>> by_factor_;
  std::vector<std::vector<bool>> is_owed_;
};

// Lays out the steps of a combination, and notes the step that confirms each value.
class Composer {
 public:
  Composer(const Vocabulary& words, std::string name, Combination made) : words_(words) {
    history_.name = std::move(name);
    history_.owed = std::move(made.owed);
    for (const size_t value : made.values) chosen_[IndexOf(words.values[value].factor)] = value;
  }

  ShortHistory Compose() && {
    const FactorValue* const consumer = Find(Factor::kConsumer);
    const FactorValue* const size = Find(Factor::kSize);
    const FactorValue* const opener = consumer != nullptr ? consumer : Find(Factor::kSetting);
    if (opener != nullptr) history_.steps = opener->opening;
    const std::vector<size_t>& filling = size != nullptr ? size->opening : words_.filling;
    history_.steps.append_range(filling);
    for (const Factor factor : {Factor::kSetting, Factor::kSize, Factor::kWay})
      Confirm(factor, !filling.empty());
    if (consumer != nullptr && !filling.empty()) history_.steps.append_range(consumer->closing);
    Confirm(Factor::kConsumer, !history_.steps.empty());
    may_be_drained_ = filling.empty() || opener != nullptr;
    AddOperation(Factor::kBefore);
    history_.phase_ends[0] = history_.steps.size();
    AddOperation(Factor::kDuring);
    history_.phase_ends[1] = history_.steps.size();
    AddOperation(Factor::kAfter);
    std::ranges::sort(history_.values, {},
                      [&](const ValueInUse& it) { return words_.values[it.value].factor; });
    return std::move(history_);
  }

 private:
  static size_t IndexOf(Factor factor) { return static_cast<size_t>(factor); }

  const FactorValue* Find(Factor factor) const {
    const std::optional<size_t>& value = chosen_[IndexOf(factor)];
    return value ? &words_.values[*value] : nullptr;
  }

  void Confirm(Factor factor, bool is_by_last_step) {
    const std::optional<size_t>& value = chosen_[IndexOf(factor)];
    if (!value) return;
    history_.values.push_back({*value});
    if (is_by_last_step) history_.values.back().confirmed_by = history_.steps.size() - 1;
  }

  void AddOperation(Factor factor) {
    const FactorValue* const value = Find(factor);
    if (value == nullptr) return;
    const ShortStep& step = words_.steps[value->index];
    const bool needs_messages = step.role == StepRole::kNeeds || NeedsMessage(step.effect);
    if (factor != Factor::kBefore && needs_messages && may_be_drained_)
      history_.steps.append_range(words_.refilling);
    history_.steps.push_back(value->index);
    Confirm(factor, /*is_by_last_step=*/true);
    may_be_drained_ = true;
  }

  const Vocabulary& words_;
  std::array<std::optional<size_t>, kFactors> chosen_;
  ShortHistory history_;
  bool may_be_drained_ = false;
};

class PairPlanner {
 public:
  PairPlanner(const Vocabulary& words, const ExhaustiveTest& test) : words_(words), test_(test) {}

  // On one server, each value has its own history, which shows what a failure needs. A cluster is
  // too slow for that.
  void AddValues(Breadth breadth) {
    PairCover cover(words_.values);
    for (size_t value = 0; value < words_.values.size(); ++value) {
      const Factor factor = words_.values[value].factor;
      const bool is_way = factor == Factor::kWay;
      // A kill comes before the change, so it adds nothing to these.
      if (test_.is_after_kill && (is_way || factor > Factor::kBefore)) continue;
      if (test_.head.cluster && !is_way) {
        cover.Owe(value, value);
      } else if (!test_.head.cluster || breadth == Breadth::kEachPair) {
        Add('V' + std::to_string(value + 1), {{value}, {{value, value}}});
      }
    }
    for (auto&& [number, made] : cover.Cover() | std::views::enumerate)
      Add('C' + std::to_string(number + 1), made);
    for (const auto& [name, why] : words_.unpaired) plan_.omitted.push_back({name, why});
  }

  void AddPairs() {
    PairCover cover(words_.values);
    for (size_t second = 0; second < words_.values.size(); ++second) {
      for (size_t first = 0; first < second; ++first) {
        const FactorValue& one = words_.values[first];
        const FactorValue& other = words_.values[second];
        if (AreCompatible(one, other)) {
          cover.Owe(first, second);
        } else if (one.factor != other.factor && test_.share.Has(first + second)) {
          Omit({first, second}, "the first value rules out the second");
        }
      }
    }
    const auto is_way = [&](size_t value) { return words_.values[value].factor == Factor::kWay; };
    for (auto&& [number, made] : cover.Cover() | std::views::enumerate) {
      // Each way needs a store of its own, so all its histories belong to one test.
      const auto way = std::ranges::find_if(made.values, is_way);
      if (test_.share.Has(way != made.values.end() ? *way : static_cast<size_t>(number)))
        Add('P' + std::to_string(number + 1), made);
    }
  }

  PairPlan Take() { return std::move(plan_); }

 private:
  void Omit(const ValuePair& pair, const std::string& why) {
    plan_.omitted.push_back({NameOf(pair, words_), why});
  }

  void Add(std::string name, Combination made) {
    const auto why_lacking = [&](size_t value) { return words_.values[value].why_lacking; };
    std::erase_if(made.owed, [&](const ValuePair& pair) {
      const std::string why = std::max(why_lacking(pair.first), why_lacking(pair.second));
      if (!why.empty()) Omit(pair, why);
      return !why.empty();
    });
    std::erase_if(made.values, [&](size_t value) { return !why_lacking(value).empty(); });
    if (!made.owed.empty())
      plan_.histories.push_back(Composer(words_, std::move(name), std::move(made)).Compose());
  }

  const Vocabulary& words_;
  const ExhaustiveTest& test_;
  PairPlan plan_;
};

}  // namespace

PairPlan PlanPairs(const Vocabulary& words, const ExhaustiveTest& test, Breadth breadth) {
  PairPlanner planner(words, test);
  if (breadth != Breadth::kNone) planner.AddValues(breadth);
  if (breadth == Breadth::kEachPair && !test.head.cluster) planner.AddPairs();
  return planner.Take();
}

void AddValuesOfSteps(Vocabulary& words) {
  for (const auto& [factor, when] : {std::pair(Factor::kBefore, " before the change"),
                                     std::pair(Factor::kDuring, " during the change"),
                                     std::pair(Factor::kAfter, " after the change")}) {
    const bool is_later = factor != Factor::kBefore;
    for (size_t index = 0; index < words.steps.size(); ++index) {
      const ShortStep& step = words.steps[index];
      // The starts of a test are the only restarts from the change on.
      const bool restarts = step.restart != Restart::kNone || step.role == StepRole::kEndsRun;
      if (step.role == StepRole::kPrepares || (is_later && restarts)) continue;
      Traits uses = step.uses;
      if (is_later) uses |= kFollowsRestart;
      if (!is_later && (step.role == StepRole::kNeeds || NeedsMessage(step.effect)))
        uses |= kNeedsOldMessages;
      words.values.push_back(
          {factor, step.name + when, index, uses, step.forbids, step.why_lacking});
    }
  }
}

std::string NameOf(const ValuePair& pair, const Vocabulary& words) {
  const auto [first, second] = std::minmax(pair.first, pair.second);
  const std::string& name = words.values[first].name;
  return first == second ? name : name + " with " + words.values[second].name;
}

}  // namespace atrest::enumeration
