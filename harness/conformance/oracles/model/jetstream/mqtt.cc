#include "harness/conformance/oracles/model/jetstream/mqtt.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/model/finding.h"
#include "harness/conformance/oracles/model/jetstream/subjects.h"

namespace atrest::oracle {

void MqttState::Publish(const scenario::MqttPublish& step, const verdict::Published& seen,
                        const StepClock& now) {
  if (step.qos == 2 && !step.release) return;
  if (step.qos > 0) written_step_ = std::min(written_step_, now.step);
  // The first message that was not acknowledged may have been taken.
  const size_t sent = std::min<size_t>(step.payloads.size(), seen.acked + 1);
  for (size_t i = 0; i < sent; ++i) {
    const bool is_acked = i < seen.acked && step.qos > 0;
    if (step.qos > 0) Enqueue(step, step.payloads[i], is_acked);
    if (!step.retain) continue;
    Retained& retained = retained_[step.topic];
    retained.earlier.insert(retained.payload);
    retained.payload = step.payloads[i];
    retained.is_certain = is_acked;
  }
}

void MqttState::Enqueue(const scenario::MqttPublish& step, const std::string& payload,
                        bool is_acked) {
  for (auto& [name, session] : sessions_) {
    // A message that matches several subscriptions is delivered once, or once for each.
    bool is_owed = is_acked;
    for (const auto& [filter, qos] : session.subscriptions) {
      if (qos > 0 && IsTopicOf(filter, step.topic))
        session.queue.push_back({step.topic, payload, std::exchange(is_owed, false)});
    }
  }
}

bool MqttState::TakeRetained(const verdict::Delivery& delivery, std::set<std::string>& unseen) {
  if (!unseen.contains(delivery.subject) || delivery.payload.empty()) return false;
  const Retained& retained = retained_.at(delivery.subject);
  const bool is_lawful = delivery.payload == retained.payload ||
                         (!retained.is_certain && retained.earlier.contains(delivery.payload));
  if (is_lawful) unseen.erase(delivery.subject);
  return is_lawful;
}

Objection MqttState::Receive(const scenario::MqttReceive& step, const verdict::Read& seen,
                             const StepClock& now) {
  Session clean;
  Session& session = step.session.empty() ? clean : sessions_[step.session];
  std::set<std::string> unseen;
  if (!step.filter.empty()) {
    session.subscribed_step = std::min(session.subscribed_step, now.step);
    // A subscription with another QoS replaces the old one, and perhaps its queue.
    const auto [subscription, is_new] = session.subscriptions.try_emplace(step.filter, step.qos);
    if (std::exchange(subscription->second, step.qos) != step.qos) {
      for (Queued& queued : session.queue) queued.is_owed = false;
    }
    for (const auto& [topic, retained] : retained_) {
      if (IsTopicOf(step.filter, topic)) unseen.insert(topic);
    }
  }
  Objection objection;
  for (const verdict::Delivery& delivery : seen.deliveries) {
    const auto find = [&](bool is_owed) {
      return std::ranges::find_if(session.queue, [&](const Queued& queued) {
        return queued.is_owed == is_owed && queued.topic == delivery.subject &&
               queued.payload == delivery.payload;
      });
    };
    auto queued = find(true);
    if (queued == session.queue.end()) {
      if (TakeRetained(delivery, unseen)) continue;
      queued = find(false);
    }
    if (queued != session.queue.end()) {
      queued->is_owed = false;
      if (step.ack) queued->acknowledged = now;
    } else if (!objection) {
      objection.symptom = "neither retained nor queued";
      objection.text = "an MQTT message is delivered that is neither retained nor queued: " +
                       Show(delivery.payload) + " on " + delivery.subject;
    }
  }
  // A step that got as many messages as it waited for may have left before the others came.
  const bool has_waited = seen.deliveries.size() < step.count;
  for (Queued& queued : session.queue) {
    if (std::exchange(queued.is_owed, false) && has_waited && !objection) {
      objection.symptom = "queued and lost";
      objection.text = "the MQTT session " + step.session +
                       " has lost a queued message: " + Show(queued.payload) + " on " +
                       queued.topic;
      // The server keeps all queues in one stream, with a consumer for each subscription.
      objection.impacts = {{.effect = verdict::Effect::kMessagesUndelivered,
                            .bounds = {Bound::kMqttQueue},
                            .first_step = written_step_,
                            .facts = {"has_consumer"},
                            .facts_from = session.subscribed_step}};
    }
  }
  for (const std::string& topic : unseen) {
    Retained& retained = retained_.at(topic);
    if (!has_waited || !retained.is_certain || retained.payload.empty()) continue;
    // What explains a lost queue does not explain this loss.
    if (!objection.impacts.empty()) objection.impacts.emplace_back();
    if (!objection)
      objection.text =
          "a retained MQTT message is lost: " + Show(retained.payload) + " on " + topic;
    retained.payload.clear();
  }
  return objection;
}

void MqttState::EndRun(bool is_killed, const StepClock& now) {
  for (auto& [topic, retained] : retained_) {
    if (is_killed && !retained.earlier.empty()) retained.is_certain = false;
    if (retained.is_certain) retained.earlier.clear();
  }
  for (auto& [name, session] : sessions_) {
    std::erase_if(session.queue, [&](Queued& queued) {
      const std::optional<StepClock> when = std::exchange(queued.acknowledged, std::nullopt);
      return when && !is_killed && now.HasPassed(StepClock::kFlushMs, *when);
    });
  }
}

}  // namespace atrest::oracle
