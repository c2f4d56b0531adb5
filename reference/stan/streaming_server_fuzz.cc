// Whatever clients send, in whatever order, and whatever time passes, the server goes on; what it
// keeps of them is what its store keeps: after a restart clients and subscriptions are those that
// were there.
#include <algorithm>
#include <cstddef>

#include "reference/base/check.h"
#include "reference/stan/testing/stan_fixture.h"

namespace {

using atrest::Bytes;
using atrest::ByteView;
using atrest::stan::StreamingServer;

constexpr size_t kStepsMax = 200;

// Bytes of the input, as long as there are some; zeros then.
class Input {
 public:
  Input(const uint8_t* data, size_t size) : rest_(data, size) {}
  bool empty() const { return rest_.empty(); }
  uint8_t Byte() {
    if (rest_.empty()) return 0;
    const uint8_t byte = rest_[0];
    rest_ = rest_.subspan(1);
    return byte;
  }
  ByteView Take(size_t size) {
    const ByteView taken = rest_.first(std::min(size, rest_.size()));
    rest_ = rest_.subspan(taken.size());
    return taken;
  }
  std::string Name(const char* prefix) { return prefix + std::to_string(Byte() % 3); }

 private:
  ByteView rest_;
};

class World : public atrest::stan::StanFixture {
 public:
  World() {
    limits_.max_channels = 3;
    limits_.all.max_messages = 4;
    limits_.all.max_inactivity_ns = 5 * kSecond;
    file_options_ = {};
    options_.heartbeat_interval_ns = kSecond;
    options_.heartbeat_timeout_ns = kSecond / 10;
    options_.heartbeat_fail_count = 2;
    options_.debug = options_.trace = true;
    Begin();
  }

  void Restart() {
    const auto clients = server_->ClientIds();
    const auto channels = server_->ChannelNames();
    const uint64_t subscriptions = server_->totals().subscriptions;
    Stop();
    Begin();
    ATREST_CHECK(server_->ClientIds() == clients);
    ATREST_CHECK(server_->ChannelNames() == channels);
    ATREST_CHECK(server_->totals().subscriptions == subscriptions);
  }

  void Drain() override {
    StanFixture::Drain();
    ATREST_CHECK(server_->phase() == StreamingServer::Phase::kReady ||
                 server_->phase() == StreamingServer::Phase::kStarting);
    bus_.sent.clear();
    log_.Take();
  }

  void Step(Input& input);

 private:
  void Begin() {
    bus_.alive = {"hb0", "hb1", "hb2"};
    Open();
    ATREST_CHECK(server_->phase() == StreamingServer::Phase::kReady);
  }
  template <typename M>
  void Send(const std::string& subject, const M& message) {
    bus_.Deliver(subject, "reply", Encoded(message));
  }
  void Subscribe(Input& input);
  void Acknowledge(Input& input);
};

void World::Subscribe(Input& input) {
  atrest::wire::StanSubscriptionRequest request;
  request.client_id = input.Name("c");
  request.subject = input.Name("foo");
  request.inbox = input.Name("i");
  request.max_in_flight = input.Byte() % 16;
  request.ack_wait_s = input.Byte() % 16;
  if (input.Byte() % 2 == 0) request.queue_group = input.Name("g");
  if (input.Byte() % 2 == 0) request.durable_name = input.Name("d");
  request.start_position = static_cast<atrest::wire::StanStartPosition>(input.Byte() % 6);
  request.start_sequence = input.Byte();
  Send("_STAN.sub.test-cluster", request);
}

void World::Acknowledge(Input& input) {
  std::vector<std::string> inboxes;
  for (const auto& [handle, pattern] : bus_.patterns) {
    if (pattern.starts_with("_INBOX.") && !pattern.ends_with("*")) inboxes.push_back(pattern);
  }
  if (inboxes.empty()) return;
  Send(
      inboxes[input.Byte() % inboxes.size()],
      atrest::wire::StanAck{.subject = input.Name("foo"), .sequence = uint64_t{input.Byte()} % 16});
}

void World::Step(Input& input) {
  switch (input.Byte() % 10) {
    case 0: {
      const std::string id = input.Name("c");
      atrest::wire::StanConnectRequest request;
      request.client_id = id;
      request.heartbeat_inbox = input.Name("hb");
      request.conn_id = atrest::ToBytes(id);
      return Send("_STAN.discover.test-cluster", request);
    }
    case 1: {
      atrest::wire::StanPubMsg message;
      message.client_id = input.Name("c");
      message.guid = "g";
      message.subject = input.Name("foo");
      message.data = Bytes(input.Byte(), 'x');
      return Send("_STAN.pub.test-cluster.x", message);
    }
    case 2:
      return Subscribe(input);
    case 3:
      return Acknowledge(input);
    case 4:
    case 5: {
      atrest::wire::StanUnsubscribeRequest request;
      request.client_id = input.Name("c");
      request.subject = input.Name("foo");
      request.inbox = input.Name("i");
      return Send(
          input.Byte() % 2 == 0 ? "_STAN.unsub.test-cluster" : "_STAN.subclose.test-cluster",
          request);
    }
    case 6:
      return Send("_STAN.close.test-cluster",
                  atrest::wire::StanCloseRequest{.client_id = input.Name("c")});
    case 7:
      bus_.alive = {"hb0", "hb1", "hb2"};
      if (input.Byte() % 4 == 0) bus_.alive.erase(input.Name("hb"));
      return Pass(input.Byte() * (kSecond / 50));
    case 8:
      return input.Byte() % 8 == 0 ? Restart() : Drain();
    default: {
      // Any bytes to any of the subjects.
      const size_t which = input.Byte() % bus_.patterns.size();
      auto pattern = bus_.patterns.begin();
      std::advance(pattern, which);
      std::string subject = pattern->second;
      if (subject.ends_with("*") || subject.ends_with(">")) subject.back() = '1';
      const size_t size = input.Byte();
      return bus_.Deliver(subject, input.Byte() % 2 == 0 ? "" : "reply", input.Take(size));
    }
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  Input input(data, size);
  World world;
  for (size_t step = 0; step < kStepsMax && !input.empty(); ++step) {
    world.Step(input);
    if (step % 4 == 3) world.Drain();
  }
  world.Drain();
  world.Restart();
  return 0;
}
