#include "harness/conformance/cases/suite/shared_cluster.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/print.h"
#include "harness/scenario/verdict/identity.h"

namespace atrest::suite {
namespace {

using scenario::Scenario;
using scenario::Step;

// A failure makes the others run again, and every election moves the leaders of all.
constexpr size_t kSharersMax = 16;

std::string AccountOfSharer(size_t index) {
  return std::string("HISTORY_") + static_cast<char>('A' + index);
}

bool IsDoneToNodes(const Step& step) {
  return scenario::KindOf(step.action).on != scenario::StepKind::On::kService;
}

// The steps of the other histories would use up the lifetime of its messages.
bool MakesExpiringStream(const Step& step) {
  const scenario::MakeStream* stream = scenario::As<scenario::UpdateStream>(step.action);
  if (stream == nullptr) stream = scenario::As<scenario::MakeStream>(step.action);
  return stream != nullptr &&
         (stream->max_age_ms != 0 || stream->allow_ttl || stream->allow_schedules);
}

// The search for an erased payload could find the equal one of another history.
bool NeedsOwnCluster(const Step& step) {
  const auto* start = scenario::As<scenario::Start>(step.action);
  const auto* removal = scenario::As<scenario::RemoveMessages>(step.action);
  return (start != nullptr && !start->settings.accounts.empty()) ||
         (removal != nullptr && removal->erase) || scenario::Is<scenario::UseAccount>(step.action);
}

// All that the scenario does to its nodes, or nothing if it cannot share them.
std::string TreatmentOfNodes(const Scenario& variant) {
  if (IsEnumeration(variant.id)) {
    std::string treatment = "short";
    for (const Step& step : variant.steps) treatment += scenario::Describe(step.action);
    return treatment;
  }
  // The other requirements ask for experiments.
  const auto is_of_jetstream = [](const std::string& id) { return id.starts_with("J-"); };
  if (!VariantsIn(variant.id).contains(Variant::kCluster) || !scenario::IsOfJetstream(variant) ||
      !std::ranges::all_of(variant.requirements, is_of_jetstream) ||
      std::ranges::any_of(variant.steps, MakesExpiringStream) ||
      std::ranges::any_of(variant.steps, NeedsOwnCluster))
    return "";
  Scenario frame;
  for (const Step& step : variant.steps) {
    if (IsDoneToNodes(step)) frame.steps.push_back({"", step.action, step.node});
    const auto* start = scenario::As<scenario::Start>(step.action);
    if (start == nullptr) continue;
    const scenario::Settings& settings = start->settings;
    for (const auto& key : {settings.key_option, settings.key_variable, settings.previous_key}) {
      if (key) frame.keys[*key] = variant.keys.at(*key);
    }
  }
  return scenario::PrintScenario(frame);
}

void AddMissing(const std::vector<std::string>& more, std::vector<std::string>& words) {
  for (const std::string& word : more) {
    if (!std::ranges::contains(words, word)) words.push_back(word);
  }
}

}  // namespace

std::vector<std::vector<size_t>> SharingGroups(const std::vector<Scenario>& scenarios,
                                               const std::vector<size_t>& order) {
  std::vector<std::vector<size_t>> groups;
  std::map<std::string, size_t> open;
  for (const size_t index : order) {
    const std::string treatment = TreatmentOfNodes(scenarios[index]);
    const size_t group = open.try_emplace(treatment, groups.size()).first->second;
    if (group == groups.size()) groups.emplace_back();
    groups[group].push_back(index);
    if (treatment.empty() || groups[group].size() == kSharersMax) open.erase(treatment);
  }
  return groups;
}

SharedCluster::SharedCluster(const std::vector<const Scenario*>& members)
    : members_(members.size()), scenario_(*members.front()) {
  scenario_.id += "+shared";
  scenario_.title = "Several histories in one cluster";
  std::vector<size_t> next(members_);
  const auto add_client_steps = [&] {
    for (size_t member = 0; member < members_; ++member) {
      const std::vector<Step>& steps = members[member]->steps;
      size_t& at = next[member];
      for (const size_t first = at; at < steps.size() && !IsDoneToNodes(steps[at]); ++at) {
        // A wait may come while the nodes are stopped.
        const bool only_waits = scenario::Is<scenario::Wait>(steps[at].action);
        if (!only_waits && (at == first || scenario::Is<scenario::Wait>(steps[at - 1].action)))
          Add({"", scenario::UseAccount{AccountOfSharer(member)}}, member);
        Add(steps[at], member);
      }
      ++at;
    }
  };
  for (Step& step : std::exchange(scenario_.steps, {})) {
    if (!IsDoneToNodes(step)) continue;
    add_client_steps();
    Add(std::move(step), std::nullopt);
  }
  add_client_steps();
  for (const Scenario* member : members) {
    AddMissing(member->needs, scenario_.needs);
    AddMissing(member->requirements, scenario_.requirements);
  }
}

void SharedCluster::Add(Step step, std::optional<size_t> owner) {
  step.label.clear();
  if (auto* start = std::get_if<scenario::Start>(&step.action)) {
    for (size_t i = 0; i < members_; ++i) start->settings.accounts.push_back(AccountOfSharer(i));
  }
  auto* const request = std::get_if<scenario::JetstreamStep>(&step.action);
  const std::string account = AccountOfSharer(owner.value_or(0));
  if (auto* backup = std::get_if<scenario::BackUpStream>(request)) backup->copy += account;
  if (auto* restore = std::get_if<scenario::RestoreStream>(request)) restore->copy += account;
  scenario_.steps.push_back(std::move(step));
  owners_.push_back(owner);
}

std::optional<size_t> SharedCluster::OwnerOf(const verdict::Finding& finding) const {
  std::string names = FileOf(finding) + finding.evidence;
  for (const verdict::Impact& impact : finding.impacts) names += impact.stream;
  for (size_t member = 0; member < members_; ++member) {
    if (names.contains(AccountOfSharer(member))) return member;
  }
  return finding.step < owners_.size() ? owners_[finding.step] : std::nullopt;
}

}  // namespace atrest::suite
