#include "harness/conformance/cases/suite/server_runs.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/scenario/jetstream/neutral_options.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::suite {
namespace {

using scenario::As;
using scenario::Is;
using scenario::Step;

bool IsStepOfHistory(const Step& step) {
  return Is<scenario::Start, scenario::Stop, scenario::Kill, scenario::Wait, scenario::Publish,
            scenario::Read, scenario::Inspect>(step.action) ||
         std::holds_alternative<scenario::JetstreamStep>(step.action) ||
         std::holds_alternative<scenario::ClientStep>(step.action);
}

bool HasFreeOptions(const Step& step) {
  if (const auto* start = As<scenario::Start>(step.action))
    return start->settings.config || !start->settings.arguments.empty();
  if (const auto* consumer = As<scenario::MakeConsumer>(step.action))
    return !scenario::OtherOptionsOf(*consumer).empty();
  const scenario::MakeStream* stream = As<scenario::UpdateStream>(step.action);
  if (stream == nullptr) stream = As<scenario::MakeStream>(step.action);
  return stream != nullptr && !scenario::OtherOptionsOf(*stream).empty();
}

bool ExpectsOnlyAnswers(const scenario::Expectation& expected) {
  return !expected.started && !expected.refusal && !expected.exit_code;
}

bool PreventsRestarts(const Step& step) {
  const auto* start = As<scenario::Start>(step.action);
  const auto* stream = As<scenario::MakeStream>(step.action);
  return !IsStepOfHistory(step) || HasFreeOptions(step) || scenario::IsRaw(step.action) ||
         Is<scenario::Reload>(step.action) || (stream != nullptr && stream->memory) ||
         (start != nullptr &&
          (start->settings.store != "file" || start->settings.truncate_bad_eof));
}

void NoteWhichRunsOpen(const scenario::Scenario& history, std::vector<ServerRun>& runs) {
  const auto bytes_of = [&](const auto& name) { return name ? history.keys.at(*name) : ""; };
  std::string stored;
  for (ServerRun& run : runs) {
    const scenario::Settings& settings = run.settings();
    const auto& name = settings.key_variable ? settings.key_variable : settings.key_option;
    const bool encrypts = settings.encrypt.value_or(name && scenario::IsOfJetstream(history));
    const std::string key = encrypts ? bytes_of(name) : "";
    run.opens_store =
        encrypts != key.empty() && (stored.empty() || stored == key ||
                                    (encrypts && stored == bytes_of(settings.previous_key)));
    if (run.opens_store) stored = key;
  }
}

bool UsesNamedClient(const Step& step) {
  const auto* publish = As<scenario::Publish>(step.action);
  return std::holds_alternative<scenario::ClientStep>(step.action) ||
         (publish != nullptr && !publish->client.empty());
}

bool NeedsConnectionOf(const Step& earlier, const Step& later) {
  const auto* fetch = As<scenario::Fetch>(earlier.action);
  const auto* ack = As<scenario::AckFetched>(later.action);
  if (fetch == nullptr || ack == nullptr) return UsesNamedClient(earlier) && UsesNamedClient(later);
  return fetch->stream == ack->stream && fetch->consumer == ack->consumer;
}

// Resumes the durable subscriptions of the clients that have left, and acknowledges nothing.
void AppendResumptions(scenario::Scenario& scenario) {
  std::map<std::vector<std::string>, scenario::Subscribe> durables;
  std::set<std::string> connected;
  for (const Step& step : scenario.steps) {
    if (const auto* one = As<scenario::Connect>(step.action)) connected.insert(one->client);
    if (const auto* one = As<scenario::Disconnect>(step.action)) connected.erase(one->client);
    const auto* one = As<scenario::Subscribe>(step.action);
    if (one != nullptr && !one->durable.empty())
      durables[{one->channel, one->client, one->queue, one->durable}] = *one;
  }
  if (!connected.empty()) return;
  for (auto& [id, request] : durables) {
    request.from = scenario::From::kFirst;
    request.manual_acks = true;
    for (const scenario::ClientStep& step : std::initializer_list<scenario::ClientStep>{
             scenario::Connect{request.client}, request, scenario::Receive{request.name},
             scenario::Disconnect{request.client}})
      scenario.steps.push_back({"", step});
  }
}

}  // namespace

const scenario::Settings& ServerRun::settings() const {
  return std::get<scenario::Start>(start.action).settings;
}

std::optional<scenario::Scenario> AsHistory(scenario::Scenario scenario) {
  if (scenario.suite != verdict::Suite::kConformance || scenario.cluster ||
      !std::ranges::all_of(scenario.steps, IsStepOfHistory))
    return std::nullopt;
  scenario::ForgetEffects(scenario);
  if (scenario.expectations.empty()) return scenario;
  // The model of NATS Streaming knows only a part of the language.
  if (!scenario::IsOfJetstream(scenario) || std::ranges::any_of(scenario.steps, HasFreeOptions) ||
      !std::ranges::all_of(scenario.expectations, ExpectsOnlyAnswers))
    return std::nullopt;
  scenario.expectations.clear();
  scenario.requirements = {"J-kept"};
  return scenario;
}

std::vector<ServerRun> RunsOf(const scenario::Scenario& history) {
  if (history.cluster || std::ranges::any_of(history.steps, PreventsRestarts)) return {};
  std::vector<ServerRun> runs;
  for (Step step : history.steps) {
    // The model does not follow a stream after the messages of a check.
    if (const auto* check = As<scenario::CheckState>(step.action))
      step.action = scenario::CheckState{check->stream};
    if (Is<scenario::Start>(step.action)) {
      runs.push_back({std::move(step)});
    } else if (!runs.empty() && !Is<scenario::Inspect>(step.action)) {
      ServerRun& run = runs.back();
      const bool has_ended = !run.end.empty() || Is<scenario::Stop, scenario::Kill>(step.action);
      (has_ended ? run.end : run.body).push_back(std::move(step));
    }
  }
  NoteWhichRunsOpen(history, runs);
  return runs;
}

bool MayRestartBefore(const Steps& body, size_t index) {
  for (size_t earlier = 0; earlier < index; ++earlier) {
    for (size_t later = index; later < body.size(); ++later) {
      if (NeedsConnectionOf(body[earlier], body[later])) return false;
    }
  }
  return true;
}

void AppendReadsOfAll(scenario::Scenario& scenario) {
  std::set<std::pair<std::string, std::string>> names;  // Each after its account.
  std::string account = scenario::kGlobalAccount;
  for (const Step& step : scenario.steps) {
    const scenario::Action& action = step.action;
    if (const auto* use = As<scenario::UseAccount>(action)) account = use->account;
    if (const auto* made = As<scenario::MakeStream>(action)) names.emplace(account, made->stream);
    if (const auto* made = As<scenario::RestoreStream>(action))
      names.emplace(account, made->stream);
    if (const auto* gone = As<scenario::RemoveStream>(action)) names.erase({account, gone->stream});
    const auto* publish = As<scenario::Publish>(action);
    if (publish != nullptr && !scenario::IsOfJetstream(scenario))
      names.emplace(account, publish->channel);
  }
  for (const auto& [owner, name] : names) {
    if (owner != account) scenario.steps.push_back({"", scenario::UseAccount{owner}});
    scenario.steps.push_back({"", scenario::Read{name}});
    if (owner != account) scenario.steps.push_back({"", scenario::UseAccount{account}});
  }
  AppendResumptions(scenario);
}

}  // namespace atrest::suite
