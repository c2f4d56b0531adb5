// The overlapping clients of a NATS Streaming server.
#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/drivers/server/overlap_run.h"
#include "harness/drivers/stan/wire_clients.h"
#include "reference/base/assign.h"

namespace atrest::driver {

class WireClients::Overlapping : public OverlapRun {
 public:
  Overlapping(const scenario::Overlap& step, WireClients& owner)
      : OverlapRun(step, owner.address_.answer_max), owner_(owner) {}

 private:
  static constexpr char kSubscription[] = "(overlap)";

  // A server remembers the clients of a killed run, so each one gets a new ID.
  Status Connect(std::vector<std::unique_ptr<StanClient>>& group) {
    const std::string id = "atrest-overlap-" + std::to_string(++owner_.overlapping_clients_);
    ATREST_ASSIGN(auto client, StanClient::Connect(owner_.address_, id));
    group.push_back(std::move(client));
    return {};
  }

  Status Open() override {
    for (const scenario::Publish& publisher : step_.publishers) {
      ATREST_TRY(owner_.RequireAnswer(publisher.channel, /*is_publish=*/true));
      ATREST_TRY(Connect(publishers_));
    }
    for (const scenario::Overlap::Reader& reader : step_.readers) {
      ATREST_TRY(owner_.RequireAnswer(reader.channel, /*is_publish=*/false));
      ATREST_TRY(Connect(readers_));
      scenario::Subscribe subscribe;
      subscribe.name = kSubscription;
      subscribe.channel = reader.channel;
      subscribe.max_in_flight = INT32_MAX;  // It never stalls, so one barrier finds its end.
      const Status subscribed = readers_.back()->Subscribe(subscribe);
      if (subscribed.code() != Code::kInvalid) ATREST_TRY(subscribed);
      seen_.readers[readers_.size() - 1].error = subscribed.message();
    }
    return {};
  }

  Status Send(size_t publisher, size_t index) override {
    const scenario::Publish& publish = step_.publishers[publisher];
    return publishers_[publisher]->BeginPublish(publish.channel, publish.payloads[index]);
  }

  Result<std::optional<Ack>> TakeAck(size_t publisher) override {
    const std::optional<Status> answer = publishers_[publisher]->TakeAnswer();
    if (!answer) return std::optional<Ack>();
    if (answer->code() != Code::kInvalid) ATREST_TRY(*answer);
    return std::optional(Ack{0, answer->message()});
  }

  Result<bool> ServeOthers(bool /*is_publishing*/) override {
    TakeDeliveries();
    return true;
  }

  void TakeDeliveries() {
    for (size_t i = 0; i < readers_.size(); ++i) {
      if (!readers_[i]->Has(kSubscription)) continue;
      std::ranges::move(readers_[i]->Take(kSubscription),
                        std::back_inserter(seen_.readers[i].deliveries));
    }
  }

  Status Close() override {
    if (!readers_.empty()) ATREST_TRY(owner_.Settle());
    for (const auto& reader : readers_) ATREST_TRY(reader->Echo());
    TakeDeliveries();
    for (const auto* group : {&publishers_, &readers_}) {
      for (const auto& client : *group) ATREST_TRY(client->Disconnect());
    }
    if (owner_.AcksByItself(/*in_group=*/false)) owner_.SettleAcks();
    return {};
  }

  WireClients& owner_;
  std::vector<std::unique_ptr<StanClient>> publishers_;
  std::vector<std::unique_ptr<StanClient>> readers_;
};

std::unique_ptr<OverlapRun> WireClients::RunOf(const scenario::Overlap& step) {
  return std::make_unique<Overlapping>(step, *this);
}

}  // namespace atrest::driver
