#include "harness/drivers/jetstream/version.h"

#include <map>
#include <mutex>
#include <vector>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/client/raw_nats.h"
#include "harness/drivers/jetstream/start.h"
#include "harness/drivers/process/temporary_folder.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

constexpr char kNatsServerBanner[] = "nats-server: v";

Result<std::string> StartAndReadGreeting(TargetFile target) {
  target.is_trial = true;
  ATREST_ASSIGN(const auto folder, TemporaryFolder::Make());
  const Place place{folder.path() + "/store", folder.path()};
  const ServerStarter start = JetstreamStarter([] { return std::string(); });
  ATREST_ASSIGN(auto server, start(target, place, {}, {}));
  if (server->refusal()) {
    const std::string reason = server->RefusalText();
    const Status refused(Code::kIo, "it ends at once with " + Describe(*server->refusal()) +
                                        (reason.empty() ? "" : " (" + reason + ")"));
    // A server may insist on a key.
    scenario::Settings settings;
    settings.key_option = "key";
    auto keyed = start(target, place, settings, {{"key", "the key of a first start"}});
    if (!keyed.ok() || keyed.value()->refusal()) return refused;
    server = std::move(keyed).value();
  }
  ATREST_ASSIGN(const auto link, RawNats::Open(server->endpoint()));
  const std::string info = link->greeting().substr(sizeof "INFO " - 1);
  return client::TextOf(client::ReadAnswer(info).body, "version");
}

const Result<std::string>& GreetedVersionOf(const TargetFile& target) {
  static std::mutex mutex;
  static std::map<std::vector<std::string>, Result<std::string>> known;
  const std::scoped_lock lock(mutex);
  const auto found = known.find(IdentityOf(target));
  if (found != known.end()) return found->second;
  return known.emplace(IdentityOf(target), StartAndReadGreeting(target)).first->second;
}

}  // namespace

std::string JetstreamVersionOf(const TargetFile& target) {
  const std::string printed = KnownVersionOf(target);
  if (printed.starts_with(kNatsServerBanner)) return printed;
  const Result<std::string>& greeted = GreetedVersionOf(target);
  if (!greeted.ok() || greeted.value().empty()) return printed;
  const bool has_own = !printed.empty() && printed != kUnknownVersion;
  return "NATS v" + greeted.value() + (has_own ? " (" + printed + ")" : "");
}

Status CheckJetstreamServer(const TargetFile& target, bool always_starts) {
  const std::string printed = KnownVersionOf(target);
  // It embeds a nats-server, and would pass the test below.
  if (printed.starts_with("nats-streaming-server"))
    return {Code::kIo, target.program + " is NATS Streaming, and not a JetStream server"};
  if (!always_starts && printed.starts_with("nats-server")) return {};
  const Status started = GreetedVersionOf(target).status();
  if (started.ok()) return {};
  return {Code::kIo, (target.hooks.start.empty() ? target.program : "the start hook") +
                         " does not start a JetStream server: " + started.message() +
                         "; `atrest smoke` says what to correct"};
}

}  // namespace atrest::driver
