#include "harness/drivers/server/secured_server.h"

#include <utility>

namespace atrest::driver {

ChildProcess::Output SecuredServer::Filtered(ChildProcess::Output output, bool has_ended) {
  output.out = out_.Pass(std::move(output.out), has_ended);
  output.err = err_.Pass(std::move(output.err), has_ended);
  if (!access_ || access_->is_empty()) return output;
  // No client of ours hears of a permission that the streaming part is denied.
  for (const char* denial :
       {"Publish Violation - ", "Subscription Violation - ", "Permissions Violation for "}) {
    const size_t at = output.err.find(denial);
    if (at == std::string::npos) continue;
    (void)access_->RefusePermission(output.err.substr(at, output.err.find('\n', at) - at));
  }
  return output;
}

Status SecuredServer::CheckFailedStart(const std::string& reason) const {
  if (!access_) return {};
  for (const char* sign : {"nats: Authorization Violation", "nats: secure connection", "x509: "}) {
    if (!reason.contains(sign)) continue;
    return access_->Refuse(
        "the streaming server cannot connect to NATS (" + reason + "); " +
        (access_->file.empty()
             ? "correct the login and the TLS settings in its section \"streaming\""
             : R"(check "login" and "security")"));
  }
  return {};
}

}  // namespace atrest::driver
