#include "reference/server/monitoring.h"

#include <utility>

namespace atrest::server {

std::string MonitoringHost(const Options& options) {
  const std::string& host = options.http_host.empty() ? options.host : options.http_host;
  return host.empty() ? "0.0.0.0" : host;
}

Result<std::unique_ptr<monitor::HttpServer>> OpenMonitoring(const Options& options,
                                                            boost::asio::io_context& context,
                                                            monitor::HttpServer::Handler handler) {
  if (options.http_port != 0 && options.https_port != 0) {
    return Status(Code::kInvalid, "can't specify both HTTP (" + std::to_string(options.http_port) +
                                      ") and HTTPs (" + std::to_string(options.https_port) +
                                      ") ports");
  }
  // CheckSupported has refused HTTPS if there is a certificate.
  if (options.https_port != 0) {
    return Status(Code::kInvalid, "TLS cert and key required for HTTPS");
  }
  auto opened = monitor::HttpServer::Listen(context, MonitoringHost(options), options.http_port,
                                            std::move(handler));
  if (opened.ok()) return opened;
  return opened.status().WithPrefix("can't listen to the monitor port: ");
}

}  // namespace atrest::server
