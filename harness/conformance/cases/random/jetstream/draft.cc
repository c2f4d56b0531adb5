#include "harness/conformance/cases/random/jetstream/draft.h"

#include <algorithm>
#include <utility>

#include "harness/scenario/series.h"

namespace atrest::generate::history {

void Draft::Add(scenario::Action action, const std::string& node) {
  steps.push_back({"", std::move(action), node});
}

void Draft::AddFor(const StreamState& stream, scenario::Action action) {
  Enter(stream.account);
  Add(std::move(action));
}

void Draft::Enter(const std::string& other_account) {
  if (other_account == account) return;
  account = other_account;
  Add(scenario::UseAccount{account});
}

std::string Draft::Text(const std::string& about) {
  return about + " no. " + std::to_string(++texts) + " of the history";
}

std::vector<std::string> Draft::Payloads(const std::string& about, uint64_t count, uint64_t size) {
  const uint64_t first = payloads + 1;
  payloads += count;
  return scenario::PayloadsOf({payload_prefix + about + " message", count, size, first});
}

uint64_t Draft::Burst() {
  constexpr uint64_t kMessagesPerStep = 5;
  constexpr uint64_t kStepsPerBurst = 5;
  const uint64_t total =
      std::min(options.messages != 0 ? options.messages : kMessagesPerStep * options.steps,
               kHistoryMessagesMax);
  const uint64_t messages_left = total - std::min(total, payloads);
  const uint64_t steps_left = options.steps - std::min(options.steps, steps.size());
  const uint64_t mean = messages_left / (steps_left / kStepsPerBurst + 2);
  return Between(1, 2 * mean + 1);
}

scenario::ServerOptions Draft::SomeOf(const std::vector<scenario::NeutralOptions>& offered) {
  scenario::ServerOptions chosen;
  for (const scenario::NeutralOptions& neutral : offered) {
    if (IsAtLeast(neutral.since) && Chance(50))
      chosen.insert(neutral.options.begin(), neutral.options.end());
  }
  return chosen;
}

StreamState* Draft::Find(const std::string& in_account, const std::string& name) {
  const auto found = std::ranges::find_if(streams, [&](const StreamState& stream) {
    return stream.account == in_account && stream.config.stream == name;
  });
  return found == streams.end() ? nullptr : &*found;
}

bool Draft::IsOrigin(const StreamState& stream) const {
  const auto names_it = [&](const scenario::StreamSource& source) {
    return source.name == stream.config.stream;
  };
  return std::ranges::any_of(streams, [&](const StreamState& other) {
    return other.account == stream.account &&
           ((other.config.mirror && names_it(*other.config.mirror)) ||
            std::ranges::any_of(other.config.sources, names_it));
  });
}

}  // namespace atrest::generate::history
