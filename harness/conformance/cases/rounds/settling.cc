#include "harness/conformance/cases/rounds/settling.h"

#include <algorithm>

#include "harness/scenario/kinds.h"

namespace atrest::compare {
namespace {

using scenario::Action;
using scenario::ClientStep;

// Well behind the 100 ms after which the messages of a leaving member are dealt out.
constexpr int64_t kDealtOutMs = 400;
// What a raw request sets off has no client of the harness to wait at.
constexpr int64_t kRequestSettlesMs = 150;

Action ReceiveOf(const std::string& subscription) {
  return ClientStep(scenario::Receive{subscription});
}

bool AreOfOneGroup(const scenario::Subscribe& a, const scenario::Subscribe& b) {
  return !a.queue.empty() && a.queue == b.queue && a.channel == b.channel;
}

}  // namespace

bool Settling::IsEquivocal(const scenario::Step& step) const {
  return std::holds_alternative<scenario::Interrupt>(step.action) ||
         (std::holds_alternative<scenario::Kill>(step.action) &&
          (acks_by_itself_ || has_consumer_));
}

std::vector<Action> Settling::Take(const scenario::Step& step) {
  const auto clients = order_.clients();
  const Open before = order_.subscriptions();
  order_.Take(step);
  has_consumer_ =
      has_consumer_ ||
      scenario::Is<scenario::MakeConsumer, scenario::MqttPublish, scenario::MqttReceive>(
          step.action);
  if (std::holds_alternative<scenario::Start>(step.action)) acks_by_itself_ = false;
  if (const auto* publish = std::get_if<scenario::Publish>(&step.action)) {
    auto settling = BehindPublish(*publish);
    acks_by_itself_ = acks_by_itself_ || !settling.empty();
    return settling;
  }
  const auto* client = std::get_if<ClientStep>(&step.action);
  if (client == nullptr) {
    if (!order_.is_running()) left_behind_.insert(clients.begin(), clients.end());
    return {};
  }
  std::vector<Action> settling = BehindStepOfClient(*client);
  if (MayDealOut(*client, before)) settling.insert(settling.begin(), scenario::Wait{kDealtOutMs});
  return settling;
}

// Whether STEP may have made a member of a queue group leave others, with BEFORE open.
bool Settling::MayDealOut(const ClientStep& step, const Open& before) {
  if (const auto* subscribe = std::get_if<scenario::Subscribe>(&step))
    queues_used_ = queues_used_ || !subscribe->queue.empty();
  if (const auto* vanish = std::get_if<scenario::Vanish>(&step))
    left_behind_.insert(vanish->client);
  // It replaces the client that was left behind, whose queue members go now.
  if (const auto* connect = std::get_if<scenario::Connect>(&step))
    return left_behind_.erase(connect->client) > 0 && queues_used_;
  // It may close a client, or replace one, behind the back of the harness.
  if (std::holds_alternative<scenario::Request>(step)) return queues_used_;
  return std::ranges::any_of(before, [&](const auto& gone) {
    return !order_.subscriptions().contains(gone.first) &&
           std::ranges::any_of(before, [&](const auto& other) {
             return other.first != gone.first && AreOfOneGroup(other.second, gone.second);
           });
  });
}

std::vector<Action> Settling::BehindPublish(const scenario::Publish& publish) const {
  std::vector<Action> settling;
  for (const auto& [name, subscription] : order_.subscriptions()) {
    if (!subscription.manual_acks && subscription.channel == publish.channel)
      settling.insert(settling.end(), 2, ReceiveOf(name));
  }
  return settling;
}

std::vector<Action> Settling::BehindStepOfClient(const ClientStep& step) const {
  if (std::holds_alternative<scenario::Request>(step)) return {scenario::Wait{kRequestSettlesMs}};
  if (const auto* subscribe = std::get_if<scenario::Subscribe>(&step))
    return std::vector<Action>(subscribe->manual_acks ? 1 : 2, ReceiveOf(subscribe->name));
  const auto* ack = std::get_if<scenario::Ack>(&step);
  if (ack == nullptr || !order_.subscriptions().contains(ack->subscription)) return {};
  // An ack may bring the next message to another member of the group.
  std::vector<Action> settling;
  const scenario::Subscribe& acked = order_.subscriptions().at(ack->subscription);
  for (const auto& [name, subscription] : order_.subscriptions()) {
    if (name == ack->subscription || AreOfOneGroup(subscription, acked))
      settling.push_back(ReceiveOf(name));
  }
  return settling;
}

bool IsUnequivocal(const scenario::Scenario& scenario) {
  Settling settling;
  return std::ranges::none_of(scenario.steps, [&](const scenario::Step& step) {
    const bool is_equivocal = settling.IsEquivocal(step);
    settling.Take(step);
    return is_equivocal;
  });
}

}  // namespace atrest::compare
