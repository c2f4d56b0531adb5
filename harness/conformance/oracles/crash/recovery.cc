#include "harness/conformance/oracles/crash/recovery.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/conformance/execute/perform.h"
#include "harness/conformance/oracles/model/jetstream/state_rules.h"
#include "reference/base/assign.h"

namespace atrest::crash {
namespace {

// A consumer that has gone back delivers the oldest messages first.
constexpr uint64_t kFetchedMax = 2;

std::string DescribeServed(const Served& served) {
  if (!served.error.empty()) return served.error;
  std::vector<uint64_t> sequences;
  sequences.reserve(served.messages.size());
  for (const auto& [sequence, message] : served.messages) sequences.push_back(sequence);
  return "messages " + SequenceRanges(sequences);
}

class Recoverer {
 public:
  Recoverer(const RecoveryPlan& plan, driver::Driver& driver) : plan_(plan), driver_(driver) {}

  Result<Recovery> Run() {
    Start();
    ReadAll(result_.first);
    for (const auto& [key, stream] : plan_.candidates) Publish(key, stream);
    Do(scenario::Stop{});
    Start();
    ReadAll(result_.second);
    // A fetch may remove messages, so it comes last.
    for (const auto& [key, stream] : plan_.candidates) FetchAll(key, stream);
    for (const auto& [key, stream] : plan_.candidates) CheckBackground(key, stream);
    Do(scenario::Kill{});
    ATREST_TRY(status_);
    return std::move(result_);
  }

 private:
  bool IsOver() const {
    return !status_.ok() || !result_.failure.empty() || !result_.inconclusive.empty();
  }

  // Does nothing once the server has failed.
  verdict::Outcome Do(const scenario::Action& action) {
    if (IsOver()) return verdict::Done{};
    auto done = driver::Do(driver_, action, plan_.keys);
    status_ = done.status();
    if (!done.ok()) return verdict::Done{};
    verdict::Observation& seen = done.value();
    runner::NameTheStore(driver_, seen);
    for (const verdict::LogLine& line : seen.log) {
      if (line.level == "WRN" || line.level == "ERR" || line.level == "FTL")
        result_.warnings.push_back("[" + line.level + "] " + line.text);
      has_missed_origin_ = has_missed_origin_ || oracle::IsAboutMissingOrigin(line.text);
    }
    result_.transcript.push_back(reproduction::ExchangeOf(action, {seen}));
    NoteFailure(seen.outcome);
    state_ = seen.state;
    return std::move(seen.outcome);
  }

  void NoteFailure(const verdict::Outcome& outcome) {
    if (const auto* started = std::get_if<verdict::Started>(&outcome)) {
      if (!started->ok) result_.failure = "the server refuses to start: " + started->refusal;
    } else if (const auto* crashed = std::get_if<verdict::Crashed>(&outcome)) {
      result_.failure = "the server crashes: " + crashed->how;
    } else if (const auto* late = std::get_if<verdict::TimedOut>(&outcome)) {
      result_.failure = "the server hangs: " + late->why;
      result_.is_late = true;
    } else if (const auto* inconclusive = std::get_if<verdict::Undecided>(&outcome)) {
      result_.inconclusive = inconclusive->why;
    } else if (const auto* violated = std::get_if<verdict::Violated>(&outcome)) {
      result_.inconclusive = violated->why;
    } else if (const auto* lacking = std::get_if<verdict::Unimplemented>(&outcome)) {
      result_.inconclusive = lacking->why;
    }
    if (!result_.failure.empty()) Note(result_.failure);
  }

  void Note(const std::string& line) {
    result_.trace.push_back("start " + std::to_string(result_.starts) + ": " + line);
  }

  void Start() {
    if (IsOver()) return;
    ++result_.starts;
    has_missed_origin_ = false;
    scenario::Start start{plan_.settings};
    const bool is_unimplemented = std::holds_alternative<verdict::Unimplemented>(Do(start));
    if (!is_unimplemented || !start.settings.cipher) return;
    // The workload ran with the target's default cipher too, since the target lacks this one.
    result_.inconclusive.clear();
    result_.transcript.pop_back();
    start.settings.cipher.reset();
    Do(start);
  }

  void UseAccountOf(const OwedStream& stream) {
    if (stream.account.empty() || stream.account == account_) return;
    account_ = stream.account;
    Do(scenario::JetstreamStep(scenario::UseAccount{account_}));
  }

  void ReadAll(std::map<std::string, Served>& all) {
    for (const auto& [key, stream] : plan_.candidates) {
      UseAccountOf(stream);
      const verdict::Outcome outcome = Do(scenario::Read{stream.name});
      if (IsOver()) return;
      Note("read " + key + ": " + DescribeServed(all[key] = runner::ServedOf(outcome)));
      if (!state_) continue;
      if (const std::string& error = state_->streams.front().error; !error.empty()) {
        result_.unread = key + " does not report its state: " + error;
        continue;
      }
      const auto& reading = result_.readings[key].emplace_back(state_->streams.front());
      for (const oracle::Objection& wrong : oracle::ContradictionsIn(reading, key))
        Note(wrong.text);
    }
  }

  void Publish(const std::string& key, const OwedStream& stream) {
    if (IsOver() || stream.open_subject.empty() || !result_.first.at(key).error.empty()) return;
    UseAccountOf(stream);
    const verdict::Outcome outcome = Do(scenario::Publish{stream.open_subject, {kNewPayload}});
    const auto* published = std::get_if<verdict::Published>(&outcome);
    if (published == nullptr) return;
    const uint64_t sequence = published->sequences.empty() ? 0 : published->sequences.front();
    result_.added[key] = {stream.open_subject, published->error, sequence};
    const std::string as = sequence == 0 ? "" : " as message " + std::to_string(sequence);
    Note("publish to " + key + ": " +
         (published->acked > 0 ? "acknowledged" + as : published->error));
  }

  // If the server has forgotten the durable subscription, a new one begins at the first message.
  verdict::Outcome Resume(const std::string& channel, const std::string& name) {
    scenario::Subscribe subscribe;
    subscribe.client = name.substr(0, name.find('/'));
    subscribe.durable = name.substr(name.find('/') + 1);
    subscribe.name = channel + "/" + name;
    subscribe.channel = channel;
    subscribe.from = scenario::From::kFirst;
    subscribe.max_in_flight = kFetchedMax;
    subscribe.manual_acks = true;
    if (clients_.insert(subscribe.client).second)
      Do(scenario::ClientStep(scenario::Connect{subscribe.client}));
    Do(scenario::ClientStep(subscribe));
    return Do(scenario::ClientStep(scenario::Receive{subscribe.name}));
  }

  void FetchAll(const std::string& key, const OwedStream& stream) {
    if (IsOver() || !result_.second.at(key).error.empty()) return;
    UseAccountOf(stream);
    const uint64_t max = result_.readings.contains(key) ? kBacklogMax : kFetchedMax;
    for (const auto& [name, acknowledged] : stream.consumers) {
      const verdict::Outcome outcome =
          stream.account.empty()
              ? Resume(stream.name, name)
              : Do(scenario::JetstreamStep(scenario::Fetch{stream.name, name, max}));
      if (IsOver()) return;
      Note("fetch from " + key + "/" + name + ": " +
           DescribeServed(result_.fetched[key][name] = runner::ServedOf(outcome)));
    }
  }

  void CheckBackground(const std::string& key, const OwedStream& stream) {
    const auto readings = result_.readings.find(key);
    if (readings == result_.readings.end() || !readings->second.back().works_alone) return;
    if (IsOver() || !result_.second.at(key).error.empty()) return;
    UseAccountOf(stream);
    Do(scenario::JetstreamStep(scenario::CheckState{stream.name, /*write=*/true}));
    if (IsOver()) return;
    if (!state_ || !state_->streams.front().error.empty()) {
      result_.inconclusive = "the copies and timers of " + key + " could not be checked: " +
                             (state_ ? state_->streams.front().error : "no state was reported");
      return;
    }
    verdict::StreamReading& reading = result_.background[key] = state_->streams.front();
    // The stream and its consumers have already had a new message.
    std::erase_if(reading.probes, [](const auto& probe) { return probe.origin.empty(); });
    if (has_missed_origin_ &&
        !std::ranges::all_of(reading.probes, &verdict::WriteProbe::has_arrived)) {
      result_.inconclusive =
          key + " may still be waiting for an origin that the server did not find";
      return;
    }
    for (const oracle::Objection& failure : oracle::FailedProbesIn(reading, key))
      Note(failure.text);
  }

  const RecoveryPlan& plan_;
  driver::Driver& driver_;
  std::set<std::string> clients_;  // Those that are connected.
  std::string account_ = scenario::kGlobalAccount;
  bool has_missed_origin_ = false;  // Since the last start.
  Recovery result_;
  Status status_;
  std::shared_ptr<const verdict::ServerState> state_;  // Of the last step.
};

}  // namespace

Result<Recovery> Recover(const Image& state, const RecoveryPlan& plan, driver::Driver& driver) {
  ATREST_TRY(WriteImage(state, driver.files(), driver.directory()));
  return Recoverer(plan, driver).Run();
}

}  // namespace atrest::crash
