#include "harness/drivers/client/library_route.h"

#include <algorithm>
#include <atomic>

#include "harness/drivers/client/access.h"
#include "harness/drivers/client/callees.h"
#include "harness/drivers/client/login_check.h"
#include "harness/drivers/process/jobs.h"
#include "reference/base/assign.h"

namespace atrest::client {
namespace {

std::atomic<size_t> route_count = 0;

// A fork would inherit the open library without the threads that run its timers and callbacks and
// free its messages.
Status CloseIdleLibrary() {
  constexpr int64_t kCloseMaxMs = 60'000;
  if (route_count > 0) return {};
  const natsStatus closed = nats_CloseAndWait(kCloseMaxMs);
  if (closed == NATS_OK || closed == NATS_NOT_INITIALIZED) return {};
  return {Code::kIo, std::string("cannot close the client library: ") + natsStatus_GetText(closed)};
}

// A server never answers a request that it denies. Closing the connection ends the wait at once.
void CloseIfDenied(natsConnection* connection, natsSubscription* /*subscription*/,
                   natsStatus status, void* number) {
  if (status != NATS_NOT_PERMITTED && status != NATS_CONNECTION_AUTH_FAILED) return;
  const auto access = Callees<const Access>::Find(number);
  const char* text = nullptr;
  natsConnection_GetLastError(connection, &text);
  if (access && text != nullptr) (void)access->CheckServerError(text);
  natsConnection_Close(connection);
}

// Lists of known failures contain the words of libnats for a server that is down or hangs.
Status InWordsOfLibrary(const Status& failure) {
  if (failure.code() == Code::kRefused) return failure;
  if (failure.code() == Code::kTimeout) return NoAnswerInTime();
  const bool is_down = failure.code() == Code::kNotFound;
  return {Code::kIo, natsStatus_GetText(is_down ? NATS_NO_SERVER : NATS_CONNECTION_CLOSED)};
}

}  // namespace

LibraryRoute::LibraryRoute() {
  ++route_count;
  // Its locks would otherwise spin, and take the core from the thread that holds them.
  (void)nats_Open(/*lockSpinCount=*/0);
  runner::BeforeForkingWorkers(CloseIdleLibrary);
}

LibraryRoute::~LibraryRoute() { --route_count; }

Status LibraryRoute::Open(const Endpoint& server, Duration wait_max, natsOptions* options) {
  server_ = server;
  const auto& access = server.access;
  if (!access) return {};
  natsOptions_SetErrorHandler(options, CloseIfDenied, Callees<const Access>::NumberOf(access));
  if (access->is_empty() && !access->is_users_server) return {};
  const auto nats = driver::RawNats::Open(server, wait_max);
  if (!nats.ok()) return access->is_users_server ? nats.status() : InWordsOfLibrary(nats.status());
  ATREST_ASSIGN(tunnel_, TlsTunnel::Over(nats.value()->Release()));
  return {};
}

std::string LibraryRoute::url() const {
  return "nats://" + (tunnel_ ? "127.0.0.1" : server_.host) + ":" + std::to_string(port());
}

Status LibraryRoute::Diagnose(natsStatus connected) const {
  constexpr natsStatus kRefusals[] = {NATS_CONNECTION_AUTH_FAILED, NATS_NOT_PERMITTED,
                                      NATS_SSL_ERROR, NATS_SECURE_CONNECTION_REQUIRED,
                                      NATS_PROTOCOL_ERROR};
  // With TLS 1.3, a server refuses a client's certificate only after the handshake.
  const bool is_cut =
      tunnel_ && (connected == NATS_CONNECTION_CLOSED || connected == NATS_IO_ERROR);
  if (!is_cut && !std::ranges::contains(kRefusals, connected)) return {};
  const Status checked = CheckLogin(server_);
  return checked.code() == Code::kRefused ? checked : Status();
}

}  // namespace atrest::client
