#include "harness/conformance/runner/own_format/cipher_switch.h"

#include <algorithm>
#include <utility>

#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/own_cipher.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/skip_reasons.h"

namespace atrest::runner {
namespace {

constexpr char kReadsAfterSwitch[] = "D-13";
constexpr char kSwitchWasRefused[] =
    "The store refused to start with another cipher, so it was started with its previous one.";

}  // namespace

CipherSwitch::CipherSwitch(std::vector<std::string> ciphers) : ciphers_(std::move(ciphers)) {}

void CipherSwitch::Observe(const scenario::Step& step,
                           const std::vector<verdict::Observation>& seen) {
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

void CipherSwitch::Conclude(verdict::Verdict& verdict) const {
  if (ciphers_.empty() || verdict.kind == verdict::Kind::kSkipped) return;
  for (std::string& line : verdict.trace)
    line = scenario::WithOwnCipherNames(std::move(line), ciphers_);
  for (const std::string name : {"AES", "CHACHA"}) {
    const size_t at = (verdict.title + ' ').find(name + ' ');
    if (at != std::string::npos && scenario::IsForeignCipher(ciphers_, name))
      verdict.title.replace(at, name.size(), ciphers_.front());
  }
  if (refusal_) verdict.unchecked.emplace_back(kSwitchWasRefused);
  if (std::ranges::count(verdict.requirements, kReadsAfterSwitch) == 0) return;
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
