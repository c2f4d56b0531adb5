// For tests: a JetstreamModel with a running server, and one function for each kind of step. Each
// takes the step and what was seen of it, and returns the message of the first finding, or "".
// A function without a result adds that message to `unexpected_`, which must stay empty.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/model/jetstream/model.h"

namespace atrest::oracle {

class JetstreamModelFixture {
 protected:
  using Deliveries = std::vector<verdict::Delivery>;
  using Sequences = std::vector<uint64_t>;
  static constexpr char kRefused[] = "refused (10077)";
  static constexpr int64_t kDayMs = 86'400'000;

  explicit JetstreamModelFixture(uint64_t nodes = 1)
      : model_({{"K", "the key"}, {"L", "another key"}}, nodes) {
    settings_.key_option = "K";
    Require(Start());
  }

  void Require(const std::string& message) { unexpected_ += message; }

  std::string See(const scenario::Action& action, const verdict::Outcome& outcome,
                  const std::string& node = "") {
    findings_ = model_.Observe(action, {outcome, {}, node}, node);
    return findings_.empty() ? "" : findings_.front().message;
  }
  std::string Start(const std::string& node = "") {
    return See(scenario::Start{settings_}, verdict::Started{true, ""}, node);
  }
  std::string Stop(const std::string& node = "") {
    return See(scenario::Stop{}, verdict::Done{}, node);
  }
  void Wait(int64_t ms) { Require(See(scenario::Wait{ms}, verdict::Done{})); }
  void Restart() {
    Wait(StepClock::kFlushMs);
    Require(Stop());
    Require(Start());
  }
  void KillAndStart() {
    Require(See(scenario::Kill{}, verdict::Done{}));
    Require(Start());
  }
  std::string Answer(const scenario::JetstreamStep& step, const std::string& error = "") {
    return See(step, verdict::Answered{error});
  }
  // The step succeeds, and the model has no objection.
  void Do(const scenario::JetstreamStep& step) { Require(Answer(step)); }
  void Update() { Do(scenario::UpdateStream{stream_}); }

  // The message with this number, whose payload is "mNUMBER", under this sequence.
  static verdict::Delivery Numbered(uint64_t sequence, const std::string& subject = "s.a",
                                    uint64_t number = 0) {
    return {sequence, "m" + std::to_string(number == 0 ? sequence : number), subject};
  }
  // Publishes numbered messages, which are acknowledged with their numbers as sequences.
  std::string Publish(const Sequences& sequences, const std::string& subject = "s.a",
                      const MessageHeaders& headers = {}) {
    scenario::Publish publish{subject, {}};
    publish.headers = headers;
    for (const uint64_t sequence : sequences) {
      publish.payloads.push_back(Numbered(sequence).payload);
      published_[sequence] = {sequence, publish.payloads.back(), subject, false, headers};
    }
    return See(publish, verdict::Published{sequences.size(), "", sequences});
  }
  void Store(const Sequences& sequences, const std::string& subject = "s.a",
             const MessageHeaders& headers = {}) {
    Require(Publish(sequences, subject, headers));
  }
  std::string Refuse(const std::string& subject = "s.a", const MessageHeaders& headers = {}) {
    scenario::Publish publish{subject, {"refused"}};
    publish.headers = headers;
    return See(publish, verdict::Published{0, kRefused});
  }

  Deliveries Published(const Sequences& sequences) const {
    Deliveries deliveries;
    for (const uint64_t sequence : sequences) deliveries.push_back(published_.at(sequence));
    return deliveries;
  }
  std::string ReadOf(const std::string& stream, Deliveries deliveries) {
    return See(scenario::Read{stream}, verdict::Read{std::move(deliveries), ""});
  }
  std::string Read(const Sequences& sequences) { return ReadOf("S", Published(sequences)); }
  // What the model would say of a step, without following it.
  template <typename Step>
  std::string Try(const Step& step) {
    const JetstreamModel before = model_;
    std::string message = step();
    model_ = before;
    return message;
  }
  std::string TryRead(const Sequences& sequences) {
    return Try([&] { return Read(sequences); });
  }

  JetstreamModel model_;
  scenario::Settings settings_;
  scenario::MakeStream stream_{"S", {"s.*"}};
  std::map<uint64_t, verdict::Delivery> published_;
  std::string unexpected_;
  std::vector<Finding> findings_;  // Of the last step.
};

}  // namespace atrest::oracle
