#include "harness/conformance/cases/crash/workloads.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "harness/conformance/cases/crash/requirements.h"
#include "harness/conformance/cases/random/properties.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/settings.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"

namespace atrest::crash {
namespace {

using scenario::Scenario;

constexpr char kWorkloadFolder[] = "harness/workloads";
constexpr std::string_view kWorkloadSuffix = ".json";
constexpr uint64_t kWorkloadBytesMax = 1 << 20;
constexpr size_t kGeneratedSteps = 12;
constexpr uint64_t kGeneratedMessages = 12;
// A longer publish is cut into this many steps, which then have several messages each.
constexpr size_t kPublishPartsMax = 64;

Scenario SyncingAlways(Scenario workload) {
  for (scenario::Step& step : workload.steps) {
    if (auto* start = std::get_if<scenario::Start>(&step.action))
      start->settings.sync_interval = "always";
  }
  workload.title += " (sync_interval: always)";
  return workload;
}

void AppendInParts(const scenario::Step& step, std::vector<scenario::Step>& steps) {
  const auto* publish = std::get_if<scenario::Publish>(&step.action);
  if (publish == nullptr || publish->batch != scenario::Publish::Batch::kNone ||
      publish->payloads.size() < 2)
    return steps.push_back(step);
  const auto count = static_cast<std::ptrdiff_t>(publish->payloads.size());
  const auto parts = std::min(count, static_cast<std::ptrdiff_t>(kPublishPartsMax));
  scenario::Publish part = *publish;
  for (std::ptrdiff_t i = 0; i < parts; ++i) {
    part.payloads.assign(publish->payloads.begin() + i * count / parts,
                         publish->payloads.begin() + (i + 1) * count / parts);
    steps.push_back({i == 0 ? step.label : "", part});
  }
}

}  // namespace

Result<std::vector<Scenario>> ShippedWorkloads(const suite::Suite& suite, env::FileSystem& files) {
  const std::string folder = suite.root() + "/" + kWorkloadFolder;
  ATREST_ASSIGN(const std::vector<std::string> paths, env::ListFiles(files, folder));
  std::vector<Scenario> workloads;
  for (const std::string& path : paths) {
    if (!path.ends_with(kWorkloadSuffix)) continue;
    const std::string id = "crash/" + path.substr(0, path.size() - kWorkloadSuffix.size());
    ATREST_ASSIGN(const Bytes json, env::ReadWhole(files, folder + "/" + path, kWorkloadBytesMax));
    ATREST_ASSIGN(const Scenario workload,
                  scenario::LoadScenario(kWorkloadFolder + ("/" + path), id, AsText(json),
                                         suite.requirements()));
    workloads.push_back(workload);
    if (!scenario::IsOfJetstream(workload)) continue;
    workloads.push_back(SyncingAlways(workload));
    workloads.back().id += "/always";
  }
  return workloads;
}

Scenario GeneratedWorkload(uint64_t seed, const driver::TargetInfo& target) {
  generate::GenerateOptions options{kGeneratedSteps,
                                    {target.capabilities.begin(), target.capabilities.end()}};
  options.capabilities.erase("nodes");
  for (const generate::Feature costly : generate::kCostlyFeatures)
    options.history.features.erase(costly);
  options.history.steps = kGeneratedSteps;
  options.history.messages = kGeneratedMessages;
  options.history.server = generate::ReleaseIn(target.version);
  const bool is_jetstream = options.capabilities.contains(scenario::kNeedsJetstream);
  const std::string_view stan =
      seed % 2 == 0 ? "property/store/slices" : "property/crypto/cipher_switch";
  const auto property =
      std::ranges::find(generate::Properties(), is_jetstream ? "property/jetstream/history" : stan,
                        &generate::Property::id);
  ATREST_CHECK(property != generate::Properties().end());
  Scenario workload = generate::Generate(*property, seed, options);
  workload.id = "crash/generated/" + std::to_string(seed);
  workload.title = "A generated history";
  return is_jetstream && seed % 2 == 0 ? SyncingAlways(std::move(workload)) : workload;
}

Scenario Prepared(Scenario workload) {
  bool is_tested = !std::ranges::contains(workload.steps, kCrashFrom, &scenario::Step::label);
  bool runs = false;
  for (const scenario::Step& step : std::exchange(workload.steps, {})) {
    is_tested = is_tested || step.label == kCrashFrom;
    if (scenario::Is<scenario::Inspect, scenario::Interrupt>(step.action)) {
      if (step.label == kCrashFrom) workload.steps.push_back({kCrashFrom, scenario::Wait{}});
      continue;
    }
    if (scenario::Is<scenario::Start, scenario::Stop, scenario::Kill>(step.action))
      runs = scenario::Is<scenario::Start>(step.action);
    is_tested ? AppendInParts(step, workload.steps) : workload.steps.push_back(step);
  }
  if (runs) workload.steps.push_back({"", scenario::Stop{}});
  workload.expectations.clear();
  workload.suite = verdict::Suite::kConformance;
  workload.level = verdict::Level::kMust;
  workload.requirements = {kAckedSurvives};
  std::erase(workload.needs, "interrupt");
  return workload;
}

std::optional<Scenario> Unencrypted(Scenario workload) {
  bool has_key = false;
  for (scenario::Step& step : workload.steps) {
    if (auto* start = std::get_if<scenario::Start>(&step.action)) {
      has_key = has_key || !KeyNamesOf(start->settings).empty();
      scenario::CopyEncryption({}, start->settings);
    }
  }
  if (!has_key) return std::nullopt;
  return workload;
}

std::vector<std::string> KeyNamesOf(const scenario::Settings& settings) {
  std::vector<std::string> names;
  for (const auto& name : {settings.previous_key, settings.key_option, settings.key_variable}) {
    if (name) names.push_back(*name);
  }
  return names;
}

}  // namespace atrest::crash
