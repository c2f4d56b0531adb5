#include "harness/drivers/client/server_choice.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/base/text.h"
#include "harness/drivers/client/same_server.h"
#include "harness/drivers/client/server_url.h"
#include "reference/base/assign.h"

namespace atrest::client {
namespace {

constexpr char kEnvironmentPlace[] = "the environment";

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
  if (urls.empty() || std::ranges::contains(urls, std::string(), &ServerUrl::endpoint)) {
    return Status(
        Code::kInvalid,
        "no server is named. Use --to URL, set NATS_URL, or name a context that has a URL "
        "with --context");
  }
  if (!chosen.address.domain.empty()) chosen.description += ", domain " + chosen.address.domain;
  if (!places.empty()) chosen.description += ", with settings from " + places;
  return chosen;
}

// Returns kInvalid if the settings cannot be used, and kRefused if the server refuses them.
Status TryServer(const Result<ChosenServer>& server) {
  constexpr Duration kAnswerMax{10'000};
  if (!server.ok()) return server.status();
  return Connection::Open(server.value().address, "atrest", kAnswerMax).status();
}

// Whether the server lets in anybody under any name. Only then can a login make no difference: a
// server with `no_auth_user` accepts anonymous clients too, but gives them another account.
bool IgnoresLogins(LoginSettings options) {
  options.user = options.password = "atrest-login-probe";
  return TryServer(ServerOf({options})).ok();
}

// Returns empty settings, which are for no server, if there is no such context.
Result<LoginSettings> ContextOrNothing(const std::string& name) {
  Result<LoginSettings> context = name.empty() ? LoginSettings() : ReadContext(name);
  if (context.status().code() == Code::kNotFound) return LoginSettings();
  return context;
}

// Whether LOWER would add anything to SETTINGS if both were for the same server.
bool WouldGainFrom(const LoginSettings& settings, const LoginSettings& lower) {
  const auto wants_tls = [](const LoginSettings& one) {
    return !one.trusted.empty() || !one.certificate.empty() || one.is_tls_first ||
           std::ranges::contains(ParseServerUrls(one.url), "tls://", &ServerUrl::scheme);
  };
  return (lower.has_login() && !settings.has_login()) ||
         (wants_tls(lower) && !wants_tls(settings)) || Overlay(settings, lower) != settings;
}

// LOWER has settings that are only for its own server. It is an error if that may be the server of
// SETTINGS, because a login must be neither dropped nor sent to a stranger.
Status CheckIsDecidable(const LoginSettings& settings, const LoginSettings& lower,
                        const std::string& place) {
  if (settings.url.empty() || !WouldGainFrom(settings, lower) ||
      AreAmong(settings.url, lower.url) != SameServer::kPerhaps)
    return {};
  return {Code::kInvalid, "it is unclear whether the settings in " + place +
                              " are meant for this server. Use the same host and port in both " +
                              "URLs, or do without " + place};
}

// Returns LAYERED over LOWER, of which only the settings in the URL are tied to a server.
Result<LayeredSettings> OverAnyServer(const LayeredSettings& layered, const LoginSettings& lower,
                                      const std::string& place) {
  LoginSettings untied = lower;
  untied.url.clear();
  ATREST_TRY(CheckIsDecidable(Overlay(layered.settings, untied), {.url = lower.url},
                              place == kEnvironmentPlace ? "NATS_URL" : place));
  return layered.Over(lower, place);
}

Result<ChosenServer> ChooseForGivenUrl(const LoginSettings& options) {
  const LoginSettings environment = SettingsOfEnvironment();
  const std::string name = VariableOrEmpty("NATS_CONTEXT");
  ATREST_ASSIGN(const LoginSettings named, ContextOrNothing(name));
  ATREST_ASSIGN(LayeredSettings preferred,
                OverAnyServer({options}, environment, kEnvironmentPlace));
  ATREST_TRY(CheckIsDecidable(preferred.settings, named, "the context " + name));
  const SameServer is_named = AreAmong(options.url, named.url);
  if (is_named == SameServer::kYes) preferred = preferred.Over(named, "the context " + name);
  LayeredSettings with_selected = preferred;
  if (const auto selected = name.empty() ? SelectedContext() : std::string(); selected.ok()) {
    const Result<LoginSettings> context = ContextOrNothing(selected.value());
    if (context.ok() && AreAmong(options.url, context.value().url) == SameServer::kYes)
      with_selected = preferred.Over(context.value(), "the context " + selected.value());
  }
  if (with_selected.places.empty() || is_named != SameServer::kNo ||
      AreAmong(options.url, environment.url) != SameServer::kNo)
    return ServerOf(with_selected);
  // Nothing shows that the settings are meant for this server.
  Result<ChosenServer> first = ServerOf(preferred);
  const Status tried = TryServer(first);
  if (tried.code() != Code::kInvalid && tried.code() != Code::kRefused) return first;
  if (with_selected.settings != preferred.settings) {
    Result<ChosenServer> second = ServerOf(with_selected);
    if (preferred.places.empty() || TryServer(second).ok()) return second;
  }
  const auto identifies = [](const LoginSettings& settings) {
    return settings.has_login() || !settings.certificate.empty();
  };
  const bool is_for_another_server = !environment.url.empty() && identifies(preferred.settings);
  const bool drops_login = identifies(with_selected.settings) && !options.has_login();
  if (drops_login && !is_for_another_server && !IgnoresLogins(options)) return first;
  Result<ChosenServer> plain = ServerOf({options});
  if (!TryServer(plain).ok()) return first;
  plain.value().description += ", without the settings from " + Join(preferred.places, " and ") +
                               ", which failed (" + tried.message() + ")";
  return plain;
}

}  // namespace

Result<ChosenServer> ChooseServer(const LoginSettings& options, const std::string& context) {
  if (!options.url.empty() && context.empty()) return ChooseForGivenUrl(options);
  ATREST_ASSIGN(const LayeredSettings layered,
                OverAnyServer({options}, SettingsOfEnvironment(), kEnvironmentPlace));
  std::string name = context.empty() ? VariableOrEmpty("NATS_CONTEXT") : context;
  if (name.empty()) {
    ATREST_ASSIGN(name, SelectedContext());
  }
  if (name.empty()) return ServerOf(layered);
  ATREST_ASSIGN(const LoginSettings saved, ReadContext(name));
  ATREST_ASSIGN(const LayeredSettings complete,
                OverAnyServer(layered, saved, "the context " + name));
  return ServerOf(complete);
}

}  // namespace atrest::client
