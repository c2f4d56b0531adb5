#include "harness/drivers/jetstream/leaf_hub.h"

#include <algorithm>
#include <chrono>

#include "harness/drivers/server/target_security.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {

Status LeafHub::Start(const TargetFile& target, const Place& place) {
  if (target.config.empty() || !target.hooks.start.empty() || SecurityOf(target).is_secured ||
      !std::ranges::contains(target.capabilities, "nodes")) {
    return {Code::kUnsupported,
            "a leaf node needs a target with a configuration file and the capability nodes, and "
            "without hooks or security"};
  }
  target_ = target;
  ATREST_ASSIGN(port_, ReservedPort::Reserve());
  Place own{place.scratch + "/hub/store", place.scratch + "/hub"};
  own.patience = place.patience;
  ATREST_TRY(env::PosixFileSystem().MakeDirectories(own.scratch));
  scenario::Settings settings;
  settings.config = "leafnodes {listen: \"127.0.0.1:" + std::to_string(port_.number()) + "\"}\n";
  ATREST_ASSIGN(process_, ServerProcess::Start(target_, own, settings, {}));
  if (!process_->refusal()) return {};
  return {Code::kUnsupported, "the server does not start as a hub: " + process_->RefusalText()};
}

std::string LeafHub::ConfigurationOfLeaf() const {
  return "leafnodes {remotes: [{url: \"nats-leaf://127.0.0.1:" + std::to_string(port_.number()) +
         "\"}]}\n";
}

Status LeafHub::AwaitLeaf(ChildProcess::Duration limit) {
  constexpr ChildProcess::Duration kPause(10);
  const auto until = std::chrono::steady_clock::now() + limit;
  do {
    for (const verdict::LogLine& line : process_->TakeLog()) {
      if (line.text.contains("Leafnode connection created")) return {};
    }
  } while (!process_->End(kPause) && std::chrono::steady_clock::now() < until);
  return {Code::kUnsupported, "the hub has logged no connection of the leaf node"};
}

}  // namespace atrest::driver
