#include "harness/scenario/step_order.h"

#include <algorithm>

#include "harness/scenario/kinds.h"
#include "harness/scenario/known_store.h"
#include "harness/scenario/overlap.h"

namespace atrest::scenario {
namespace {

using On = StepKind::On;

bool IsRefused(const Scenario& scenario, const Step& step) {
  return !step.label.empty() &&
         std::ranges::any_of(scenario.expectations, [&](const Expectation& expectation) {
           return expectation.step == step.label &&
                  (expectation.refusal || expectation.exit_code || expectation.started == false);
         });
}

bool IsNode(const Cluster& cluster, const std::string& name) {
  if (std::ranges::find(kRoles, name) != std::end(kRoles)) return true;
  return name.size() == 1 && name[0] >= 'a' && static_cast<uint64_t>(name[0] - 'a') < cluster.nodes;
}

std::string PeerOf(const Action& action) {
  if (const auto* removal = As<RemovePeer>(action)) return removal->peer;
  const auto* move = As<MoveStream>(action);
  return move == nullptr ? "" : move->peer;
}

}  // namespace

std::string Order::WhyNotInCluster(const Step& step) const {
  const StepKind& kind = KindOf(step.action);
  const auto* start = std::get_if<Start>(&step.action);
  if (const auto* golden = As<UseGolden>(step.action); golden && IsGoldenCluster(golden->name)) {
    const bool fits = !has_begun_ && step.node.empty() && scenario_->cluster->nodes == 3;
    return fits ? "" : "a golden cluster is only the first step, and has three nodes";
  }
  if (kind.on == On::kLoneServer) return "a cluster has no such step";
  if (scenario_->cluster->partitions && Is<CheckReplicas, Elect, Await>(step.action))
    return "partitions have no leader and no replicas";
  const std::string peer = PeerOf(step.action);
  if (!peer.empty() && !IsNode(*scenario_->cluster, peer)) return "there is no node " + peer;
  if (kind.on == On::kService) return step.node.empty() ? "" : "this step is done to no node";
  if (step.node.empty() && kind.on == On::kNode) return "this step is done to a \"node\"";
  if (!step.node.empty() && !IsNode(*scenario_->cluster, step.node)) return "no such node or role";
  return start != nullptr && start->settings.store != "file" ? "nodes have a file store" : "";
}

std::string Order::WhyNot(const Step& step) const {
  const auto* kill = As<Kill>(step.action);
  if (awaits_kill_ && (kill == nullptr || kill->power || !step.node.empty()))
    return "a plain \"kill\" must follow an overlap with \"kill_after\"";
  if (scenario_ != nullptr && scenario_->cluster) return WhyNotInCluster(step);
  const Action& action = step.action;
  const StepKind::Server server = KindOf(action).server;
  if (!step.node.empty() || std::string_view(KindOf(action).need) == "nodes" ||
      Is<Pause, Resume, CheckReplicas, RemovePeer, MoveStream>(action))
    return "only a \"cluster\" has nodes";
  if (const auto* interrupt = As<Interrupt>(action); interrupt && !interrupt->file.empty())
    return "only an interrupt of a node can select a \"file\"";
  if (const auto* golden = As<UseGolden>(action); golden && IsGoldenCluster(golden->name))
    return "this golden store needs a \"cluster\"";
  if (std::holds_alternative<UseGolden>(action) && has_begun_)
    return "\"golden\" is only the first step";
  if (std::holds_alternative<Interrupt>(action) && is_interrupted_)
    return "the run is interrupted already";
  if (Is<Overlap>(action) && is_interrupted_) return "clients cannot overlap in an interrupted run";
  if (server == StepKind::Server::kRunning && !is_running_) return "the server is not running";
  if (server == StepKind::Server::kStopped && is_running_) {
    return std::holds_alternative<Start>(action)
               ? "the server is running already"
               : "files are changed only while the server is stopped";
  }
  if (std::holds_alternative<Stop>(action) && is_killed_)
    return "a run that an interrupt kills is ended by \"kill\"";
  return "";
}

bool Order::IsIdle(const Action& action) const {
  if (const auto* publish = std::get_if<Publish>(&action)) return publish->payloads.empty();
  if (const auto* overlap = As<Overlap>(action)) return overlap->publishers.empty();
  if (const auto* wait = std::get_if<Wait>(&action)) return wait->ms <= 0;
  if (const auto* tamper = std::get_if<Tamper>(&action)) return tamper->operations.empty();
  if (const auto* publish = As<MqttPublish>(action)) return publish->payloads.empty();
  if (const auto* removed = As<RemoveMessages>(action)) return removed->sequences.empty();
  if (const auto* acked = As<AckFetched>(action)) return acked->sequences.empty();
  const auto* step = std::get_if<ClientStep>(&action);
  if (step == nullptr) return false;
  if (const auto* connect = std::get_if<Connect>(step)) return clients_.contains(connect->client);
  const std::string* client = ClientOf(*step);
  const std::string* subscription = SubscriptionOf(*step);
  if (client != nullptr && !clients_.contains(*client)) return true;
  if (subscription != nullptr && !subscriptions_.contains(*subscription)) return true;
  const auto* subscribe = std::get_if<Subscribe>(step);
  const auto* ack = std::get_if<Ack>(step);
  return (subscribe != nullptr && subscriptions_.contains(subscribe->name)) ||
         (ack != nullptr && ack->sequences.empty());
}

void Order::Take(const Step& step) {
  has_begun_ = true;
  awaits_kill_ = EndsInKill(step.action);
  const Action& action = step.action;
  if (const auto* interrupt = std::get_if<Interrupt>(&action)) {
    is_interrupted_ = true;
    is_killed_ = interrupt->how == Interrupt::How::kKill && step.node.empty();
  } else if (std::holds_alternative<Start>(action)) {
    is_running_ = scenario_ == nullptr || !IsRefused(*scenario_, step);
  } else if (Is<Stop, Kill>(action)) {
    End();
  } else if (const auto* of_client = std::get_if<ClientStep>(&action)) {
    TakeOfClient(*of_client);
  }
}

void Order::TakeOfClient(const ClientStep& step) {
  if (const auto* connect = std::get_if<Connect>(&step)) {
    clients_.insert(connect->client);
  } else if (const auto* subscribe = std::get_if<Subscribe>(&step)) {
    subscriptions_.emplace(subscribe->name, *subscribe);
  } else if (const std::string* client = ClientOf(step)) {  // it leaves
    clients_.erase(*client);
    std::erase_if(subscriptions_, [&](const auto& open) { return open.second.client == *client; });
  } else if (Is<CloseSubscription, Unsubscribe>(step)) {
    subscriptions_.erase(*SubscriptionOf(step));
  }
}

void Order::End() {
  // Of a cluster others go on.
  if (scenario_ != nullptr && scenario_->cluster) return;
  is_running_ = is_interrupted_ = is_killed_ = false;
  clients_.clear();
  subscriptions_.clear();
}

}  // namespace atrest::scenario
