#include "harness/conformance/judge/jetstream/follower.h"

#include <algorithm>
#include <cctype>

#include "harness/scenario/kinds.h"

namespace atrest::judge {
namespace {

// As servers read it.
std::optional<stores::Cipher> CipherOf(std::string name) {
  std::ranges::transform(name, name.begin(), [](unsigned char letter) {
    return static_cast<char>(std::tolower(letter));
  });
  if (name == "aes") return stores::Cipher::kAes;
  const bool is_chacha = name == "chacha" || name == "chachapoly";
  return is_chacha ? std::optional(stores::Cipher::kChaCha) : std::nullopt;
}

bool IsOfAllNodes(const scenario::Step& step) { return step.node.empty() || step.node == "all"; }

}  // namespace

JetstreamFollower::JetstreamFollower(const scenario::Scenario& scenario, driver::Driver& driver)
    : scenario_(scenario), tree_(driver), history_follower_(scenario) {
  truth_.emplace(scenario.keys);
}

disktruth::JetstreamMode JetstreamFollower::ModeOf(const scenario::Settings& settings) const {
  disktruth::JetstreamMode mode;
  const auto& name = settings.key_option ? settings.key_option : settings.key_variable;
  if (name) mode.key = scenario_.keys.at(*name);
  mode.had_another = settings.previous_key.has_value();
  if (settings.cipher) mode.cipher = CipherOf(*settings.cipher);
  mode.is_judged = !settings.config && settings.arguments.empty();
  return mode;
}

Result<disktruth::Findings> JetstreamFollower::Observe(const scenario::Step& step,
                                                       const verdict::Observation& seen) {
  if (!truth_) return disktruth::Findings();
  tree_.AddOutput(seen);
  history_follower_.Follow(step, seen, truth_->history());
  if (scenario::Is<scenario::UseGolden, scenario::Tamper>(step.action)) {
    ATREST_TRY(truth_->Adopt(tree_));
    return disktruth::Findings();
  }
  Follow(step, seen);
  if (!truth_) return disktruth::Findings();
  return truth_->Look(tree_, step.label,
                      is_running_ ? disktruth::Target::kRunning : disktruth::Target::kStopped);
}

void JetstreamFollower::FollowStart(const scenario::Step& step, const scenario::Settings& settings,
                                    const verdict::Observation& seen) {
  const disktruth::JetstreamMode mode = ModeOf(settings);
  if (!IsOfAllNodes(step) && mode.key.empty()) return truth_.reset();
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  const bool succeeded = started != nullptr && started->ok;
  is_running_ = succeeded || (is_running_ && !IsOfAllNodes(step));
  truth_->Start(mode, succeeded);
}

void JetstreamFollower::Follow(const scenario::Step& step, const verdict::Observation& seen) {
  if (std::holds_alternative<verdict::Crashed>(seen.outcome)) {
    is_running_ = is_running_ && scenario_.cluster;  // its other nodes do
  } else if (const auto* start = scenario::As<scenario::Start>(step.action)) {
    FollowStart(step, start->settings, seen);
  } else if (const auto* publish = scenario::As<scenario::Publish>(step.action)) {
    const auto* published = std::get_if<verdict::Published>(&seen.outcome);
    const uint64_t acked = published == nullptr ? 0 : published->acked;
    // The first that was not acked may be stored.
    const size_t sent = std::min<size_t>(publish->payloads.size(), acked + 1);
    for (size_t i = 0; i < sent; ++i)
      truth_->Publish(publish->channel, publish->payloads[i]);
  } else if (scenario::Is<scenario::Stop, scenario::Kill>(step.action) && IsOfAllNodes(step)) {
    is_running_ = false;
  }
}

}  // namespace atrest::judge
