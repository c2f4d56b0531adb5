#include "harness/drivers/stan/hub.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "harness/drivers/client/raw_nats.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/drivers/server/server_log.h"
#include "harness/drivers/server/target_security.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {
namespace {

constexpr char kHubInMessages[] = "the NATS server between the nodes (\"cluster.nats\")";
constexpr std::chrono::milliseconds kHubPollPause(10);
constexpr std::chrono::milliseconds kHubStartMax(10'000);
constexpr int kHubPortTries = 5;

// Names the configuration in `arguments`, and returns how clients reach the server at `port`.
Result<client::Endpoint> SecureHub(const TargetFile& target, const std::string& scratch,
                                   uint16_t port, std::vector<std::string>& arguments) {
  const TargetSecurity& security = SecurityOf(target);
  if (!security.access) return client::Endpoint{port};
  if (!security.config.empty()) {
    // nats-server refuses the section that a streaming server needs for its own login.
    const bool is_streaming = std::ranges::contains(arguments, "-cluster_id");
    const std::string path = scratch + "/hub.conf";
    env::PosixFileSystem files;
    ATREST_TRY(env::WriteWhole(
        files, path, AsBytes(is_streaming ? SecuredConfig(target, "") : security.config)));
    arguments.insert(arguments.end(), {"-c", path});
  }
  auto access = std::make_shared<client::Access>(*security.access);
  access->server = kHubInMessages;
  return client::Endpoint{.port = port, .access = std::move(access)};
}

// The settings of a secured target are the likely cause if the server has ended.
Status CheckFailedHub(const TargetFile& target, ChildProcess& hub) {
  const TargetSecurity& security = SecurityOf(target);
  if (!security.is_secured || !hub.WaitFor({})) return {};
  ServerLog log;
  log.Append(security.secrets.Hidden(hub.TakeOutput().err));
  return security.access->Refuse(std::string(kHubInMessages) + " does not start (" +
                                 log.Complaint() +
                                 "); check \"security\", or name another program");
}

}  // namespace

Status Hub::Start(const TargetFile& target, const std::string& scratch, int patience) {
  for (int i = 0; i < kHubPortTries; ++i) {
    ATREST_ASSIGN(port_, ReservedPort::Reserve());
    auto line = FillIn(target.cluster->nats, {{"port", std::to_string(port_.number())}});
    const std::string program = line.front();
    line.erase(line.begin());
    ATREST_ASSIGN(endpoint_, SecureHub(target, scratch, port_.number(), line));
    ATREST_ASSIGN(process_,
                  ChildProcess::Start({program, std::move(line), EnvironmentWithout({})}));
    const auto until = std::chrono::steady_clock::now() + kHubStartMax * patience;
    // A server that has ended may have met another on its port.
    while (!process_->WaitFor(kHubPollPause) && std::chrono::steady_clock::now() < until) {
      const Status greeted = RawNats::Open(endpoint_).status();
      if (greeted.ok() || greeted.code() == Code::kRefused) return greeted;
    }
  }
  ATREST_TRY(CheckFailedHub(target, *process_));
  return {Code::kIo,
          "the NATS server between the nodes does not start: " + target.cluster->nats.front()};
}

}  // namespace atrest::driver
