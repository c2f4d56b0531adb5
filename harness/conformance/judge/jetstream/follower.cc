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

disktruth::JetstreamStream StreamOf(const scenario::MakeStream& step) {
  using Retention = scenario::MakeStream::Retention;
  constexpr size_t kBucketPrefix = 3;  // "KV_"
  disktruth::JetstreamStream stream;
  stream.name = step.stream;
  stream.subjects = step.subjects;
  if (step.bucket) {
    stream.subjects = {"$KV." + step.stream.substr(kBucketPrefix) + ".>"};
  } else if (stream.subjects.empty()) {
    stream.subjects = {step.stream};
  }
  stream.in_memory = step.memory;
  stream.one_each = step.bucket;
  stream.may_lose = step.retention == Retention::kInterest;
  stream.max_messages = step.max_messages;
  stream.max_bytes = step.max_bytes;
  return stream;
}

bool IsOfAllNodes(const scenario::Step& step) { return step.node.empty() || step.node == "all"; }

}  // namespace

JetstreamFollower::JetstreamFollower(const scenario::Scenario& scenario, driver::Driver& driver)
    : scenario_(scenario), tree_(driver) {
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
  const auto* answered = std::get_if<verdict::Answered>(&seen.outcome);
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
      truth_->Publish(publish->channel, publish->payloads[i], i < acked);
  } else if (const auto* of_stream = std::get_if<scenario::JetstreamStep>(&step.action)) {
    Follow(*of_stream, answered != nullptr && answered->error.empty());
  } else if (scenario::Is<scenario::Stop, scenario::Kill>(step.action) && IsOfAllNodes(step)) {
    is_running_ = false;
  }
}

void JetstreamFollower::Follow(const scenario::JetstreamStep& step, bool is_done) {
  disktruth::JetstreamHistory& history = truth_->history();
  if (const auto* make = std::get_if<scenario::MakeStream>(&step)) {
    if (!is_done) return;
    if (make->retention == scenario::MakeStream::Retention::kWorkQueue) {
      queues_.insert(make->stream);
    }
    history.Make(StreamOf(*make));
  } else if (const auto* remove = std::get_if<scenario::RemoveStream>(&step)) {
    if (is_done) history.Remove(remove->stream);
  } else if (const auto* messages = std::get_if<scenario::RemoveMessages>(&step)) {
    for (const uint64_t sequence : messages->sequences) {
      if (is_done) history.Delete(messages->stream, sequence, messages->erase);
      if (!is_done) history.Release(messages->stream, sequence);  // some may have been removed
    }
  } else if (const auto* purge = std::get_if<scenario::Purge>(&step)) {
    if (is_done) history.Purge(purge->stream, purge->subject, purge->keep);
  } else if (const auto* ack = std::get_if<scenario::AckFetched>(&step)) {
    if (!queues_.contains(ack->stream)) return;
    for (const uint64_t sequence : ack->sequences) history.Release(ack->stream, sequence);
  }
}

}  // namespace atrest::judge
