#include "harness/conformance/testing/crosscheck/stan/deployment.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>
#include <vector>

#include "harness/base/parse_json.h"
#include "harness/base/text.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/client/raw_nats.h"
#include "harness/drivers/process/reserved_port.h"
#include "harness/drivers/stan/process_driver.h"
#include "reference/base/assign.h"

namespace atrest::crosscheck {
namespace {

constexpr driver::RawNats::Duration kMonitoringMax(10'000 * kTimeoutFactor);
constexpr uint32_t kAllInFlight = 1'000'000;
constexpr uint64_t kSubscriptionsMax = 100;
constexpr char kGroupMember[] = "member";

Result<verdict::Read> DeliveriesIn(Result<verdict::Observation> seen) {
  if (!seen.ok()) return seen.status();
  auto* const read = std::get_if<verdict::Read>(&seen.value().outcome);
  if (read == nullptr) return Status(Code::kIo, "the server did not answer a subscription");
  return std::move(*read);
}

// Returns the step that resumes a subscription that the monitoring endpoint describes.
scenario::Subscribe Resumption(const std::string& channel, const nlohmann::json& described) {
  scenario::Subscribe subscribe;
  subscribe.channel = channel;
  subscribe.client = client::TextOf(described, "client_id");
  subscribe.durable = client::TextOf(described, "durable_name");
  if (const std::string group = client::TextOf(described, "queue_name"); !group.empty()) {
    subscribe.client = kGroupMember;
    subscribe.durable = group.substr(0, group.find(':'));
    subscribe.queue = group.substr(group.find(':') + 1);
  }
  subscribe.name = subscribe.client + "/" + subscribe.durable + "/" + subscribe.queue;
  subscribe.max_in_flight = kAllInFlight;
  subscribe.manual_acks = true;
  return subscribe;
}

class StanServer : public Deployment {
 public:
  StanServer(driver::ReservedPort monitoring, std::unique_ptr<driver::Driver> driver)
      : monitoring_(std::move(monitoring)), driver_(std::move(driver)) {}

  driver::Driver& driver() override { return *driver_; }
  Result<Served> Read(const scenario::Settings&) override { return ReadChannels(true); }
  Result<Served> ReadBeforeEnd(const scenario::Settings&, bool) override {
    return ReadChannels(false);
  }

  Status PublishToEach(const Served& served) override {
    for (const auto& [channel, stream] : served.streams)
      ATREST_TRY(driver_->Publish({channel, {kPayloadBetweenStarts}}).status());
    return {};
  }

 private:
  Result<Served> ReadChannels(bool with_positions) {
    ATREST_ASSIGN(const std::string page,
                  driver::RawNats::Monitored(monitoring_.number(), "/streaming/channelsz?subs=1",
                                             kMonitoringMax));
    ATREST_ASSIGN(const nlohmann::json listing, ParseJsonMessage(page));
    Served served;
    for (const nlohmann::json& channel : client::PartOf(listing, "channels")) {
      const std::string name = client::TextOf(channel, "name");
      if (name == driver_->barrier_channel()) continue;
      Stream& stream = served.streams[name];
      ATREST_TRY(ReadMessages(channel, stream));
      ATREST_TRY(ReadDurables(channel, with_positions, stream));
    }
    return served;
  }

  Status ReadMessages(const nlohmann::json& channel, Stream& stream) {
    stream.last = client::NumberOf(channel, "last_seq");
    const uint64_t count = client::NumberOf(channel, "msgs");
    scenario::Read request{client::TextOf(channel, "name")};
    uint64_t next = client::NumberOf(channel, "first_seq");
    for (uint64_t reads = 0; reads < kSubscriptionsMax; ++reads) {
      ATREST_ASSIGN(const verdict::Read read, DeliveriesIn(driver_->Read(request)));
      for (const verdict::Delivery& delivery : read.deliveries) {
        stream.messages[delivery.sequence] = {Digest(delivery.payload)};
        next = std::max(next, delivery.sequence + 1);
      }
      if (reads == 0)
        stream.undelivered = count - std::min<uint64_t>(count, stream.messages.size());
      if (next >= stream.last) break;
      // A subscription stalls at an unreadable message, but another one can start after it.
      request.from = scenario::From::kSequence;
      request.sequence = ++next;
    }
    return {};
  }

  Status ReadDurables(const nlohmann::json& channel, bool with_positions, Stream& stream) {
    const nlohmann::json& subscriptions = client::PartOf(channel, "subscriptions");
    // The server keeps the clients of its last run until they connect again.
    for (const nlohmann::json& described : subscriptions) {
      if (!with_positions || client::PartOf(described, "is_offline") == true) continue;
      const std::string id = client::TextOf(described, "client_id");
      if (client::PartOf(described, "is_durable") != true || id.empty()) continue;
      ATREST_TRY(driver_->Act(scenario::Connect{id}).status());
      ATREST_TRY(driver_->Act(scenario::Disconnect{id}).status());
    }
    for (const nlohmann::json& described : subscriptions) {
      if (client::PartOf(described, "is_durable") != true) continue;
      const scenario::Subscribe subscribe = Resumption(client::TextOf(channel, "name"), described);
      if (!stream.consumers.try_emplace(subscribe.name).second || !with_positions) continue;
      ATREST_TRY(driver_->Act(scenario::Connect{subscribe.client}).status());
      ATREST_TRY(driver_->Act(subscribe).status());
      ATREST_ASSIGN(const verdict::Read read,
                    DeliveriesIn(driver_->Act(scenario::Receive{subscribe.name})));
      stream.consumers[subscribe.name] = PositionAfter(read);
      ATREST_TRY(driver_->Act(scenario::Disconnect{subscribe.client}).status());
    }
    return {};
  }

  const driver::ReservedPort monitoring_;
  const std::unique_ptr<driver::Driver> driver_;
};

}  // namespace

Result<std::unique_ptr<Deployment>> DeployStan(const Setup& setup, const std::string& directory) {
  ATREST_ASSIGN(driver::ReservedPort monitoring, driver::ReservedPort::Reserve());
  driver::TargetFile target = setup.target;
  target.arguments.insert(target.arguments.end(), {"-m", std::to_string(monitoring.number())});
  ATREST_ASSIGN(auto made,
                driver::ProcessDriver::Make(std::move(target), directory, 1, kTimeoutFactor));
  return std::unique_ptr<Deployment>(
      std::make_unique<StanServer>(std::move(monitoring), std::move(made)));
}

std::string PositionAfter(const verdict::Read& read) {
  std::set<uint64_t> sequences;
  for (const verdict::Delivery& delivery : read.deliveries) sequences.insert(delivery.sequence);
  std::vector<std::string> ranges;
  for (auto at = sequences.begin(); at != sequences.end();) {
    const uint64_t first = *at;
    uint64_t last = first;
    while (++at != sequences.end() && *at == last + 1) ++last;
    ranges.push_back(std::to_string(first) + (last == first ? "" : "-" + std::to_string(last)));
  }
  return ranges.empty() ? "nothing" : Join(ranges);
}

}  // namespace atrest::crosscheck
