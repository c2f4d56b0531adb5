#include "harness/conformance/oracles/oracles.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/jetstream/survey.h"
#include "harness/conformance/oracles/model/expectation.h"
#include "harness/conformance/oracles/model/jetstream/model.h"
#include "harness/conformance/oracles/model/jetstream/rules.h"
#include "harness/conformance/oracles/replica_oracle.h"
#include "harness/conformance/oracles/stan/channel_survey.h"
#include "harness/conformance/oracles/stan/kept_state.h"
#include "harness/conformance/oracles/stan/missing_messages.h"
#include "harness/nats/release.h"
#include "harness/scenario/absence.h"
#include "harness/scenario/jetstream/blocks.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"
#include "harness/scenario/verdict/requirement_traits.h"
#include "harness/scenario/verdict/weight.h"
#include "reference/base/assign.h"

namespace atrest::judge {

using oracle::ListedAnswer;
using verdict::Observation;

namespace {

// The other checks of the disk assume that all nodes have the same history.
bool HoldsUnderNodeFaults(const oracle::Finding& finding) {
  return finding.oracle == verdict::Oracle::kUnchecked ||
         verdict::TraitsOf(finding.requirement).searches_for != verdict::Sought::kNothing;
}

std::string WithoutExtension(const std::string& path) { return path.substr(0, path.rfind('.')); }

// A file and the key file beside it need not fit each other once either has been tampered with.
bool BlamesDamagedKey(const oracle::Finding& finding, const std::vector<std::string>& damaged) {
  return finding.requirement == "J-key-files" &&
         std::ranges::any_of(damaged, [&](const std::string& path) {
           // Of a named block, only the directory is known here.
           const auto block = scenario::NamedBlockIn(path);
           return block ? finding.file.contains(block->directory + "/")
                        : WithoutExtension(finding.file).ends_with(WithoutExtension(path));
         });
}

std::optional<oracle::Finding> RefusedReturn(const Observation& seen) {
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  if (started == nullptr || started->ok) return std::nullopt;
  return oracle::Finding{.oracle = verdict::Oracle::kModel,
                         .check = verdict::Check::kClusterStart,
                         .message = "a node must start, and refused: " + started->refusal,
                         .symptom = "must start",
                         .evidence = started->refusal};
}

// Whether a later check_replicas judges the effect of the step.
bool IsLeftToReplicaCheck(const scenario::Scenario& scenario, size_t index) {
  const auto step = scenario.steps.begin() + static_cast<std::ptrdiff_t>(index);
  return !scenario::Is<scenario::Read>(step->action) &&
         std::any_of(step, scenario.steps.end(), [](const scenario::Step& later) {
           return scenario::Is<scenario::CheckReplicas>(later.action);
         });
}

// A scenario that also starts another release is held only to the documentation.
oracle::KnownServer KnownServerOf(const scenario::Scenario& scenario,
                                  const driver::TargetInfo& target) {
  const auto release = nats::ServerReleaseIn(target.version);
  const bool has_other_release = std::ranges::any_of(scenario.steps, [](const auto& step) {
    const auto* start = scenario::As<scenario::Start>(step.action);
    return start != nullptr && start->settings.server;
  });
  oracle::KnownServer server{.is_cluster = scenario.cluster.has_value()};
  if (release && !has_other_release)
    server.version = {release->minor, release->patch};
  server.has_stock_records = server.is_exact() && target.observables().knows_layout;
  return server;
}

}  // namespace

Oracles::Oracles(const scenario::Scenario& scenario, driver::Driver& target, bool disk,
                 OnReference on_reference)
    : model_(scenario.keys, target.Info().platform),
      ideal_(scenario.keys),
      is_clustered_(scenario.cluster),
      knows_key_rules_(target.Info().observables().knows_key_rules),
      scenario_(scenario) {
  if (scenario.cluster && scenario::HasNeeded(scenario, scenario::kNeedsNodeFaults))
    replicas_ = std::make_unique<ReplicaOracle>(scenario);
  const std::string database = scenario::DatabaseAmong(target.Info().capabilities);
  if (!database.empty())
    model_.UseSqlStore(database == scenario::kMysql && !scenario::NeedsWideColumn(scenario));
  if (!knows_key_rules_) model_.UseOwnFormat();
  if (disk) disk_.emplace(scenario, target);
  if (scenario::IsOfJetstream(scenario)) {
    jetstream_ = std::make_unique<oracle::JetstreamModel>(
        scenario.keys, scenario.cluster ? scenario.cluster->nodes : 1,
        KnownServerOf(scenario, target.Info()));
    streams_ = std::make_unique<StreamSurvey>(*jetstream_);
    return;
  }
  channels_ = std::make_unique<ChannelSurvey>(scenario, target);
  kept_ = std::make_unique<KeptState>(scenario, target);
  if (disk && scenario.cluster) nodes_.emplace(scenario, target);
  if (on_reference) reference_.emplace(scenario.keys, std::move(on_reference));
}

Oracles::~Oracles() = default;

void Oracles::JudgeAsUsersFile() {
  is_users_file_ = true;
  // A compatibility scenario asks for what 0.25.6 does, with all its losses.
  if (kept_ && scenario_.suite != verdict::Suite::kCompatibility) kept_->OwePlaintext();
  if (channels_ && scenario_.suite == verdict::Suite::kConformance)
    missing_ = std::make_unique<MissingMessages>(scenario_, model_);
}

bool Oracles::has_open_read() const { return missing_ && missing_->has_open_read(); }

ListedAnswer Oracles::ListedAt(size_t index) const {
  const auto found = listed_.find(index);
  return found == listed_.end() ? ListedAnswer::kNone : found->second;
}

bool Oracles::FoundReasonToRefuse() const {
  // A node may refuse to start on its damaged files.
  if (jetstream_ && is_lost() && tampered_) return true;
  return jetstream_ ? jetstream_->FoundReasonToRefuse() : model_.FoundReasonToRefuse();
}

void Oracles::Adopt(const scenario::KnownStore& store) {
  const std::vector<scenario::KnownMessage>& messages = store.messages;
  if (kept_) kept_->Adopt(store);
  if (disk_ && is_clustered_) disk_->Adopt(messages);
  if (nodes_) nodes_->Adopt(messages);
  model_.Adopt(messages);
  ideal_.Adopt(messages);
  if (reference_) reference_->Adopt(messages);
  if (channels_) channels_->Adopt(messages);
}

void Oracles::Before(const scenario::Step& step) {
  if (channels_ && scenario::Is<scenario::Tamper>(step.action)) channels_->BeforeTampering();
}

Survey& Oracles::survey() { return streams_ ? static_cast<Survey&>(*streams_) : *channels_; }

Result<std::vector<Found>> Oracles::Observe(size_t index, const scenario::Step& step,
                                            const std::vector<Observation>& seen, bool is_ending) {
  std::vector<Found> found;
  const scenario::StepKind& kind = scenario::KindOf(step.action);
  NoteRead(step.action, seen.front());
  if (is_users_file_ && !is_ending)
    listed_[index] = oracle::ListedAnswerOf(scenario_.expectations, step, seen, history());
  if (kept_ && !is_ending) kept_->Observe(index, step, seen, ListedAt(index));
  if (replicas_ && !is_ending) AskReplicas(index, step, seen, found);
  if (!step.node.empty()) {
    const bool is_absence = scenario_.expectations.empty() && scenario::HasOnlyAbsences(scenario_);
    if (is_absence && kind.changes_files) return found;
    if (jetstream_ && (!kind.changes_files || scenario::Is<scenario::Tamper>(step.action))) {
      const auto refused = std::ranges::find_if(seen, [](const Observation& one) {
        const auto* started = std::get_if<verdict::Started>(&one.outcome);
        return started != nullptr && !started->ok;
      });
      const Observation& one = refused == seen.end() ? seen.front() : *refused;
      if (!is_lost_ && !is_ending) AskJetstream(index, step.action, one, step.node, found);
      is_lost_ = is_lost_ || !jetstream_->judges_intact_streams();
      has_damaged_node_ = has_damaged_node_ || kind.changes_files || jetstream_->is_silent();
    } else if (is_absence) {
      if (auto refusal = RefusedReturn(seen.front()))
        found.push_back({index, verdict::Suite::kConformance, *std::move(refusal), false, true});
    } else {
      // What is done to one node and leaves its files to it changes nothing for clients.
      is_lost_ = is_lost_ || kind.on != scenario::StepKind::On::kNode || kind.changes_files;
    }
    if (disk_) ATREST_TRY(AskDisk(index, step, seen, found));
    return found;
  }
  const bool is_of_clients = kind.on == scenario::StepKind::On::kService &&
                             kind.server == scenario::StepKind::Server::kRunning;
  const bool is_followed = !is_lost() || (kept_ && kept_->is_following());
  has_missed_ =
      has_missed_ || (!is_followed && is_of_clients && !IsLeftToReplicaCheck(scenario_, index));
  // Expectations judge these steps, but only the model knows whether a start may be refused.
  if (is_lost_ && !is_ending && !jetstream_ && scenario::HasOnlyAbsences(scenario_))
    model_.Observe(step.action, seen.front());
  if (!is_lost_ && !is_ending) ATREST_TRY(AskClients(index, step.action, seen.front(), found));
  if (disk_) ATREST_TRY(AskDisk(index, step, seen, found));
  return found;
}

void Oracles::NoteRead(const scenario::Action& action, const Observation& seen) {
  if (scenario::Is<scenario::Start>(action)) has_read_ = false;
  std::optional<bool> is_judged;
  if (jetstream_) {
    is_judged = jetstream_->Judges(action, seen);
  } else if (scenario::Is<scenario::Read>(action)) {
    is_judged = !model_.is_silent();
  }
  if (!is_judged.has_value()) return;
  has_unjudged_read_ = !*is_judged || (has_read_ && has_unjudged_read_);
  has_read_ = true;
}

std::string Oracles::WhyUndecided() const {
  if (overlaps_.has_missed())
    return "no whole read of a channel showed the order of its overlapping messages in time";
  return replicas_ ? replicas_->WhyUndecided() : "";
}

void Oracles::AskReplicas(size_t index, const scenario::Step& step,
                          const std::vector<Observation>& seen, std::vector<Found>& found) {
  is_lost_ = is_lost_ || !step.node.empty() || scenario::Is<scenario::CheckReplicas>(step.action);
  if (auto finding = replicas_->Observe(step, seen))
    found.push_back({index, scenario_.suite, *std::move(finding)});
}

void Oracles::AskJetstream(size_t index, const scenario::Action& action, const Observation& seen,
                           const std::string& node, std::vector<Found>& found) {
  const bool is_start = std::holds_alternative<scenario::Start>(action);
  for (oracle::Finding& finding : streams_->Follow(index, action, seen, node, ListedAt(index))) {
    found.push_back(
        {index, verdict::Suite::kConformance, std::move(finding), false, true, is_start});
  }
}

Status Oracles::AskClients(size_t index, const scenario::Action& action, const Observation& seen,
                           std::vector<Found>& found) {
  if (jetstream_) {
    AskJetstream(index, action, seen, "", found);
    is_lost_ = is_lost_ || oracle::HasUnknownOptions(action);
    // The expectation `tampering` compares deliveries with the history of the other model.
    const bool needs_history =
        std::ranges::any_of(scenario_.expectations, &scenario::Expectation::tampering_detected);
    if (needs_history && scenario::Is<scenario::Publish>(action)) model_.Observe(action, seen);
    return {};
  }
  if (!overlaps_.Concerns(action)) return AskChannels(index, action, seen, found);
  auto released = overlaps_.Follow({index, action, seen}, index + 1 == scenario_.steps.size());
  for (oracle::Finding& finding : released.findings) {
    const verdict::Suite asks = verdict::SuiteOf(finding.requirement);
    if (!tampered_) found.push_back({index, asks, std::move(finding), false, true});
  }
  for (const OverlapOrder::Step& step : released.steps) {
    std::vector<Found> late;
    ATREST_TRY(AskChannels(step.index, step.action, step.seen, late));
    // A shorter scenario would not show the order, and so might not show the finding.
    for (Found& one : late) found.emplace_back(std::move(one)).step = index;
  }
  return {};
}

std::vector<oracle::Finding> Oracles::AskModel(const scenario::Action& action,
                                               const Observation& seen, ListedAnswer listed) {
  std::vector<oracle::Finding> findings = model_.Observe(action, seen);
  if (listed != ListedAnswer::kNone) findings.clear();
  if (!missing_) return findings;
  for (oracle::Finding& finding : findings) {
    // A store that no longer opens after an interrupt has lost all its messages.
    if (finding.requirement != "H-starts-again") continue;
    finding.requirement = "A-kept-after-kill";
    finding.level = verdict::Level::kMust;
  }
  if (model_.has_unknown_limits())
    std::erase_if(findings, [](const auto& one) { return HarmOf(one) == verdict::Harm::kLoss; });
  std::optional<oracle::Finding> loss = missing_->Observe(action, seen.outcome, listed, *channels_);
  if (!loss) return findings;
  // The model says the same of plaintext, but only as a recommendation.
  std::erase_if(findings, [](const auto& one) { return one.level != verdict::Level::kMust; });
  if (findings.empty()) findings.push_back(*std::move(loss));
  return findings;
}

Status Oracles::AskChannels(size_t index, const scenario::Action& written, const Observation& seen,
                            std::vector<Found>& found) {
  std::vector<oracle::Finding> differences;
  if (reference_) {
    ATREST_ASSIGN(differences, reference_->Observe(written, seen));
  }
  std::optional<scenario::Action> unlimited;
  if (missing_ && scenario::Is<scenario::Start>(written))
    unlimited = WithoutIdleLimits(std::get<scenario::Start>(written), scenario_);
  const scenario::Action& action = unlimited ? *unlimited : written;
  const auto* start = std::get_if<scenario::Start>(&action);
  const bool of_start = start != nullptr;
  const bool may_refuse = std::ranges::any_of(
      starts_, [&](const auto& other) { return of_start && other != start->settings; });
  if (of_start && is_clustered_) starts_.push_back(start->settings);
  for (oracle::Finding& finding : AskModel(action, seen, ListedAt(index))) {
    // For an own format, the model already allows the refusal of a wrong key by an empty store.
    if (may_refuse && knows_key_rules_) continue;
    if (may_refuse) finding.check = verdict::Check::kClusterStart;
    const bool disputed = reference_ && reference_->BreaksToo(finding);
    const verdict::Suite asks = verdict::SuiteOf(finding.requirement);
    found.push_back({index, asks, std::move(finding), disputed, true, of_start});
  }
  for (oracle::Finding& finding : ideal_.Observe(action, seen))
    found.push_back({index, verdict::Suite::kHardening, std::move(finding)});
  if (missing_ && of_start && !start->settings.encrypt && start->settings.key_option)
    std::get<scenario::Start>(*unlimited).settings.encrypt = true;  // As 0.25.6 takes that option.
  channels_->Observe(index, action, seen, "");
  for (Found& one : found) {
    if (one.finding.impacts.empty()) one.finding.impacts = channels_->impacts();
  }
  for (oracle::Finding& finding : differences)
    found.push_back({index, verdict::Suite::kCompatibility, std::move(finding)});
  return {};
}

Status Oracles::AskDisk(size_t index, const scenario::Step& step,
                        const std::vector<Observation>& seen, std::vector<Found>& found) {
  disk_->Prepare(seen);
  ATREST_ASSIGN(auto on_disk, disk_->Observe(step, seen.front()));
  if (nodes_) {
    for (oracle::Finding& finding : nodes_->Observe(index, seen))
      on_disk.push_back(std::move(finding));
  }
  if (const auto* tamper = std::get_if<scenario::Tamper>(&step.action)) {
    tampered_ = true;
    for (const scenario::TamperOperation& operation : tamper->operations) {
      const std::string file = std::visit([](const auto& one) { return one.file; }, operation);
      if (file != "." && !std::holds_alternative<scenario::SaveCopy>(operation))
        damaged_files_.push_back(file);
    }
  }
  for (oracle::Finding& finding : on_disk) {
    if (replicas_ && !HoldsUnderNodeFaults(finding)) continue;
    if (BlamesDamagedKey(finding, damaged_files_)) continue;
    if (streams_) streams_->Measure(finding);
    // What is lost behind damage is for those who ask what damage may do.
    const bool is_loss =
        finding.level == verdict::Level::kMust &&
        (finding.requirement.empty() || verdict::TraitsOf(finding.requirement).any_store);
    if (tampered_ && is_loss) {
      finding.step = index;
      if (streams_ && verdict::HarmOf(finding) == verdict::Harm::kLoss) streams_->Add(finding);
      finding.requirement = "H-loss-reported";
      finding.level = verdict::Level::kShould;
    }
    const verdict::Suite asks = verdict::SuiteOf(finding.requirement);
    found.push_back({index, asks, std::move(finding)});
  }
  return {};
}

}  // namespace atrest::judge
