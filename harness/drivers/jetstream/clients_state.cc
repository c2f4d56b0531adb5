// The step check_state, and the readings that accompany other steps.
#include <algorithm>
#include <chrono>
#include <utility>

#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/jetstream/state_reader.h"
#include "harness/drivers/jetstream/write_prober.h"
#include "reference/base/assign.h"

namespace atrest::driver {

Result<bool> JetstreamClients::Await(client::Duration limit,
                                     const std::function<Result<bool>()>& is_done) {
  constexpr client::Duration kPauseMax(100);
  const auto until = std::chrono::steady_clock::now() + limit;
  for (client::Duration pause(2);; pause = std::min(2 * pause, kPauseMax)) {
    // The last attempt begins after the time is over, so that a slow answer decides nothing.
    const bool is_last = std::chrono::steady_clock::now() >= until;
    ATREST_ASSIGN(const bool is_reached, is_done());
    if (is_reached || is_last) return is_reached;
    client::Pause(pause);
  }
}

std::shared_ptr<verdict::ServerState> JetstreamClients::EmptyReadings(const std::string& stream) {
  auto state = std::make_shared<verdict::ServerState>();
  for (const std::string& name : stream.empty() ? streams_[account_] : std::set{stream})
    state->streams.push_back({name});
  return state;
}

std::shared_ptr<const verdict::ServerState> JetstreamClients::WatchedCounters() {
  if (!is_watching_) return nullptr;
  auto state = EmptyReadings("");
  Status status;
  for (verdict::StreamReading& reading : state->streams) {
    if (status.ok() || IsAnswer(status)) status = StateReader(*this, reading).ReadCounters();
    reading.error = status.message();
  }
  return state;
}

JetstreamClients::Answer JetstreamClients::ReadWithState(const std::string& stream) {
  auto state = EmptyReadings(stream);
  verdict::Read read;
  const Status status =
      StateReader(*this, state->streams.front()).ReadAll(/*counts=*/false, read.deliveries);
  Answer answer = AnswerOf(std::move(read), status);
  if (status.ok()) answer.state = std::move(state);
  return answer;
}

// The step would cover up what a recovery has lost or changed. Only the current account of a single
// server was read at the start, so the others are read now.
JetstreamClients::Answer JetstreamClients::Define(const std::string& stream,
                                                  const std::function<Status()>& perform) {
  auto state = std::make_shared<verdict::ServerState>();
  if (is_watching_ && streams_[account_].contains(stream) &&
      (traits_.is_cluster || streams_.size() > 1)) {
    verdict::StreamReading reading{stream};
    reading.error = StateReader(*this, reading).ReadCounters().message();
    state->outlines.push_back(std::move(reading));
  }
  Answer answer = AnswerOf(verdict::Answered(), perform());
  state->confirmed = std::exchange(confirmed_, {});
  answer.state = std::move(state);
  return answer;
}

JetstreamClients::Answer JetstreamClients::Check(const scenario::CheckState& step) {
  constexpr int kReadingsMax = 3;
  auto state = EmptyReadings(step.stream);
  Status status;
  const auto note = [&](const Status& result, verdict::StreamReading& reading) {
    reading.error = result.message();
    if (!IsAnswer(result) || !step.stream.empty()) status = result;
  };
  for (verdict::StreamReading& reading : state->streams) {
    if (step.write && status.ok()) note(StateReader(*this, reading).AllowDirect(), reading);
    for (int i = 0; i < kReadingsMax && status.ok() && reading.error.empty() && !reading.is_whole;
         ++i) {
      Deliveries deliveries;
      reading = {.stream = reading.stream, .settings = reading.settings};
      note(StateReader(*this, reading).ReadAll(/*counts=*/true, deliveries), reading);
    }
    if (step.write && status.ok() && reading.error.empty())
      note(StateReader(*this, reading).AwaitTimers(), reading);
  }
  // A new message may reach other streams too, so all of them are read first.
  for (verdict::StreamReading& reading : state->streams) {
    if (step.write && status.ok() && reading.error.empty())
      note(WriteProber(*this, reading).Run(), reading);
  }
  Answer answer = AnswerOf(verdict::Answered(), status);
  if (answer.trouble.ok()) answer.state = std::move(state);
  return answer;
}

}  // namespace atrest::driver
