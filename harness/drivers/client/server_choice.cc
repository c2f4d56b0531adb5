#include "harness/drivers/client/server_choice.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/base/text.h"
#include "harness/drivers/client/server_url.h"
#include "reference/base/assign.h"

namespace atrest::client {
namespace {

// Settings, and the places besides the options that have contributed to them.
struct LayeredSettings {
  LoginSettings settings = {};
  std::vector<std::string> places = {};

  LayeredSettings Over(const LoginSettings& lower, const std::string& place) const {
    LayeredSettings layered{Overlay(settings, lower), places};
    if (layered.settings != settings) layered.places.push_back(place);
    return layered;
  }
};

Result<ChosenServer> ServerOf(const LayeredSettings& layered) {
  const std::string places = Join(layered.places, " and ");
  Result<ServerAddress> address = AddressOf(layered.settings);
  if (!address.ok())
    return address.status().WithPrefix(places.empty() ? "" : "with " + places + ": ");
  ChosenServer chosen{std::move(address).value()};
  chosen.description = chosen.address.Shown();
  // The library would take a URL without an endpoint for localhost.
  const std::vector<ServerUrl> urls = ParseServerUrls(chosen.address.url);
  if (urls.empty() || std::ranges::count(urls, std::string(), &ServerUrl::endpoint) > 0) {
    return Status(
        Code::kInvalid,
        "no server is named. Use --to URL, set NATS_URL, or name a context that has a URL "
        "with --context");
  }
  if (!chosen.address.domain.empty()) chosen.description += ", domain " + chosen.address.domain;
  if (!places.empty()) chosen.description += ", with settings from " + places;
  return chosen;
}

// Whether every server in the list URLS is also in the list OTHERS.
bool AreAmong(const std::string& urls, const std::string& others) {
  const std::vector<ServerUrl> known = ParseServerUrls(others);
  return std::ranges::all_of(ParseServerUrls(urls), [&](const ServerUrl& url) {
    return std::ranges::any_of(known, [&](const ServerUrl& other) {
      return other.host() == url.host() && other.port() == url.port();
    });
  });
}

// Returns kInvalid if the settings cannot be read or the server refuses them.
Status TryServer(const Result<ChosenServer>& server) {
  constexpr Duration kAnswerMax{10'000};
  if (!server.ok()) return server.status();
  return Connection::Open(server.value().address, "atrest", kAnswerMax).status();
}

// Returns LAYERED over the context NAME if that is for the same server, and otherwise LAYERED.
LayeredSettings OverRelatedContext(const LayeredSettings& layered, const std::string& name) {
  if (name.empty()) return layered;
  const Result<LoginSettings> context = ReadContext(name);
  if (!context.ok() || !AreAmong(layered.settings.url, context.value().url)) return layered;
  return layered.Over(context.value(), "the context " + name);
}

Result<ChosenServer> ChooseForGivenUrl(const LoginSettings& options) {
  const LayeredSettings with_environment =
      LayeredSettings{options}.Over(SettingsOfEnvironment(), "the environment");
  const std::string named = VariableOrEmpty("NATS_CONTEXT");
  const LayeredSettings preferred = OverRelatedContext(with_environment, named);
  const Result<std::string> selected = named.empty() ? SelectedContext() : std::string();
  const LayeredSettings with_selected =
      OverRelatedContext(preferred, selected.ok() ? selected.value() : "");
  Result<ChosenServer> first = ServerOf(preferred);
  if (with_selected.places.empty()) return first;
  const Status tried = TryServer(first);
  if (tried.code() != Code::kInvalid) return first;
  if (with_selected.settings != preferred.settings) {
    Result<ChosenServer> second = ServerOf(with_selected);
    if (preferred.places.empty() || TryServer(second).ok()) return second;
  }
  Result<ChosenServer> plain = ServerOf({options});
  if (!TryServer(plain).ok()) return first;
  plain.value().description += ", without the settings from " + Join(preferred.places, " and ") +
                               ", which failed (" + tried.message() + ")";
  return plain;
}

}  // namespace

Result<ChosenServer> ChooseServer(const LoginSettings& options, const std::string& context) {
  if (!options.url.empty() && context.empty()) return ChooseForGivenUrl(options);
  const LayeredSettings layered =
      LayeredSettings{options}.Over(SettingsOfEnvironment(), "the environment");
  std::string name = context.empty() ? VariableOrEmpty("NATS_CONTEXT") : context;
  if (name.empty()) {
    ATREST_ASSIGN(name, SelectedContext());
  }
  if (name.empty()) return ServerOf(layered);
  ATREST_ASSIGN(const LoginSettings saved, ReadContext(name));
  return ServerOf(layered.Over(saved, "the context " + name));
}

}  // namespace atrest::client
