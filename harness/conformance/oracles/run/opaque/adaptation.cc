#include "harness/conformance/oracles/run/opaque/adaptation.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/disk/keystream_reuse.h"
#include "harness/conformance/oracles/disk_follower.h"
#include "harness/conformance/oracles/run/opaque/blind_damage.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/requirement_traits.h"
#include "harness/stores/content_digest.h"
#include "reference/base/assign.h"
#include "reference/base/random.h"

namespace atrest::runner {
namespace {

constexpr char kFilesNotParsed[] =
    "The target has its own file format, so its files were searched for secrets but not parsed. "
    "What they say about ciphers, keys, nonces and records was not checked.";
constexpr char kDamageWasBlind[] =
    "The part of a record that the scenario names cannot be found in the target's own file format, "
    "so a byte was changed at random instead.";
constexpr char kNoncesNotRead[] =
    "Nonces cannot be read in the target's own file format. Their reuse was tested only with "
    "known plaintext, which shows it for stream ciphers such as GCM, CTR and ChaCha20 unless the "
    "store compresses.";
constexpr char kCipherWasReplaced[] =
    "The target does not offer a cipher that the scenario names, so its default was used.";

bool NeedsFormat(const std::string& id) { return verdict::TraitsOf(id).needs_format; }

template <typename Kind, typename Predicate>
bool HasStepWhere(const scenario::Scenario& scenario, Predicate holds) {
  return std::ranges::any_of(scenario.steps, [&](const scenario::Step& step) {
    const auto* action = scenario::As<Kind>(step.action);
    return action != nullptr && holds(*action);
  });
}

template <typename Kind>
bool HasStepOfKind(const scenario::Scenario& scenario) {
  return HasStepWhere<Kind>(scenario, [](const Kind&) { return true; });
}

template <typename Predicate>
bool HoldsForAllDamage(const scenario::Scenario& scenario, Predicate holds) {
  return !HasStepWhere<scenario::Tamper>(scenario, [&](const scenario::Tamper& tamper) {
    return !std::ranges::all_of(tamper.operations, holds);
  });
}

// Whether the scenario's only damage is a change to the ciphertext of a message.
bool DamagesCiphertext(const scenario::Scenario& scenario) {
  if (scenario.cluster || !HasStepOfKind<scenario::Tamper>(scenario)) return false;
  if (scenario.requirements.front() == "H-ciphertext") return true;
  return scenario.requirements.front() == "H-js-damage" &&
         HoldsForAllDamage(scenario, [](const scenario::TamperOperation& operation) {
           const auto* flip = std::get_if<scenario::FlipByte>(&operation);
           return flip != nullptr && flip->file.ends_with(".blk");
         });
}

bool NamesJetstreamFiles(const scenario::Scenario& scenario) {
  const auto is_of_whole_store = [](const scenario::TamperOperation& operation) {
    return std::visit([](const auto& one) { return one.file == "."; }, operation);
  };
  return !HoldsForAllDamage(scenario, is_of_whole_store) ||
         HasStepWhere<scenario::Interrupt>(scenario,
                                           [](const auto& step) { return !step.file.empty(); });
}

// A scenario that needs the format without any step on files counts the writes of NATS Streaming.
// The compatibility suite records what NATS Streaming does with its own files.
bool OnlyInspectsFiles(const scenario::Scenario& scenario) {
  return HasStepOfKind<scenario::Inspect>(scenario) && !HasStepOfKind<scenario::Tamper>(scenario) &&
         scenario.suite != verdict::Suite::kCompatibility;
}

bool HasObservableRequirement(const scenario::Scenario& scenario) {
  // A search finds what a conversion has left in plaintext, but not what has the old cipher.
  const bool begins_in_plaintext = HasStepWhere<scenario::Start>(scenario, [](const auto& start) {
    return !start.settings.key_option && !start.settings.key_variable;
  });
  return std::ranges::any_of(scenario.requirements, [&](const std::string& id) {
    return id == "H-js-converted" ? begins_in_plaintext : !NeedsFormat(id);
  });
}

// An expectation that checks nothing still tells the judge which steps the scenario must reach.
void ClearChecks(scenario::Expectation& expectation) {
  scenario::Expectation cleared;
  cleared.step = std::move(expectation.step);
  cleared.requirement = std::move(expectation.requirement);
  expectation = std::move(cleared);
}

std::vector<std::string*> PayloadsOf(scenario::Scenario& scenario) {
  std::vector<std::string*> payloads;
  for (scenario::Step& step : scenario.steps) {
    for (scenario::Publish& publish : scenario::PublishesOf(step.action)) {
      for (std::string& payload : publish.payloads) payloads.push_back(&payload);
    }
  }
  return payloads;
}

}  // namespace

Adaptation::Adaptation(scenario::Scenario original, bool is_judged)
    : scenario_(std::move(original)) {
  if (is_judged) Adapt();
}

void Adaptation::Adapt() {
  const bool is_jetstream = scenario::IsOfJetstream(scenario_);
  if (!is_jetstream && !std::ranges::contains(scenario_.needs, scenario::kNeedsStanFiles)) return;
  if (HasStepOfKind<scenario::UseGolden>(scenario_)) return;
  if (DamagesCiphertext(scenario_)) {
    UseBlindDamage();
  } else if (is_jetstream && NamesJetstreamFiles(scenario_)) {
    why_skipped_ = "the scenario names files of nats-server, and the target has its own format";
    return;
  } else if (!is_jetstream && !OnlyInspectsFiles(scenario_)) {
    return;
  } else if (!judge::KeystreamRequirementOf(scenario_).empty()) {
    UseKnownPlaintext();
  } else {
    RemoveFormatChecks();
  }
  std::erase(scenario_.needs, scenario::kNeedsStanFiles);
  needs_parser_ = needs_parser_ || !HasObservableRequirement(scenario_);
}

void Adaptation::UseBlindDamage() {
  is_blind_ = true;
  unchecked_.insert(kDamageWasBlind);
  Random random(1);
  Bytes filler(kDamagedPayloadBytes);
  for (std::string* payload : PayloadsOf(scenario_)) {
    random.Fill(filler);
    *payload += AsText(filler);
  }
  const scenario::Step& last = scenario_.steps.back();
  for (scenario::Expectation& expectation : scenario_.expectations) {
    ClearChecks(expectation);
    expectation.tampering_detected =
        expectation.step == last.label && scenario::Is<scenario::Read>(last.action);
  }
  needs_parser_ =
      std::ranges::none_of(scenario_.expectations, &scenario::Expectation::tampering_detected);
}

void Adaptation::UseKnownPlaintext() {
  unchecked_.insert(kNoncesNotRead);
  size_t number = 0;
  for (std::string* payload : PayloadsOf(scenario_))
    payload->insert(0, disktruth::KnownPlaintext(number++));
  std::ranges::for_each(scenario_.expectations, ClearChecks);
  needs_parser_ = number < 2;
}

void Adaptation::RemoveFormatChecks() {
  unchecked_.insert(kFilesNotParsed);
  bool has_removed = false;
  for (scenario::Expectation& expectation : scenario_.expectations) {
    const auto step = std::ranges::find(scenario_.steps, expectation.step, &scenario::Step::label);
    if (step == scenario_.steps.end() || !scenario::Is<scenario::Inspect>(step->action)) continue;
    has_removed = true;
    auto texts = std::move(expectation.texts);
    std::erase_if(texts, [](const auto& text) { return text.second; });
    ClearChecks(expectation);
    expectation.texts = std::move(texts);
  }
  // The other checks, such as that a start succeeds, only prepare the inspection.
  const auto judges_messages = [](const scenario::Expectation& expectation) {
    return expectation.receives || expectation.tampering_detected || !expectation.texts.empty();
  };
  needs_parser_ = has_removed && std::ranges::none_of(scenario_.expectations, judges_messages);
}

Result<std::optional<scenario::Step>> Adaptation::Resolve(const scenario::Step& step,
                                                          driver::Driver& driver) {
  std::optional<scenario::Step> resolved;
  if (!is_blind_ || !scenario::Is<scenario::Tamper>(step.action)) return resolved;
  ATREST_ASSIGN(scenario::Tamper damage,
                ChooseBlindDamage(driver.files(), driver.directory(),
                                  disktruth::ContentDigest(AsBytes(scenario_.id))));
  is_damaged_ = !damage.operations.empty();
  resolved = scenario::Step{step.label, std::move(damage), step.node};
  return resolved;
}

std::optional<scenario::Step> Adaptation::WithDefaultCipher(
    const scenario::Step& step, const std::vector<verdict::Observation>& seen) {
  const auto* start = scenario::As<scenario::Start>(step.action);
  const bool is_unimplemented = std::ranges::all_of(seen, [](const verdict::Observation& one) {
    return std::holds_alternative<verdict::Unimplemented>(one.outcome);
  });
  if (start == nullptr || !start->settings.cipher || !is_unimplemented ||
      scenario_.suite == verdict::Suite::kCompatibility ||
      verdict::TraitsOf(scenario_.requirements.front()).needs_cipher)
    return std::nullopt;
  unchecked_.insert(kCipherWasReplaced);
  scenario::Start changed = *start;
  changed.settings.cipher.reset();
  return scenario::Step{step.label, std::move(changed), step.node};
}

void Adaptation::Observe(const std::vector<verdict::Observation>& seen) {
  for (const verdict::Observation& one : seen) {
    if (const auto* published = std::get_if<verdict::Published>(&one.outcome))
      acknowledged_ += published->acked;
    if (const auto* disk = std::get_if<verdict::Disk>(&one.outcome))
      has_seen_no_files_ = has_seen_no_files_ || (acknowledged_ > 0 && disk->sizes.empty());
    const auto* started = std::get_if<verdict::Started>(&one.outcome);
    const auto* read = std::get_if<verdict::Read>(&one.outcome);
    const bool is_affected = (started != nullptr && !started->ok) ||
                             (read != nullptr && read->deliveries.size() < acknowledged_);
    has_damage_shown_ = has_damage_shown_ || (is_damaged_ && is_affected);
  }
}

std::string Adaptation::WhyNotChecked() const {
  if (needs_parser_) return "its question needs a known file format";
  if (has_seen_no_files_) return "the target has no files in the directory that it was given";
  if (is_blind_ && !has_damage_shown_) return "the blind damage did not reach a message";
  return "";
}

void Adaptation::Conclude(verdict::Verdict& verdict) const {
  if (verdict.kind == verdict::Kind::kSkipped || unchecked_.empty()) return;
  verdict.unchecked.insert(verdict.unchecked.end(), unchecked_.begin(), unchecked_.end());
  const std::string why = WhyNotChecked();
  const bool is_moot = needs_parser_ && verdict.kind == verdict::Kind::kUndecided;
  if (!verdict::IsPass(verdict) && !is_moot) return;
  if (why.empty()) {
    // Reports count a pass for each requirement that the verdict cites.
    if (!HasObservableRequirement(scenario_)) return;
    std::erase_if(verdict.requirements, NeedsFormat);
    return;
  }
  // A store that keeps its files elsewhere has to be set up properly before it can pass.
  const bool is_misplaced = has_seen_no_files_ && !needs_parser_;
  verdict.kind = is_misplaced ? verdict::Kind::kUndecided : verdict::Kind::kSkipped;
  if (is_misplaced) verdict.obstacle = verdict::Obstacle::kSetup;
  verdict.primary.message = "not checked: the scenario ran without a failure, but " + why;
}

}  // namespace atrest::runner
