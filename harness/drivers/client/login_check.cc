#include "harness/drivers/client/login_check.h"

#include "harness/drivers/client/access.h"
#include "harness/drivers/client/raw_nats.h"

namespace atrest::client {
namespace {

constexpr Duration kLoginAnswerMax(10'000);
constexpr Duration kFirstHandshakeMax(2'000);

bool ExpectsHandshakeFirst(uint16_t port, const std::string& host) {
  const auto socket = driver::RawNats::Dial(port, host);
  const auto context = LoadTlsContext({});
  if (!socket.ok() || !context.ok()) return false;
  const std::unique_ptr<Transport> transport = socket.value()->Release().transport;
  return transport->StartTls(context.value(), host, kFirstHandshakeMax).ok() ||
         transport->DistrustsServer();
}

}  // namespace

Status CheckLogin(uint16_t port, const std::string& host) {
  const auto access = AccessAt(port);
  if (!access) return {};
  const auto nats = driver::RawNats::Open(port, host);
  if (nats.status().code() == Code::kIo && !access->address.is_tls_first &&
      ExpectsHandshakeFirst(port, host)) {
    return access->Refuse(access->server + " expects the TLS handshake first; add " +
                          access->Spelling("tls_first"));
  }
  if (!nats.ok()) return nats.status();
  ATREST_TRY(nats.value()->Send("CONNECT {\"verbose\":false}\r\nPING\r\n"));
  if (nats.value()->ReadUntil("PONG\r\n", kLoginAnswerMax).bytes.ends_with("PONG\r\n")) return {};
  return {Code::kIo, "the server did not accept the connection"};
}

}  // namespace atrest::client
