#include "harness/conformance/oracles/peer/allowed_differences.h"

#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "reference/base/utf8.h"

namespace atrest::compare {
namespace {

constexpr size_t kChannelNameMax = 255;

bool HasKeyOtherThan(const std::set<std::string>& keys, const std::string& key) {
  return keys.size() > keys.count(key);
}

std::string ChannelNamedBy(const scenario::Action& action) {
  if (const auto* publish = scenario::As<scenario::Publish>(action)) return publish->channel;
  if (const auto* read = scenario::As<scenario::Read>(action)) return read->channel;
  const auto* subscribe = scenario::As<scenario::Subscribe>(action);
  return subscribe == nullptr ? "" : subscribe->channel;
}

}  // namespace

std::vector<scenario::Settings> FallbacksOf(const scenario::Settings& settings, bool is_jetstream) {
  std::vector<scenario::Settings> fallbacks;
  const auto add_without_cipher = [&](scenario::Settings other) {
    other.cipher.reset();
    if (settings.cipher) fallbacks.push_back(std::move(other));
  };
  add_without_cipher(settings);
  // The later steps of a JetStream history depend on settings such as its accounts.
  if (is_jetstream) return fallbacks;
  scenario::Settings basic;
  basic.store = settings.store;
  basic.encrypt = settings.encrypt;
  basic.cipher = settings.cipher;
  basic.key_variable = settings.key_variable;
  basic.key_option = settings.key_option;
  basic.previous_key = settings.previous_key;
  fallbacks.push_back(basic);
  add_without_cipher(basic);
  return fallbacks;
}

std::string AllowedDifferences::KeyOf(const scenario::Settings& settings) const {
  const auto value_of = [&](const std::optional<std::string>& name) {
    return name ? scenario_.keys.at(*name) : std::string();
  };
  const std::string option = value_of(settings.key_option);
  const std::string variable = value_of(settings.key_variable);
  if (scenario::IsOfJetstream(scenario_)) return option.empty() ? variable : option;
  if (option.empty() && !settings.encrypt.value_or(false)) return "";
  return variable.empty() ? option : variable;
}

void AllowedDifferences::NoteStarted(const scenario::Settings& settings) {
  key_ = KeyOf(settings);
  if (key_.empty()) return;
  if (settings.previous_key) {
    accepted_keys_.clear();
    if (!message_keys_.empty()) message_keys_ = {key_};
  }
  accepted_keys_.insert(key_);
  if (message_keys_.empty() && !with_plaintext_.empty()) message_keys_.insert(key_);
}

void AllowedDifferences::NoteStored(const std::string& channel, const std::string& payload) {
  if (!key_.empty()) {
    message_keys_.insert(key_);
    return;
  }
  with_plaintext_.insert(channel);
  if (payload.starts_with('\x01') || payload.starts_with('\x02')) with_lookalike_.insert(channel);
}

bool AllowedDifferences::MayRefuse(const scenario::Settings& settings) const {
  const std::string key = KeyOf(settings);
  std::set<std::string> needed = message_keys_.empty() ? accepted_keys_ : message_keys_;
  if (settings.previous_key) needed.erase(scenario_.keys.at(*settings.previous_key));
  // An empty store must at least accept the key that it has accepted last.
  return HasKeyOtherThan(needed, key) && (!message_keys_.empty() || key != key_);
}

// NATS Streaming converts nothing. It serves plaintext under any key, except that it takes a
// payload that begins with the code of a cipher for a ciphertext.
bool AllowedDifferences::DependsOnConversion(const std::string& channel) const {
  if (scenario::IsOfJetstream(scenario_)) return false;
  return (!key_.empty() && with_lookalike_.contains(channel)) ||
         (with_plaintext_.contains(channel) && HasKeyOtherThan(message_keys_, key_));
}

bool AllowedDifferences::NamesUnportableChannel(const scenario::Action& action) const {
  const std::string channel = ChannelNamedBy(action);
  if (channel.empty() || scenario::IsOfJetstream(scenario_)) return false;
  if (channel.size() > kChannelNameMax) return true;
  for (const scenario::Step& step : scenario_.steps) {
    const std::string earlier = ChannelNamedBy(step.action);
    if (ToLower(earlier) == ToLower(channel)) return earlier != channel;
  }
  return false;
}

}  // namespace atrest::compare
