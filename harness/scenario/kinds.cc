#include "harness/scenario/kinds.h"

#include <string_view>
#include <type_traits>

#include "harness/scenario/needs.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/sql.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::scenario {
namespace {

using Server = StepKind::Server;
using On = StepKind::On;

constexpr char kRaw[] = "raw";

template <typename Kind, typename... Kinds>
constexpr size_t PlaceIn(const std::variant<Kinds...>*) {
  size_t at = 0;
  const bool found = ((std::is_same_v<Kind, Kinds> || (++at, false)) || ...);
  return found ? at : sizeof...(Kinds);
}

struct Row {
  size_t place;  // in its variant: the plain ones, then those of JetStream, then those of clients
  StepKind kind;
};

// The last two of Action are variants themselves.
constexpr size_t kPlain = std::variant_size_v<ActionVariant> - 2;
constexpr size_t kOfJetstream = std::variant_size_v<JetstreamStep>;
constexpr size_t kOfClients = std::variant_size_v<ClientStep>;

template <typename Kind>
constexpr size_t PlaceOf() {
  constexpr size_t kInAction = PlaceIn<Kind>(static_cast<ActionVariant*>(nullptr));
  constexpr size_t kInJetstream = PlaceIn<Kind>(static_cast<JetstreamStep*>(nullptr));
  if (kInAction < kPlain) return kInAction;
  if (kInJetstream < kOfJetstream) return kPlain + kInJetstream;
  return kPlain + kOfJetstream + PlaceIn<Kind>(static_cast<ClientStep*>(nullptr));
}

template <typename Kind>
Action Make() {
  if constexpr (PlaceOf<Kind>() < kPlain)
    return Kind{};
  else if constexpr (PlaceOf<Kind>() < kPlain + kOfJetstream)
    return JetstreamStep(Kind{});
  else
    return ClientStep(Kind{});
}

template <typename Kind, typename Outcome>
constexpr Row Of(const char* name, Server server, On on, const char* need = "",
                 bool changes_files = false) {
  constexpr size_t kOutcome = PlaceIn<Outcome>(static_cast<verdict::OutcomeVariant*>(nullptr));
  return {PlaceOf<Kind>(), {name, server, on, need, changes_files, Make<Kind>, kOutcome}};
}

template <typename Kind, typename Outcome>
constexpr Row OfClient(const char* name, const char* need = "client") {
  return Of<Kind, Outcome>(name, Server::kRunning, On::kService, need);
}

// In the order of Action, JetstreamStep and ClientStep.
constexpr Row kRows[] = {
    Of<UseGolden, verdict::Done>("golden", Server::kStopped, On::kLoneServer, kNeedsStanFiles,
                                 true),
    Of<Start, verdict::Started>("start", Server::kStopped, On::kNodes),
    Of<Publish, verdict::Published>("publish", Server::kRunning, On::kService),
    Of<Read, verdict::Read>("read", Server::kRunning, On::kService),
    Of<Stop, verdict::Done>("stop", Server::kRunning, On::kNodes),
    Of<Kill, verdict::Done>("kill", Server::kRunning, On::kNodes),
    Of<Wait, verdict::Done>("wait", Server::kAny, On::kService),
    Of<Interrupt, verdict::Done>("interrupt", Server::kAny, On::kNode, "interrupt"),
    Of<Tamper, verdict::Done>("tamper", Server::kStopped, On::kNode, kNeedsStanFiles, true),
    Of<Inspect, verdict::Disk>("inspect", Server::kAny, On::kNode, kNeedsStanFiles),
    Of<Elect, verdict::Done>("elect", Server::kRunning, On::kNode, "nodes"),
    Of<Await, verdict::Done>("await", Server::kRunning, On::kNode, "nodes"),
    Of<Database, verdict::Done>("database", Server::kAny, On::kLoneServer, kNeedsSql),
    Of<Pause, verdict::Done>("pause", Server::kRunning, On::kNode, kNeedsNodeFaults),
    Of<Resume, verdict::Done>("resume", Server::kAny, On::kNode, kNeedsNodeFaults),
    Of<CheckReplicas, verdict::Replicas>("check_replicas", Server::kAny, On::kService,
                                         kNeedsNodeFaults),
    OfClient<Overlap, verdict::Overlapped>("overlap", kNeedsOverlap),
    OfClient<MakeStream, verdict::Answered>("make_stream", kNeedsJetstream),
    OfClient<RemoveStream, verdict::Answered>("remove_stream", kNeedsJetstream),
    OfClient<RemoveMessages, verdict::Answered>("remove_messages", kNeedsJetstream),
    OfClient<Purge, verdict::Answered>("purge", kNeedsJetstream),
    OfClient<MakeConsumer, verdict::Answered>("make_consumer", kNeedsJetstream),
    OfClient<Fetch, verdict::Read>("fetch", kNeedsJetstream),
    OfClient<AckFetched, verdict::Answered>("ack_fetched", kNeedsJetstream),
    Of<Reload, verdict::Answered>("reload", Server::kRunning, On::kLoneServer, kNeedsJetstream),
    OfClient<UpdateStream, verdict::Answered>("update_stream", kNeedsJetstream),
    OfClient<AwaitStream, verdict::Answered>("await_stream", kNeedsJetstream),
    OfClient<BackUpStream, verdict::Answered>("backup", kNeedsJetstream),
    OfClient<RestoreStream, verdict::Answered>("restore", kNeedsJetstream),
    OfClient<RemoveConsumer, verdict::Answered>("remove_consumer", kNeedsJetstream),
    OfClient<PauseConsumer, verdict::Answered>("pause_consumer", kNeedsJetstream),
    OfClient<PutObject, verdict::Answered>("put_object", kNeedsJetstream),
    OfClient<GetObject, verdict::Read>("get_object", kNeedsJetstream),
    OfClient<RemoveObject, verdict::Answered>("remove_object", kNeedsJetstream),
    OfClient<UseAccount, verdict::Answered>("use_account", kNeedsJetstream),
    OfClient<MqttPublish, verdict::Published>("mqtt_publish", kNeedsJetstream),
    OfClient<MqttReceive, verdict::Read>("mqtt_receive", kNeedsJetstream),
    OfClient<StepDown, verdict::Answered>("step_down", kNeedsJetstream),
    OfClient<Monitor, verdict::Answered>("monitor", kNeedsJetstream),
    OfClient<RemovePeer, verdict::Answered>("remove_peer", kNeedsJetstream),
    OfClient<MoveStream, verdict::Answered>("move_stream", kNeedsJetstream),
    OfClient<LookUp, verdict::Read>("look_up", kNeedsJetstream),
    OfClient<ListStream, verdict::Read>("list_stream", kNeedsJetstream),
    OfClient<ResetConsumer, verdict::Answered>("reset_consumer", kNeedsJetstream),
    OfClient<CheckState, verdict::Answered>("check_state", kNeedsJetstream),
    OfClient<Connect, verdict::Answered>("connect"),
    OfClient<Disconnect, verdict::Answered>("disconnect"),
    OfClient<Vanish, verdict::Answered>("vanish"),
    OfClient<Subscribe, verdict::Answered>("subscribe"),
    OfClient<Receive, verdict::Read>("receive"),
    OfClient<Ack, verdict::Answered>("ack"),
    OfClient<CloseSubscription, verdict::Answered>("close"),
    OfClient<Unsubscribe, verdict::Answered>("unsubscribe"),
    OfClient<Request, verdict::Reply>("request", kRaw),
    OfClient<Raw, verdict::Reply>("raw", kRaw),
};

constexpr bool IsInOrder() {
  for (size_t i = 0; i < std::size(kRows); ++i) {
    if (kRows[i].place != i) return false;
  }
  return std::size(kRows) == kPlain + kOfJetstream + kOfClients;
}
static_assert(IsInOrder(), "each kind has one row, in the order of the variants");
static_assert(std::is_same_v<std::variant_alternative_t<kPlain, ActionVariant>, JetstreamStep>);

}  // namespace

const StepKind& KindOf(const ClientStep& step) {
  return kRows[kPlain + kOfJetstream + step.index()].kind;
}

const StepKind& KindOf(const JetstreamStep& step) { return kRows[kPlain + step.index()].kind; }

const StepKind& KindOf(const Action& action) {
  if (const auto* of_client = std::get_if<ClientStep>(&action)) return KindOf(*of_client);
  if (const auto* of_jetstream = std::get_if<JetstreamStep>(&action)) return KindOf(*of_jetstream);
  return kRows[action.index()].kind;
}

bool IsOutcomeOf(const Action& action, const verdict::Outcome& outcome) {
  if (outcome.index() != KindOf(action).outcome) return false;
  const auto* step = As<Overlap>(action);
  if (step == nullptr) return true;
  const auto& seen = std::get<verdict::Overlapped>(outcome);
  return seen.publishers.size() == step->publishers.size() &&
         seen.removers.size() == step->removers.size() &&
         seen.readers.size() == step->readers.size();
}

bool IsRaw(const ClientStep& step) { return std::string_view(KindOf(step).need) == kRaw; }
bool IsRaw(const Action& action) { return std::string_view(KindOf(action).need) == kRaw; }

const std::string* ClientOf(const ClientStep& step) {
  const auto client_of = [](const auto& each) -> const std::string* {
    if constexpr (requires { each.client; }) return &each.client;
    return nullptr;
  };
  return std::visit(client_of, step);
}

const std::string* SubscriptionOf(const ClientStep& step) {
  const auto subscription_of = [](const auto& each) -> const std::string* {
    if constexpr (requires { each.subscription; }) return &each.subscription;
    return nullptr;
  };
  return std::visit(subscription_of, step);
}

std::vector<const StepKind*> StepKinds() {
  std::vector<const StepKind*> kinds;
  for (const Row& row : kRows) kinds.push_back(&row.kind);
  return kinds;
}

}  // namespace atrest::scenario
