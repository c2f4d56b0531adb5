#include "harness/drivers/client/library_route.h"

#include <bit>

#include "harness/drivers/client/access.h"
#include "harness/drivers/client/login_check.h"
#include "reference/base/assign.h"

namespace atrest::client {
namespace {

// The closure is the port and no pointer, because the call may come after the route has gone.
void ReportDenial(natsConnection* connection, natsSubscription* /*subscription*/, natsStatus status,
                  void* closure) {
  if (status != NATS_NOT_PERMITTED && status != NATS_CONNECTION_AUTH_FAILED) return;
  const auto access = AccessAt(static_cast<uint16_t>(std::bit_cast<uintptr_t>(closure)));
  const char* text = nullptr;
  natsConnection_GetLastError(connection, &text);
  if (access && text != nullptr) (void)access->CheckServerError(text);
}

}  // namespace

Status LibraryRoute::Open(const std::string& host, uint16_t port, Duration wait_max,
                          natsOptions* options) {
  host_ = host;
  port_ = port;
  const auto access = AccessAt(port);
  if (!access) return {};
  natsOptions_SetErrorHandler(options, ReportDenial, std::bit_cast<void*>(uintptr_t{port}));
  if (access->is_empty()) return {};
  const auto nats = driver::RawNats::Open(port, host, wait_max);
  // If the server is down or hangs, libnats finds that out as well. Lists of known failures
  // contain its words for it.
  if (!nats.ok()) return nats.status().code() == Code::kInvalid ? nats.status() : Status();
  ATREST_ASSIGN(tunnel_, TlsTunnel::Over(nats.value()->Release()));
  return {};
}

std::string LibraryRoute::url() const {
  return "nats://" + (tunnel_ ? "127.0.0.1" : host_) + ":" + std::to_string(port());
}

void LibraryRoute::Diagnose(natsStatus connected) const {
  for (const natsStatus refusal : {NATS_CONNECTION_AUTH_FAILED, NATS_NOT_PERMITTED, NATS_SSL_ERROR,
                                   NATS_SECURE_CONNECTION_REQUIRED, NATS_PROTOCOL_ERROR}) {
    if (connected == refusal) (void)CheckLogin(port_, host_);
  }
}

}  // namespace atrest::client
