// The MQTT state of one account as MQTT 3.1.1 promises it: retained messages, and persistent
// sessions with their subscriptions and queued messages. Delivery is at least once.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/conformance/oracles/model/jetstream/message.h"
#include "harness/scenario/jetstream/steps.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::oracle {

class MqttState {
 public:
  void Publish(const scenario::MqttPublish& step, const verdict::Published& seen,
               const StepClock& now);
  // SEEN has no error. Afterwards the state is taken to be as it was seen.
  Objection Receive(const scenario::MqttReceive& step, const verdict::Read& seen,
                    const StepClock& now);
  void EndRun(bool is_killed, const StepClock& now);

 private:
  // A server stores a retained message in the background, so a kill may leave an earlier one.
  struct Retained {
    std::string payload;            // Empty if there is none.
    bool is_certain = true;         // Otherwise it may be one of these:
    std::set<std::string> earlier;  // The payloads since the last stop.
  };
  struct Queued {
    std::string topic;
    std::string payload;
    bool is_owed = true;  // Otherwise it may be delivered, but need not be.
    std::optional<StepClock> acknowledged = {};
  };
  struct Session {
    std::map<std::string, uint64_t> subscriptions;  // The QoS of each filter.
    std::list<Queued> queue;
    size_t subscribed_step = SIZE_MAX;  // The first step that has added a subscription.
  };

  void Enqueue(const scenario::MqttPublish& step, const std::string& payload, bool is_acked);
  // Whether the delivery is a retained message of one of UNSEEN, from which its topic is removed.
  bool TakeRetained(const verdict::Delivery& delivery, std::set<std::string>& unseen);

  std::map<std::string, Retained> retained_;  // By topic.
  std::map<std::string, Session> sessions_;
  size_t written_step_ = SIZE_MAX;  // The first step that has published with a QoS above 0.
};

}  // namespace atrest::oracle
