// Actions of MQTT clients. Persistent sessions subscribe to the topics below "sensors", and
// retained messages lie below "status", so that the number of messages for each is known.
#include <algorithm>
#include <string>
#include <utility>

#include "harness/conformance/cases/random/jetstream/actions.h"

namespace atrest::generate::history {

void PublishOverMqtt(Draft& draft) {
  constexpr uint64_t kMessagesMax = 10;
  draft.Enter(draft.AnyIn(draft.accounts));
  MqttState& state = draft.mqtt[draft.account];
  scenario::MqttPublish publish;
  publish.retain = draft.Chance(35);
  publish.topic = draft.Own(publish.retain ? "status/device" : "sensors/device");
  // Two servers may deliver the retained messages of several topics in different orders.
  publish.topic += std::to_string(draft.Between(1, publish.retain && draft.is_shared() ? 1 : 3));
  const uint64_t count = std::min(draft.Burst(), kMessagesMax);
  publish.payloads = draft.Payloads("mqtt", count, draft.OneOf<uint64_t>({0, 500}));
  if (draft.IsAtLeast(10) && draft.Chance(35)) {
    publish.qos = 2;
    publish.release = publish.retain || draft.Chance(60);
  }
  if (publish.retain) {
    state.retained.insert(publish.topic);
  } else if (publish.release) {
    for (auto& [name, waiting] : state.sessions) waiting += count;
  }
  draft.Add(std::move(publish));
}

void ReceiveOverMqtt(Draft& draft) {
  draft.Enter(draft.AnyIn(draft.accounts));
  MqttState& state = draft.mqtt[draft.account];
  scenario::MqttReceive receive;
  if (!state.retained.empty() && draft.Chance(35)) {
    receive.filter = draft.Own("status/#");
    receive.qos = 0;
    receive.count = state.retained.size();
    return draft.Add(std::move(receive));
  }
  receive.session = draft.Own(draft.OneOf({"thermostat", "dashboard"}));
  if (!state.sessions.contains(receive.session)) receive.filter = draft.Own("sensors/#");
  receive.count = std::exchange(state.sessions[receive.session], 0);
  receive.ack = draft.is_shared() || !draft.Uses(Feature::kRedeliveries, 25);
  draft.Add(std::move(receive));
}

}  // namespace atrest::generate::history
