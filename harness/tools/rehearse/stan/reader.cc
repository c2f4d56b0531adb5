#include "harness/tools/rehearse/stan/reader.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

// Of neighbours that do not come, so many are asked for one by one. A server decides by a message's
// seal: then the next that is sealed otherwise is asked for.
constexpr int kSilentMax = 50;

class ChannelReader {
 public:
  ChannelReader(driver::WireClients& clients, const std::string& channel, const Stream& stored,
                Stream& seen)
      : clients_(clients), channel_(channel), stored_(stored), seen_(seen) {}

  Status Read() {
    ATREST_ASSIGN(uint64_t next, ReadFrom(scenario::From::kFirst, 0));
    int silent = 0;
    // By the messages that should be there; what else comes, comes between them.
    auto message = stored_.messages.begin();
    while (true) {
      message =
          std::ranges::lower_bound(message, stored_.messages.end(), next, {}, &Message::sequence);
      if (message == stored_.messages.end()) return Status();
      ATREST_ASSIGN(const uint64_t after, ReadFrom(scenario::From::kSequence, message->sequence));
      if (after > message->sequence) {
        silent = 0;
        next = after;
        continue;
      }
      if (seen_.stalls_at == 0) seen_.stalls_at = message->sequence;
      if (++silent > kSilentMax) {
        const bool is_sealed = message->sealed_sum != 0;
        message = std::find_if(message, stored_.messages.end(), [&](const Message& other) {
          return (other.sealed_sum != 0) != is_sealed;
        });
        silent = 0;
        if (message == stored_.messages.end()) return Status();
        next = message->sequence;
      } else {
        next = message->sequence + 1;
      }
    }
  }

 private:
  // The sequence behind the last that came; 0 where none did.
  Result<uint64_t> ReadFrom(scenario::From from, uint64_t sequence) {
    const auto answer = clients_.Read({channel_, from, sequence}, /*may_fail=*/false);
    ATREST_TRY(answer.trouble);
    const auto& read = std::get<verdict::Read>(answer.outcome);
    if (!read.error.empty()) seen_.trouble = read.error;
    uint64_t last = 0;
    for (const verdict::Delivery& delivery : read.deliveries) {
      seen_.messages.push_back({delivery.sequence, SumOf("", "", delivery.payload)});
      last = std::max(last, delivery.sequence);
    }
    return read.deliveries.empty() ? 0 : last + 1;
  }

  driver::WireClients& clients_;
  const std::string& channel_;
  const Stream& stored_;
  Stream& seen_;
};

}  // namespace

Result<Contents> ReadStanServer(driver::WireClients& clients, const Contents& stored) {
  Contents seen;
  for (const auto& [channel, stream] : stored) {
    if (channel == driver::WireClients::kBarrierChannel) continue;
    Stream& its = seen[channel];
    ATREST_TRY(ChannelReader(clients, channel, stream, its).Read());
    Sort(its.messages);
  }
  return seen;
}

}  // namespace atrest::rehearse
