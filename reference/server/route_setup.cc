#include "reference/server/route_setup.h"

#include <string_view>
#include <utility>

#include "reference/base/host_port.h"
#include "reference/base/percent_coding.h"
#include "reference/broker/nats_url.h"
#include "reference/options/go_values.h"

namespace atrest::server {
namespace {

struct ClusterUrl {
  std::string user;
  std::string password;
  std::string host;
  int64_t port = 0;
};

Result<ClusterUrl> ReadClusterUrl(const std::string& text) {
  const size_t scheme = text.find("://");
  std::string_view rest =
      std::string_view(text).substr(scheme == std::string::npos ? 0 : scheme + 3);
  rest = rest.substr(0, rest.find('/'));
  ClusterUrl url;
  const size_t at = rest.rfind('@');
  if (at != std::string_view::npos) {
    const std::string_view login = rest.substr(0, at);
    const size_t colon = login.find(':');
    if (colon == std::string_view::npos) {
      return Status(Code::kInvalid, "expected cluster password to be set");
    }
    const auto user = PercentDecoded(login.substr(0, colon));
    const auto password = PercentDecoded(login.substr(colon + 1));
    if (!user || !password)
      return Status(Code::kInvalid, "invalid URL escape in the cluster's URL");
    url.user = *user;
    url.password = *password;
    rest.remove_prefix(at + 1);
  }
  auto parts = SplitHostPort(std::string(rest));
  if (!parts.ok()) return parts.status();
  const auto port = ParseDecimal(parts.value().port);
  if (!port || *port < -1 || *port > 65'535) {
    return Status(Code::kInvalid, "could not parse cluster port " + parts.value().port);
  }
  url.host = parts.value().host;
  url.port = *port;
  return url;
}

}  // namespace

Status CheckRoutes(const Options& options) {
  if (options.cluster_url.empty()) {
    if (options.routes.empty()) return Status();
    return Status(Code::kInvalid, "solicited routes require cluster capabilities, e.g. --cluster");
  }
  ATREST_TRY(ReadClusterUrl(options.cluster_url).status());
  if (options.routes.empty()) return Status();
  return broker::ParseNatsUrls(options.routes).status();
}

std::string RouteHostOf(const Options& options) {
  const std::string host = ReadClusterUrl(options.cluster_url).value().host;
  return host.empty() ? "0.0.0.0" : host;
}

int64_t RoutePortOf(const Options& options) {
  return ReadClusterUrl(options.cluster_url).value().port;
}

broker::RouteOptions RouteOptionsOf(const Options& options) {
  const ClusterUrl url = ReadClusterUrl(options.cluster_url).value();
  broker::RouteOptions routes;
  routes.name = options.cluster_name;
  routes.user = url.user;
  routes.password = url.password;
  if (const auto& tls = options.cluster_tls) {
    routes.tls = true;
    routes.certificate_is_login = tls->maps_users || tls->checks_known_urls;
    routes.tls_timeout_ns = tls->timeout_ns;
    routes.auth_timeout_ns = tls->default_login_timeout_ns();
  }
  if (options.cluster_auth_timeout_ns != 0) {
    routes.auth_timeout_ns = options.cluster_auth_timeout_ns;
  }
  if (!options.routes.empty()) routes.urls = broker::ParseNatsUrls(options.routes).value();
  return routes;
}

}  // namespace atrest::server
