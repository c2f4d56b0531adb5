#include "harness/conformance/decide/shrink/jetstream/streams.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <variant>

#include "harness/scenario/jetstream/buckets.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/series.h"

namespace atrest::shrink {
namespace {

using scenario::As;

// This is an approximation, because it ignores what follows the first wildcard.
bool MayMatch(const std::string& pattern, const std::string& subject) {
  const size_t wildcard = pattern.find_first_of("*>");
  if (wildcard == std::string::npos) return pattern == subject;
  return subject.starts_with(pattern.substr(0, wildcard));
}

// The name of the stream that the step names, or "".
std::string NamedStream(const scenario::Action& action) {
  if (const auto* read = As<scenario::Read>(action)) return read->channel;
  if (scenario::Is<scenario::MqttPublish, scenario::MqttReceive>(action)) return "$MQTT";
  const auto* step = std::get_if<scenario::JetstreamStep>(&action);
  if (step == nullptr) return "";
  const auto name_of = [](const auto& kind) -> std::string {
    if constexpr (requires { kind.stream; }) return kind.stream;
    return "";
  };
  return std::visit(name_of, *step);
}

// The number of sequences that `publish` takes, unless the server refuses a message.
uint64_t SequencesTakenBy(const scenario::Publish& publish) {
  if (publish.batch == scenario::Publish::Batch::kOpen) return 0;
  const uint64_t count = publish.payloads.size();
  return publish.headers.contains("Nats-Msg-Id") ? std::min<uint64_t>(count, 1) : count;
}

// The sequence of the first message that step `at` publishes.
uint64_t FirstSequenceOf(const scenario::Scenario& scenario,
                         const std::vector<std::string>& streams, size_t at) {
  uint64_t next = 1;
  bool exists = false;
  std::map<std::string, uint64_t> backups;
  for (size_t i = 0; i < at; ++i) {
    if (streams[i] != streams[at]) continue;
    const scenario::Action& action = scenario.steps[i].action;
    if (const auto* made = As<scenario::MakeStream>(action)) {
      if (!exists) next = std::max<uint64_t>(made->first_sequence, 1);
      exists = true;
    } else if (const auto* publish = As<scenario::Publish>(action)) {
      next += SequencesTakenBy(*publish);
    } else if (const auto* backup = As<scenario::BackUpStream>(action)) {
      backups[backup->copy] = next;
    } else if (const auto* restore = As<scenario::RestoreStream>(action)) {
      if (backups.contains(restore->copy)) next = backups[restore->copy];
      exists = true;
    } else if (scenario::Is<scenario::RemoveStream>(action)) {
      exists = false;
    }
  }
  return next;
}

// Closes the gap that the sequences from `first` to before `end` leave.
struct Renumbering {
  void Apply(uint64_t& sequence) const {
    if (sequence >= first) sequence = sequence >= end ? sequence - (end - first) : first;
  }

  template <typename Kind>
  void operator()(Kind& step) const {
    if constexpr (requires { step.sequences; }) {
      std::erase_if(step.sequences, [&](uint64_t each) { return each >= first && each < end; });
      for (uint64_t& sequence : step.sequences) Apply(sequence);
    }
    if constexpr (requires { step.before; }) Apply(step.before);
    if constexpr (requires { step.start_sequence; }) Apply(step.start_sequence);
    if constexpr (requires { step.last_sequence; }) {
      if (step.last_sequence) Apply(*step.last_sequence);
    }
  }

  uint64_t first;
  uint64_t end;
};

}  // namespace

std::vector<std::string> StreamsOfSteps(const scenario::Scenario& scenario) {
  std::string account = scenario::kGlobalAccount;
  std::map<std::string, std::map<std::string, std::string>> takers;  // By account and subject.
  std::vector<std::string> streams;
  for (const scenario::Step& step : scenario.steps) {
    if (const auto* use = As<scenario::UseAccount>(step.action)) account = use->account;
    if (const auto* made = As<scenario::MakeStream>(step.action)) {
      // A backup may be restored in another account, so the empty account stands for any.
      for (const std::string& subject : scenario::Resolved(*made).subjects)
        takers[account][subject] = takers[""][subject] = made->stream;
    }
    std::string name = NamedStream(step.action);
    if (const auto* publish = As<scenario::Publish>(step.action)) {
      name = publish->channel;
      for (const std::string& owner : {std::string(), account}) {
        for (const auto& [subject, stream] : takers[owner]) {
          if (MayMatch(subject, publish->channel)) name = stream;
        }
      }
    }
    streams.push_back(name.empty() ? "" : account + " " + name);
  }
  return streams;
}

void DropPayloads(scenario::Scenario& scenario, size_t at, size_t begin, size_t end) {
  if (at >= scenario.steps.size()) return;
  auto* publish = std::get_if<scenario::Publish>(&scenario.steps[at].action);
  if (publish == nullptr) return;
  end = std::min(end, publish->payloads.size());
  if (begin >= end) return;
  const auto streams = StreamsOfSteps(scenario);
  const uint64_t first = FirstSequenceOf(scenario, streams, at) + begin;
  const uint64_t taken = SequencesTakenBy(*publish);
  publish->payloads.erase(publish->payloads.begin() + static_cast<ptrdiff_t>(begin),
                          publish->payloads.begin() + static_cast<ptrdiff_t>(end));
  const Renumbering renumbering{first, first + taken - SequencesTakenBy(*publish)};
  for (size_t i = at + 1; i < scenario.steps.size(); ++i) {
    if (streams[i] != streams[at]) continue;
    scenario::Action& action = scenario.steps[i].action;
    if (auto* read = std::get_if<scenario::Read>(&action)) renumbering.Apply(read->sequence);
    if (auto* step = std::get_if<scenario::JetstreamStep>(&action)) std::visit(renumbering, *step);
  }
}

bool IsBulk(const scenario::Publish& publish) {
  constexpr size_t kFewPayloads = 4;
  constexpr size_t kShortPayload = 64;
  if (publish.payloads.size() > kFewPayloads) return true;
  return !publish.payloads.empty() && scenario::SeriesAt(publish.payloads, 0).size > kShortPayload;
}

}  // namespace atrest::shrink
