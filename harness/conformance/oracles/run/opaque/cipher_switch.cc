#include "harness/conformance/oracles/run/opaque/cipher_switch.h"

#include <algorithm>
#include <utility>

#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/own_cipher.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/skip_reasons.h"
#include "reference/base/utf8.h"

namespace atrest::runner {
namespace {

constexpr char kUsesChosenCipher[] = "D-08";
constexpr char kReadsAfterSwitch[] = "D-13";
constexpr char kSwitchWasRefused[] =
    "The store refused to start with another cipher, so it was started with its previous one.";

// A program may name its cipher more exactly than its option does, as AES-GCM for AES.
bool NamesCipher(const std::string& report, const std::string& chosen, bool is_exact) {
  return is_exact ? ToLower(report) == ToLower(chosen)
                  : ToLower(report).starts_with(ToLower(chosen).substr(0, sizeof "chacha" - 1));
}

}  // namespace

CipherSwitch::CipherSwitch(const scenario::Scenario& scenario, const driver::TargetInfo& target)
    : ciphers_(target.ciphers),
      cipher_line_(target.cipher_line),
      follows_reports_(!target.observables().knows_layout && !scenario.cluster) {}

void CipherSwitch::FollowReports(size_t index, const scenario::Action& action,
                                 const verdict::Observation& seen) {
  if (const auto* start = scenario::As<scenario::Start>(action)) {
    const scenario::Settings& settings = start->settings;
    const auto* started = std::get_if<verdict::Started>(&seen.outcome);
    reported_.clear();
    chosen_ = settings.cipher.value_or("");
    if (!ciphers_.empty()) chosen_ = scenario::SelectedCipher(ciphers_, chosen_).value_or("");
    if (!settings.encrypt.value_or(settings.key_option.has_value()) || started == nullptr ||
        started->refused_switch)
      chosen_.clear();
  }
  if (!seen.cipher.empty()) reported_ = seen.cipher;
  for (const verdict::LogLine& line : seen.log) {
    const size_t at = cipher_line_.empty() ? std::string::npos : line.text.find(cipher_line_);
    if (at == std::string::npos) continue;
    const size_t name = line.text.find_first_not_of(" \t\"'", at + cipher_line_.size());
    if (name != std::string::npos) reported_ = line.text.substr(name);
  }
  const auto* published = std::get_if<verdict::Published>(&seen.outcome);
  if (published == nullptr || published->acked == 0 || chosen_.empty() || reported_.empty()) return;
  if (NamesCipher(reported_, chosen_, /*is_exact=*/!ciphers_.empty())) {
    used_.insert(ToLower(chosen_));
  } else if (!ignored_) {
    ignored_ = verdict::Contrast(verdict::Oracle::kModel, kUsesChosenCipher, "",
                                 "new messages under the cipher " + chosen_,
                                 "the cipher " + reported_ + ", as the target itself reports");
    ignored_->check = verdict::Check::kChannels;
    ignored_->symptom = ignored_->cause = "the chosen cipher is not used";
    ignored_->step = index;
    ignored_->suite = verdict::Suite::kConformance;
  }
}

void CipherSwitch::Observe(size_t index, const scenario::Step& step,
                           const std::vector<verdict::Observation>& seen) {
  if (follows_reports_) FollowReports(index, step.action, seen.front());
  const auto* start = scenario::As<scenario::Start>(step.action);
  if (start == nullptr || ciphers_.empty()) return;
  const scenario::Settings& settings = start->settings;
  const auto cipher = scenario::SelectedCipher(ciphers_, settings.cipher.value_or(""));
  if (cipher && (settings.encrypt.value_or(false) || settings.key_option))
    selected_.insert(*cipher);
  for (const verdict::Observation& one : seen) {
    const auto* started = std::get_if<verdict::Started>(&one.outcome);
    if (started != nullptr && !refusal_) refusal_ = started->refused_switch;
  }
}

void CipherSwitch::Conclude(judge::Judged& judged) const {
  verdict::Verdict& verdict = judged.verdict;
  if (used_.size() > 1) verdict.sightings.insert(verdict::kCipherSighting);
  if (ignored_)
    judged.findings.push_back({ignored_->step, verdict::Suite::kConformance, *ignored_});
  if (ignored_ && verdict::IsPass(verdict) && verdict.suite == verdict::Suite::kConformance) {
    verdict.kind = verdict::Kind::kFail;
    verdict.primary = *ignored_;
  } else if (ignored_) {
    verdict.findings.push_back(*ignored_);
  }
  ConcludeNamedCiphers(verdict);
}

void CipherSwitch::ConcludeNamedCiphers(verdict::Verdict& verdict) const {
  if (ciphers_.empty() || verdict.kind == verdict::Kind::kSkipped) return;
  for (std::string& line : verdict.trace)
    line = scenario::WithOwnCipherNames(std::move(line), ciphers_);
  for (const std::string name : {"AES", "CHACHA"}) {
    const size_t at = (verdict.title + ' ').find(name + ' ');
    if (at != std::string::npos && scenario::IsForeignCipher(ciphers_, name))
      verdict.title.replace(at, name.size(), ciphers_.front());
  }
  if (refusal_) verdict.unchecked.emplace_back(kSwitchWasRefused);
  if (!std::ranges::contains(verdict.requirements, kReadsAfterSwitch)) return;
  if (ciphers_.size() > scenario::kOwnCiphersMax) {
    verdict.unchecked.push_back(
        "Beyond its first " + std::to_string(scenario::kOwnCiphersMax) +
        " ciphers, the store was switched only between neighbours in its list.");
  }
  if (!verdict::IsPass(verdict) || (!refusal_ && selected_.size() > 1)) return;
  verdict.kind = verdict::Kind::kSkipped;
  if (refusal_) {
    verdict.obstacle = verdict::Obstacle::kMissingFeature;
    verdict.feature = scenario::kNeedsCipherSwitch;
  }
  verdict.primary.message =
      refusal_ ? std::string(verdict::kUnimplemented) + verdict::kWhyNoCipherSwitch + *refusal_
               : "not checked: all starts of the scenario select the same cipher of the store";
}

}  // namespace atrest::runner
