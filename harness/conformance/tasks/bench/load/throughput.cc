#include "harness/conformance/tasks/bench/load/throughput.h"

#include <functional>
#include <type_traits>
#include <utility>
#include <vector>

#include "harness/conformance/tasks/bench/load/event_loop.h"
#include "harness/conformance/tasks/bench/load/jetstream/client.h"
#include "harness/conformance/tasks/bench/load/payload.h"

namespace atrest::load {
namespace {

constexpr uint64_t kBufferBytes = 32 << 10;

// One phase: a publisher, a subscriber, or both, on one channel.
template <typename Client>
class Phase : private ClientHandler<Client> {
 public:
  Phase(const ThroughputOptions& options, const std::string& name, std::string channel)
      : options_(options),
        channel_(std::move(channel)),
        maker_(options.size),
        publisher_(loop_, *this, options.target, options.run + "-" + name + "-p"),
        subscriber_(loop_, *this, options.target, options.run + "-" + name + "-s") {}

  // Messages a second.
  Result<double> Run(bool publishing, bool subscribing) {
    ATREST_TRY(publisher_.Open());
    ATREST_TRY(subscriber_.Open());
    ATREST_TRY(Until([this] { return ready_ == 2; }));
    // NATS Streaming creates a channel when it is first used.
    if constexpr (std::is_same_v<Client, JetstreamClient>) {
      publisher_.CreateStream(channel_);
      ATREST_TRY(Until([this] { return ready_ == 3; }));
    }
    const int64_t begin = MonotonicNs();
    if (subscribing) subscriber_.Subscribe(channel_, static_cast<int32_t>(options_.window));
    ATREST_TRY(Until([&] {
      if (publishing && (!subscribing || subscribed_)) PublishSome();
      return (!publishing || acked_ == options_.messages) &&
             (!subscribing || delivered_ == options_.messages);
    }));
    const auto elapsed = static_cast<double>(MonotonicNs() - begin);
    publisher_.Leave();
    subscriber_.Leave();
    ATREST_TRY(Until([this] { return left_ == 2; }));
    return static_cast<double>(options_.messages) / elapsed * static_cast<double>(kSecondNs);
  }

  const Latency& acks() const { return acks_; }

 private:
  void OnReady(Client&) override { ++news_, ++ready_; }
  void OnSubscribed(Client&) override { ++news_, subscribed_ = true; }
  void OnLeft(Client&) override { ++news_, ++left_; }

  void OnAck(Client& client, std::string_view, std::string_view error) override {
    // Those of one channel come in order.
    acks_.Add(MonotonicNs() - sent_ns_[acked_ % sent_ns_.size()]);
    ++news_, ++acked_;
    if (!error.empty()) OnTrouble(client, "refused: " + std::string(error));
  }

  void OnMessage(Client& client, const Delivery& message) override {
    ++news_;
    if (message.redelivered && message.sequence <= delivered_) return;
    const auto stamp = maker_.Read(message.payload);
    if (!stamp.ok()) return OnTrouble(client, stamp.status().message());
    if (message.sequence != ++delivered_ || stamp.value().number != delivered_) {
      OnTrouble(client, "message " + std::to_string(message.sequence) + " came as number " +
                            std::to_string(delivered_));
    }
  }

  void OnTrouble(Client&, const std::string& why) override {
    if (trouble_.empty()) trouble_ = why;
  }

  // As libraries do, it writes when a buffer is full: the server begins meanwhile.
  void PublishSome() {
    const uint64_t per_buffer = kBufferBytes / options_.size + 1;
    while (published_ < options_.messages && published_ - acked_ < options_.window) {
      if (published_ % per_buffer == 0) loop_.Flush();
      sent_ns_[published_++ % sent_ns_.size()] = MonotonicNs();
      publisher_.Publish(channel_, std::to_string(published_), maker_.Make({0, published_, 0}));
    }
  }

  Status Until(const std::function<bool()>& done) {
    uint64_t news = news_;
    int64_t since = MonotonicNs();
    while (trouble_.empty() && !done()) {
      ATREST_TRY(loop_.Round(kRoundMs));
      const int64_t now = MonotonicNs();
      if (std::exchange(news, news_) != news_) since = now;
      if (now - since > options_.patience_s * kSecondNs) trouble_ = "waited in vain";
    }
    return trouble_.empty() ? Status() : Status(Code::kIo, trouble_);
  }

  const ThroughputOptions& options_;
  std::string channel_;
  PayloadMaker maker_;
  EventLoop loop_;
  Client publisher_;
  Client subscriber_;
  int ready_ = 0;
  int left_ = 0;
  bool subscribed_ = false;
  uint64_t news_ = 0;
  uint64_t published_ = 0;
  uint64_t acked_ = 0;
  uint64_t delivered_ = 0;
  std::vector<int64_t> sent_ns_ = std::vector<int64_t>(options_.window + size_t{1});
  Latency acks_;
  std::string trouble_;
};

template <typename Client>
Result<Throughput> RunPhases(const ThroughputOptions& options) {
  const auto [written, shared] = ChannelsOf(options);
  Phase<Client> publishing(options, "pub", written);
  const auto pub = publishing.Run(true, false);
  if (!pub.ok()) return pub.status().WithPrefix("pub: ");
  const auto sub = Phase<Client>(options, "sub", written).Run(false, true);
  if (!sub.ok()) return sub.status().WithPrefix("sub: ");
  const auto both = Phase<Client>(options, "pubsub", shared).Run(true, true);
  if (!both.ok()) return both.status().WithPrefix("pubsub: ");
  return Throughput{pub.value(), sub.value(), both.value(), publishing.acks()};
}

}  // namespace

std::array<std::string, 2> ChannelsOf(const ThroughputOptions& options) {
  return {options.run + ".written", options.run + ".both"};
}

Result<Throughput> MeasureThroughput(const ThroughputOptions& options) {
  return options.is_jetstream ? RunPhases<JetstreamClient>(options)
                              : RunPhases<StanClient>(options);
}

}  // namespace atrest::load
