#include "harness/scenario/overlap.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <string_view>
#include <utility>
#include <variant>

#include "harness/scenario/codecs.h"
#include "harness/scenario/form.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::scenario {
namespace {

template <typename Element, typename AnyAction>
std::span<Element> PublishSpanOf(AnyAction& action) {
  if (auto* publish = std::get_if<Publish>(&action)) return {publish, 1};
  if (auto* overlap = std::get_if<Overlap>(&action)) return overlap->publishers;
  return {};
}

bool RepeatsPayloadOf(const Overlap& step, const Scenario& scenario) {
  std::map<std::pair<std::string_view, std::string_view>, size_t> uses;
  for (const Step& any : scenario.steps) {
    for (const Publish& publish : PublishesOf(any.action)) {
      for (const std::string& payload : publish.payloads) ++uses[{publish.channel, payload}];
    }
  }
  return std::ranges::any_of(step.publishers, [&](const Publish& publisher) {
    return std::ranges::any_of(publisher.payloads, [&](const std::string& payload) {
      return uses[{publisher.channel, payload}] > 1;
    });
  });
}

}  // namespace

std::span<const Publish> PublishesOf(const Action& action) {
  return PublishSpanOf<const Publish>(action);
}

std::span<Publish> PublishesOf(Action& action) { return PublishSpanOf<Publish>(action); }

uint64_t MessageCountOf(const Overlap& step) {
  uint64_t count = 0;
  for (const Publish& publisher : step.publishers) count += publisher.payloads.size();
  return count;
}

bool HasOverlapStep(const Scenario& scenario) {
  return std::ranges::any_of(scenario.steps,
                             [](const Step& step) { return Is<Overlap>(step.action); });
}

bool EndsInKill(const Action& action) {
  const auto* overlap = As<Overlap>(action);
  return overlap != nullptr && overlap->kill_after != 0;
}

std::string WhyUnsuitable(const Overlap& step, const Scenario& scenario) {
  if (IsOfJetstream(scenario)) {
    const bool lacks_name = std::ranges::contains(step.readers, "", &Overlap::Reader::consumer);
    return lacks_name ? "in JetStream, each reader needs a \"consumer\"" : "";
  }
  if (!RepeatsPayloadOf(step, scenario)) return "";
  return "each payload must be published only once to its channel, because NATS Streaming does "
         "not tell a publisher the sequence";
}

std::string DescribeOverlap(const Overlap& step) {
  const size_t clients = step.publishers.size() + step.removers.size() + step.readers.size();
  std::string text = "overlap: publish " + std::to_string(MessageCountOf(step)) + " messages";
  if (!step.removers.empty()) text += step.readers.empty() ? " and delete" : ", delete";
  if (!step.readers.empty()) text += " and consume";
  if (clients > 1) text += " on " + std::to_string(clients) + " connections";
  if (step.kill_after != 0) text += ", with a kill after answer " + std::to_string(step.kill_after);
  return text;
}

void OverlapMembers(Overlap& step, Form& form) {
  constexpr size_t kClientsMax = 64;
  constexpr uint64_t kWindowMax = 1000;
  form.List("publishers", /*is_needed=*/true);
  form.MayList("publishers", step.publishers, [](Publish& publisher, Form& inner) {
    inner.NeedName("channel", publisher.channel);
    inner.Need("payloads", publisher.payloads, kPayloads);
  });
  form.Refuse(step.publishers.empty(), "publishers", "at least one publisher is expected");
  form.MayList("removers", step.removers, [](Overlap::Remover& remover, Form& inner) {
    inner.NeedName("stream", remover.stream);
    inner.May("every", remover.every, kNumber, Overlap::Remover().every);
    inner.Refuse(remover.every == 0, "every", "it counts from 1");
    inner.May("erase", remover.erase, kFlag);
    inner.May("early", remover.early, kFlag);
  });
  form.MayList("readers", step.readers, [](Overlap::Reader& reader, Form& inner) {
    inner.NeedName("channel", reader.channel);
    inner.May("consumer", reader.consumer, kText);
  });
  form.Refuse(step.publishers.size() + step.removers.size() + step.readers.size() > kClientsMax, "",
              "at most 64 clients are expected");
  form.May("window", step.window, kNumber, Overlap().window);
  form.Refuse(step.window == 0 || step.window > kWindowMax, "window", "1 to 1000 is expected");
  form.May("kill_after", step.kill_after, kNumber);
  form.Refuse(
      form.Has("kill_after") && (step.kill_after == 0 || step.kill_after > MessageCountOf(step)),
      "kill_after", "a number from 1 to the number of payloads is expected");
}

}  // namespace atrest::scenario
