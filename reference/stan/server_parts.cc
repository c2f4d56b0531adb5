#include "reference/stan/server_parts.h"

#include <utility>

#include "reference/stan/view_of.h"

namespace atrest::stan {

ServerParts::ServerParts(const StreamingOptions& chosen, store::Store& store, Bus& bus, Logger& log,
                         const std::function<void(std::span<uint8_t>)>& entropy)
    : options(chosen),
      context(options, store, bus, log, entropy),
      requests(context),
      delivery(context),
      clients(context),
      channels(
          context, [this] { publisher.Flush(); },
          [this](const Channel& channel) { Forget(channel); }),
      leaving(context, channels, clients, delivery),
      redelivery(context, clients, delivery),
      subscribing(context, {channels, clients, delivery, redelivery, leaving}),
      connections(context, clients, requests, leaving),
      publisher(context, channels, clients, delivery),
      recovery(context, channels, clients, subscribing) {}

void ServerParts::Forget(const Channel& channel) {
  delivery.Forget(channel);
  subscribing.Forget(channel);
}

Status ServerParts::Route(const std::string& what, const std::string& subject, Action action) {
  const uint64_t handle = context.NewHandle();
  ATREST_TRY(context.bus.Subscribe(handle, subject)
                 .WithPrefix("could not subscribe to " + what + " subject: "));
  routes_[handle] = std::move(action);
  return Status();
}

Status ServerParts::SubscribeSubjects() {
  const store::ServerInfo& info = context.info;
  const auto request = [this](Action action) -> Action {
    return [this, action = std::move(action)](const Incoming& incoming) {
      BeforeRequest();
      action(incoming);
    };
  };
  ATREST_TRY(
      Route("discover", info.discovery, request([this](const Incoming& in) { OnConnect(in); })));
  const Action publish = [this](const Incoming& in) { publisher.OnPublish(in); };
  if (options.partition.empty()) ATREST_TRY(Route("publish", info.publish + ".>", publish));
  for (const std::string& pattern : options.partition)
    ATREST_TRY(Route("publish", info.publish + "." + pattern, publish));
  ATREST_TRY(Route("subscribe request", info.subscribe,
                   request([this](const Incoming& in) { OnSubscribe(in); })));
  ATREST_TRY(Route(
      "subscription unsubscribe", info.unsubscribe,
      request([this](const Incoming& in) { subscribing.OnUnsubscribe(in, Leave::kUnsubscribe); })));
  ATREST_TRY(
      Route("subscription close request", info.sub_close,
            request([this](const Incoming& in) { subscribing.OnUnsubscribe(in, Leave::kClose); })));
  ATREST_TRY(Route("close request", info.close,
                   request([this](const Incoming& in) { connections.OnClose(in); })));
  return Route("client pings", info.discovery + ".pings",
               [this](const Incoming& in) { connections.OnPing(in); });
}

void ServerParts::UnsubscribeSubjects() {
  for (const auto& [handle, action] : std::exchange(routes_, {})) context.bus.Unsubscribe(handle);
}

bool ServerParts::OnRequest(const Incoming& incoming) {
  const auto found = routes_.find(incoming.handle);
  if (found == routes_.end()) return false;
  found->second(incoming);
  return true;
}

void ServerParts::LogSubjects() const {
  const store::ServerInfo& info = context.info;
  context.Debug("Discover subject:           " + info.discovery);
  context.Debug(options.partition.empty() ? "Publish subject:            " + info.publish + ".>"
                                          : "Publish subjects root:      " + info.publish);
  context.Debug("Subscribe subject:          " + info.subscribe);
  context.Debug("Subscription Close subject: " + info.sub_close);
  context.Debug("Unsubscribe subject:        " + info.unsubscribe);
  context.Debug("Close subject:              " + info.close);
}

void ServerParts::StartStoreTicks() {
  context.After(kSecondNs, [this] {
    context.store.Tick();
    StartStoreTicks();
  });
}

Totals ServerParts::Count() const {
  Totals totals;
  totals.clients = clients.all().size();
  totals.channels = channels.all().size();
  for (const auto& [name, channel] : channels.all()) {
    const store::MessageCounts counts = channel->store->messages->Counts();
    totals.subscriptions += CountSubscriptions(*channel);
    totals.messages += counts.count;
    totals.bytes += counts.bytes;
  }
  return totals;
}

std::vector<std::string> ServerParts::ClientIds() const {
  std::vector<std::string> ids;
  for (const auto& [id, client] : clients.all()) ids.push_back(id);
  return ids;
}

std::vector<std::string> ServerParts::ChannelNames() const {
  std::vector<std::string> names;
  for (const auto& [name, channel] : channels.all()) names.push_back(name);
  return names;
}

std::optional<ClientView> ServerParts::FindClient(const std::string& id) const {
  const Client* client = clients.Find(id);
  if (client == nullptr) return std::nullopt;
  return ViewOf(*client);
}

std::optional<ChannelView> ServerParts::FindChannel(const std::string& name) const {
  const Channel* channel = channels.Find(name);
  if (channel == nullptr) return std::nullopt;
  return ViewOf(*channel);
}

}  // namespace atrest::stan
