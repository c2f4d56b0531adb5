#include "harness/conformance/decide/shrink/shared_names.h"

#include <algorithm>
#include <functional>
#include <set>

#include "harness/conformance/decide/shrink/jetstream/streams.h"
#include "harness/scenario/needs.h"

namespace atrest::shrink {
namespace {

using scenario::ClientStep;
using scenario::Scenario;
using scenario::Settings;
using scenario::Step;
using Visit = std::function<void(std::string&)>;

// The names that a step acts on, as opposed to those in paths and texts: each by the member that
// has it, whatever the kind of the step is.
template <typename Kind>
void VisitNames(Kind& step, Shared what, const Visit& visit_any) {
  const Visit visit = [&](std::string& name) {
    const bool is_of_bucket =
        name.starts_with("KV_") || name.starts_with("$KV.") || name.starts_with("OBJ_");
    if (!is_of_bucket) visit_any(name);  // its two names belong together
  };
  const auto each = [&](Shared kind, std::string& name) {
    if (what == kind && !name.empty()) visit(name);
  };
  if constexpr (requires { step.channel; }) {
    if (what == Shared::kChannel) visit(step.channel);
  }
  if constexpr (requires { step.stream; }) {  // of JetStream: its subject too, if it has no other
    each(Shared::kChannel, step.stream);
  }
  if constexpr (requires { step.sources; }) {
    if (step.mirror) each(Shared::kChannel, step.mirror->name);
    for (auto& source : step.sources) each(Shared::kChannel, source.name);
  }
  if constexpr (requires { step.consumer; }) each(Shared::kConsumer, step.consumer);
  if constexpr (requires { step.copy; }) each(Shared::kBackup, step.copy);
  if constexpr (requires { step.object; }) each(Shared::kObject, step.object);
  if constexpr (requires { step.session; }) each(Shared::kSession, step.session);
  if constexpr (requires { step.account; }) {
    if (step.account != scenario::kGlobalAccount) each(Shared::kAccount, step.account);
  }
  if constexpr (requires { step.changes; }) {
    if (step.changes.previous_key) each(Shared::kKey, *step.changes.previous_key);
    for (std::string& account : step.changes.accounts) each(Shared::kAccount, account);
  }
  if constexpr (requires { step.client; }) each(Shared::kClient, step.client);
  if constexpr (requires { step.subscription; }) each(Shared::kSubscription, step.subscription);
  if constexpr (requires { step.durable; }) {  // it makes a subscription
    each(Shared::kSubscription, step.name);
    each(Shared::kDurable, step.durable);
    each(Shared::kQueue, step.queue);
  }
  if constexpr (requires { step.key_option; }) each(Shared::kKey, step.key_option);
}

// The payloads of a counter must stay empty.
bool KeepsPayloads(const Scenario& scenario, const scenario::Publish& publish) {
  return scenario::IsOfJetstream(scenario) &&
         (IsBulk(publish) || publish.headers.contains("Nats-Incr"));
}

void VisitStep(const Scenario& scenario, Step& step, Shared what, const Visit& visit) {
  auto* publish = std::get_if<scenario::Publish>(&step.action);
  if (publish != nullptr && what == Shared::kPayload && KeepsPayloads(scenario, *publish)) return;
  // A subject with several tokens is not the name of a stream.
  if (publish != nullptr && what == Shared::kChannel && scenario::IsOfJetstream(scenario) &&
      publish->channel.find('.') != std::string::npos)
    return;
  if (publish != nullptr && what == Shared::kPayload) {
    for (std::string& payload : publish->payloads) visit(payload);
  } else if (auto* overlap = std::get_if<scenario::Overlap>(&step.action)) {
    for (scenario::Publish& each : overlap->publishers) {
      if (!scenario::IsOfJetstream(scenario) || each.channel.find('.') == std::string::npos)
        VisitNames(each, what, visit);
    }
    for (auto& each : overlap->removers) VisitNames(each, what, visit);
    for (auto& each : overlap->readers) VisitNames(each, what, visit);
  } else if (auto* start = std::get_if<scenario::Start>(&step.action)) {
    if (what == Shared::kAccount) std::ranges::for_each(start->settings.accounts, visit);
    if (what != Shared::kKey) return;
    if (start->settings.key_variable) visit(*start->settings.key_variable);
    if (start->settings.key_option) visit(*start->settings.key_option);
    if (start->settings.previous_key) visit(*start->settings.previous_key);
  } else if (auto* client = std::get_if<ClientStep>(&step.action)) {
    std::visit([&](auto& each) { VisitNames(each, what, visit); }, *client);
  } else if (auto* of_stream = std::get_if<scenario::JetstreamStep>(&step.action)) {
    std::visit([&](auto& each) { VisitNames(each, what, visit); }, *of_stream);
  } else {
    std::visit([&](auto& each) { VisitNames(each, what, visit); }, step.action);
  }
}

void RenameIn(std::string& name, const Renaming& renaming) {
  const auto found = renaming.find(name);
  if (found != renaming.end()) name = found->second;
}

// "foo/msgs.1.dat": the channel is the directory.
void RenamePath(std::string& path, const Renaming& renaming) {
  const size_t slash = std::min(path.find('/'), path.size());
  const auto found = renaming.find(path.substr(0, slash));
  if (found != renaming.end()) path.replace(0, slash, found->second);
}

void RenameChannelsInFiles(Scenario& scenario, const Renaming& renaming) {
  for (Step& step : scenario.steps) {
    if (auto* tamper = std::get_if<scenario::Tamper>(&step.action)) {
      for (auto& operation : tamper->operations) {
        std::visit([&](auto& change) { RenamePath(change.file, renaming); }, operation);
        if (auto* rename = std::get_if<scenario::RenameFile>(&operation))
          RenamePath(rename->to, renaming);
      }
    } else if (auto* start = std::get_if<scenario::Start>(&step.action)) {
      std::map<std::string, scenario::ChannelLimits> renamed;
      for (auto& [name, limits] : start->settings.channels) {
        std::string channel = name;
        RenameIn(channel, renaming);
        renamed.emplace(channel, limits);
      }
      start->settings.channels = std::move(renamed);
    }
  }
  for (scenario::Expectation& expectation : scenario.expectations) {
    for (auto& message : expectation.messages) RenameIn(message.channel, renaming);
    for (auto& entry : expectation.entries) RenameIn(entry.channel, renaming);
  }
}

void ReplaceAll(std::string& text, const std::string& from, const std::string& to) {
  for (size_t at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
}

void RenameKeyMentions(Settings& settings, const Renaming& renaming) {
  for (const auto& [from, to] : renaming) {
    const std::string old_mention = "{key:" + from + "}";
    for (std::string& argument : settings.arguments)
      ReplaceAll(argument, old_mention, "{key:" + to + "}");
    if (settings.config) ReplaceAll(*settings.config, old_mention, "{key:" + to + "}");
  }
}

void RenameKeyNames(std::vector<std::string>& names, const Renaming& renaming) {
  std::vector<std::string> renamed;
  for (std::string& name : names) {
    RenameIn(name, renaming);
    if (std::ranges::find(renamed, name) == renamed.end()) renamed.push_back(name);
  }
  names = std::move(renamed);
}

void RenameKeysElsewhere(Scenario& scenario, const Renaming& renaming) {
  std::map<std::string, std::string> keys;
  for (const auto& [name, bytes] : scenario.keys) {
    std::string renamed = name;
    RenameIn(renamed, renaming);
    keys.emplace(renamed, bytes);
  }
  scenario.keys = std::move(keys);
  for (Step& step : scenario.steps) {
    if (auto* inspect = std::get_if<scenario::Inspect>(&step.action))
      RenameKeyNames(inspect->keys, renaming);
    if (auto* start = std::get_if<scenario::Start>(&step.action))
      RenameKeyMentions(start->settings, renaming);
  }
  for (scenario::Expectation& expectation : scenario.expectations) {
    const auto rename = [&](auto& stored) {
      if (stored.opened_by) RenameKeyNames(*stored.opened_by, renaming);
    };
    std::ranges::for_each(expectation.messages, rename);
    std::ranges::for_each(expectation.entries, rename);
  }
}

void RenamePayloadsElsewhere(Scenario& scenario, const Renaming& renaming) {
  for (Step& step : scenario.steps) {
    if (auto* inspect = std::get_if<scenario::Inspect>(&step.action)) {
      for (std::string& text : inspect->texts) RenameIn(text, renaming);
    }
  }
  for (scenario::Expectation& expectation : scenario.expectations) {
    if (expectation.receives) {
      for (auto& delivery : *expectation.receives) {
        if (auto* text = std::get_if<std::string>(&delivery.payload)) RenameIn(*text, renaming);
      }
    }
    std::map<std::string, bool> texts;
    for (const auto& [text, found] : expectation.texts) {
      std::string renamed = text;
      RenameIn(renamed, renaming);
      texts.emplace(renamed, found);
    }
    expectation.texts = std::move(texts);
  }
}

}  // namespace

std::vector<std::string> NamesOf(const Scenario& scenario, Shared what) {
  std::vector<std::string> names;
  std::set<std::string> seen;
  for (Step step : scenario.steps) {
    VisitStep(scenario, step, what, [&](std::string& name) {
      if (seen.insert(name).second) names.push_back(name);
    });
  }
  return names;
}

void Rename(Scenario& scenario, Shared what, const Renaming& renaming) {
  for (Step& step : scenario.steps)
    VisitStep(scenario, step, what, [&](std::string& name) { RenameIn(name, renaming); });
  if (what == Shared::kChannel) RenameChannelsInFiles(scenario, renaming);
  if (what == Shared::kKey) RenameKeysElsewhere(scenario, renaming);
  if (what == Shared::kPayload) RenamePayloadsElsewhere(scenario, renaming);
}

std::vector<std::string*> PublishedPayloads(Scenario& scenario) {
  std::vector<std::string*> payloads;
  for (Step& step : scenario.steps) {
    auto* publish = std::get_if<scenario::Publish>(&step.action);
    if (publish == nullptr || KeepsPayloads(scenario, *publish)) continue;
    for (std::string& payload : publish->payloads) payloads.push_back(&payload);
  }
  return payloads;
}

}  // namespace atrest::shrink
