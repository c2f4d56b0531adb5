#include <algorithm>
#include <type_traits>

#include "harness/conformance/decide/shrink/jetstream/streams.h"
#include "harness/conformance/decide/shrink/reduce.h"
#include "harness/conformance/decide/shrink/shared_names.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/series.h"
#include "harness/scenario/settings.h"

namespace atrest::shrink {
namespace {

using scenario::ClientStep;
using scenario::Scenario;
using scenario::Step;

// A number in a scenario that may be lower. Those with one NAME and value are lowered together.
struct Number {
  std::string name;
  uint64_t least;
  uint64_t value;
  std::function<void(uint64_t)> set;
};

class Collector {
 public:
  std::vector<Number> Collect(Scenario& scenario) {
    scenario_ = &scenario;
    for (at_ = 0; at_ < scenario.steps.size(); ++at_)
      std::visit([&](auto& action) { Look(action); }, scenario.steps[at_].action);
    return std::move(numbers_);
  }

 private:
  template <typename T>
  void Add(const std::string& name, uint64_t least, T& value) {
    if constexpr (std::is_signed_v<T>) {
      if (value < 0) return;
    }
    numbers_.push_back({name, least, static_cast<uint64_t>(value),
                        [&value](uint64_t lower) { value = static_cast<T>(lower); }});
  }
  template <typename T>
  void Add(const std::string& name, uint64_t least, std::optional<T>& value) {
    if (value) Add(name, least, *value);
  }
  // A name that no other number has.
  std::string Own(const char* name) const { return name + std::to_string(at_); }

  void Look(scenario::Start& start) {
    using Form = scenario::Setting::Form;
    for (const scenario::Setting& setting : scenario::AllSettings()) {
      if (setting.form != Form::kAmount && setting.form != Form::kMilliseconds) continue;
      const auto value = scenario::ValueOf(start.settings, setting);
      if (!value) continue;
      numbers_.push_back(
          {setting.name, 1, std::get<uint64_t>(*value),
           [&start, &setting](uint64_t lower) { scenario::Set(start.settings, setting, lower); }});
    }
  }
  void Look(scenario::Read& read) {
    if (read.from == scenario::Read::From::kSequence) Add(Own("sequence"), 1, read.sequence);
    if (read.max != UINT64_MAX) Add(Own("max"), 1, read.max);
  }
  void Look(scenario::Wait& wait) { Add("wait", 1, wait.ms); }
  void Look(scenario::Interrupt& interrupt) { Add(Own("count"), 1, interrupt.count); }
  void Look(scenario::Tamper& tamper) {
    for (auto& operation : tamper.operations)
      std::visit([&](auto& change) { LookAtChange(change); }, operation);
  }
  template <typename Change>
  void LookAtChange(Change& change) {
    if constexpr (requires { change.at; }) Add(Own("at"), 0, change.at);
    if constexpr (requires { change.mask; }) Add(Own("mask"), 1, change.mask);
    if constexpr (requires { change.size; }) Add(Own("size"), 0, change.size);
    if constexpr (requires { change.by; }) Add(Own("by"), 1, change.by);
    if constexpr (requires { change.record; }) Add(Own("record"), 1, change.record);
    if constexpr (requires { change.offset; }) Add(Own("offset"), 0, change.offset);
    if constexpr (requires { change.set; }) Add(Own("set"), 0, change.set);
    if constexpr (requires { change.flip; }) Add(Own("flip"), 1, change.flip);
    if constexpr (requires { change.a; }) Add(Own("a"), 1, change.a);
    if constexpr (requires { change.b; }) Add(Own("b"), 1, change.b);
  }
  void Look(ClientStep& step) {
    if (auto* subscribe = std::get_if<scenario::Subscribe>(&step)) {
      using From = scenario::Subscribe::From;
      if (subscribe->from == From::kSequence) Add(Own("sequence"), 1, subscribe->sequence);
      if (subscribe->from == From::kTimeDelta) Add(Own("ago"), 1, subscribe->time_delta_ms);
      if (subscribe->max_in_flight != scenario::Subscribe().max_in_flight)
        Add(Own("max_in_flight"), 1, subscribe->max_in_flight);
    } else if (auto* ack = std::get_if<scenario::Ack>(&step)) {
      for (uint64_t& sequence : ack->sequences) Add(Own("ack"), 1, sequence);
    }
  }
  void Look(scenario::Publish& publish) {
    if (!scenario::IsOfJetstream(*scenario_) || !IsBulk(publish)) return;
    const uint64_t count = publish.payloads.size();
    numbers_.push_back(
        {Own("first messages"), 1, count,
         [all = scenario_, at = at_](uint64_t kept) { DropPayloads(*all, at, kept, SIZE_MAX); }});
    numbers_.push_back(
        {Own("last messages"), 1, count, [all = scenario_, at = at_, count](uint64_t kept) {
           DropPayloads(*all, at, 0, count - kept);
         }});
    AddSizeOfSeries(publish.payloads);
  }
  void AddSizeOfSeries(std::vector<std::string>& payloads) {
    if (payloads.empty()) return;
    const scenario::Series series = scenario::SeriesAt(payloads, 0);
    if (series.count != payloads.size()) return;
    // The size falls in steps, because an exact threshold would cost many executions.
    constexpr uint64_t kSizeStep = 500;
    const auto resize = [&payloads, series](uint64_t steps) {
      payloads = scenario::PayloadsOf({series.text, series.count, steps * kSizeStep, series.first});
    };
    numbers_.push_back({Own("size"), 0, (series.size + kSizeStep - 1) / kSizeStep, resize});
  }
  void Look(scenario::JetstreamStep& step) {
    std::visit([&](auto& kind) { LookAtJetstream(kind); }, step);
  }
  void LookAtJetstream(scenario::MqttPublish& publish) {
    auto& payloads = publish.payloads;
    numbers_.push_back(
        {Own("count"), 1, payloads.size(), [&payloads](uint64_t kept) { payloads.resize(kept); }});
    AddSizeOfSeries(payloads);
  }
  void LookAtJetstream(scenario::PutObject& put) {
    constexpr uint64_t kSearchableSize = 20;
    numbers_.push_back({Own("size"), kSearchableSize, put.data.size(),
                        [&put](uint64_t size) { put.data.resize(size); }});
  }
  // A limit of 0 means none, so a limit does not fall below 1.
  template <typename Kind>
  void LookAtJetstream(Kind& step) {
    if constexpr (requires { step.max_messages; }) {
      Add("stream's max_messages", 1, step.max_messages);
      Add("max_messages_per_subject", 1, step.max_messages_per_subject);
    }
    if constexpr (requires { step.max_deliver; }) {
      Add("max_deliver", 1, step.max_deliver);
      Add("max_ack_pending", 1, step.max_ack_pending);
      Add("start_sequence", 1, step.start_sequence);
    }
    if constexpr (requires { step.keep; }) {
      Add(Own("keep"), 1, step.keep);
      Add(Own("before"), 1, step.before);
    }
    if constexpr (requires { step.session; }) Add(Own("count"), 0, step.count);
    if constexpr (requires { step.max; }) {
      if (step.max != scenario::Fetch().max) Add(Own("max"), 1, step.max);
    }
  }
  template <typename Other>
  void Look(Other&) {}

  Scenario* scenario_ = nullptr;
  size_t at_ = 0;
  std::vector<Number> numbers_;
};

// Tries LEAST, then halves the distance between what does not fail and what does.
void LowerTo(const std::function<bool(uint64_t)>& try_value, uint64_t least, uint64_t value) {
  if (value <= least || try_value(least)) return;
  uint64_t passes = least;
  while (value - passes > 1) {
    const uint64_t middle = passes + (value - passes) / 2;
    if (try_value(middle)) {
      value = middle;
    } else {
      passes = middle;
    }
  }
}

// All numbers called NAME that have this value, or only the one at INDEX.
void Lower(Search& search, const Number& number, size_t index, bool together) {
  LowerTo(
      [&](uint64_t lower) {
        if (search.IsOver()) return false;
        Scenario candidate = search.best();
        auto numbers = Collector().Collect(candidate);
        for (size_t i = 0; i < numbers.size(); ++i) {
          const bool same = numbers[i].name == number.name && numbers[i].value > lower;
          if (together ? same : i == index) numbers[i].set(lower);
        }
        return search.Try(std::move(candidate));
      },
      number.least, number.value);
}

std::vector<Number> NumbersOf(const Scenario& scenario) {
  Scenario copy = scenario;
  return Collector().Collect(copy);  // whose setters are not used
}

// Payloads that have not become any text: shorter, all equal ones at once.
void ShortenPayloads(Search& search) {
  const size_t count = NamesOf(search.best(), Shared::kPayload).size();
  for (size_t i = 0; i < count && !search.IsOver(); ++i) {
    const auto payloads = NamesOf(search.best(), Shared::kPayload);
    if (i >= payloads.size()) return;
    std::string payload = payloads[i];
    const bool is_filled =
        payload.size() > 1 && payload.find_first_not_of('m', 1) == std::string::npos;
    if (!is_filled) continue;
    LowerTo(
        [&](uint64_t size) {
          if (search.IsOver()) return false;
          Scenario candidate = search.best();
          const std::string shorter = payload.substr(0, size);
          Rename(candidate, Shared::kPayload, {{payload, shorter}});
          if (!search.Try(std::move(candidate))) return false;
          payload = shorter;
          return true;
        },
        1, payload.size());
  }
}

}  // namespace

void LowerNumbers(Search& search) {
  for (const bool together : {true, false}) {
    const size_t count = NumbersOf(search.best()).size();
    for (size_t i = 0; i < count && !search.IsOver(); ++i) {
      const auto numbers = NumbersOf(search.best());
      if (i >= numbers.size()) return;
      Lower(search, numbers[i], i, together);
    }
  }
  ShortenPayloads(search);
}

}  // namespace atrest::shrink
