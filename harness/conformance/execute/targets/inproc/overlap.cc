// Overlapping clients of the store in this process. The seed decides whose request comes next.
#include "harness/scenario/overlap.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <utility>
#include <variant>
#include <vector>

#include "harness/conformance/execute/targets/inproc/driver.h"
#include "reference/base/assign.h"
#include "reference/base/random.h"

namespace atrest::driver {
namespace {

class SeededOverlap {
 public:
  // `positions` has the first sequence that each reader wants.
  SeededOverlap(Driver& target, const scenario::Overlap& step, uint64_t seed,
                std::vector<uint64_t> positions)
      : target_(target), step_(step), random_(seed), positions_(std::move(positions)) {
    seen_.publishers.resize(step.publishers.size());
    seen_.readers.resize(step.readers.size());
  }

  Result<verdict::Observation> Run() {
    const bool kills = step_.kill_after != 0;
    const uint64_t answers = kills ? step_.kill_after : scenario::MessageCountOf(step_);
    for (uint64_t i = 0; i < answers; ++i) {
      ATREST_TRY(StoreNext(/*is_answered=*/true));
      if (!positions_.empty() && random_.Below(step_.window) == 0)
        ATREST_TRY(Deliver(random_.Below(positions_.size())));
    }
    if (kills) ATREST_TRY(Kill());
    for (size_t i = 0; !kills && i < positions_.size(); ++i) ATREST_TRY(Deliver(i));
    return verdict::Observation{std::move(seen_), std::move(log_)};
  }

 private:
  Result<verdict::Outcome> Perform(const scenario::Action& action) {
    ATREST_ASSIGN(verdict::Observation seen, Do(target_, action, {}));
    std::ranges::move(seen.log, std::back_inserter(log_));
    return std::move(seen.outcome);
  }

  Status StoreNext(bool is_answered) {
    std::vector<size_t> ready;
    for (size_t i = 0; i < step_.publishers.size(); ++i) {
      if (seen_.publishers[i].sent < step_.publishers[i].payloads.size()) ready.push_back(i);
    }
    if (ready.empty()) return {};
    const size_t chosen = ready[random_.Below(ready.size())];
    const scenario::Publish& all = step_.publishers[chosen];
    verdict::Overlapped::Publisher& seen = seen_.publishers[chosen];
    const scenario::Publish one{all.channel, {all.payloads[seen.sent++]}};
    ATREST_ASSIGN(const verdict::Outcome outcome, Perform(one));
    if (is_answered) seen.acks.push_back({0, std::get<verdict::Published>(outcome).error});
    return {};
  }

  Status Deliver(size_t reader) {
    const scenario::Read rest{step_.readers[reader].channel, scenario::From::kSequence,
                              positions_[reader]};
    ATREST_ASSIGN(verdict::Outcome outcome, Perform(rest));
    auto* read = std::get_if<verdict::Read>(&outcome);
    if (read == nullptr) return {Code::kInvalid, "a reader cannot follow a damaged channel"};
    if (!read->deliveries.empty()) positions_[reader] = read->deliveries.back().sequence + 1;
    seen_.readers[reader].error = read->error;
    std::ranges::move(read->deliveries, std::back_inserter(seen_.readers[reader].deliveries));
    return {};
  }

  // Some of the messages in flight are stored, but none is answered.
  Status Kill() {
    for (uint64_t left = random_.Below(step_.window + 1); left > 0; --left)
      ATREST_TRY(StoreNext(/*is_answered=*/false));
    for (size_t i = 0; i < step_.publishers.size(); ++i) {
      seen_.publishers[i].sent = std::min<uint64_t>(seen_.publishers[i].acks.size() + step_.window,
                                                    step_.publishers[i].payloads.size());
    }
    return Perform(scenario::Kill{}).status();
  }

  Driver& target_;
  const scenario::Overlap& step_;
  Random random_;
  std::vector<uint64_t> positions_;
  verdict::Overlapped seen_;
  std::vector<verdict::LogLine> log_;
};

}  // namespace

Result<verdict::Observation> InprocDriver::Overlap(const scenario::Overlap& step) {
  std::vector<uint64_t> positions;
  for (const scenario::Overlap::Reader& reader : step.readers) {
    const store::Channel* channel = store_->FindChannel(reader.channel);
    positions.push_back(channel == nullptr ? 1 : channel->messages->LastSequence() + 1);
  }
  // The clock gives each step of a scenario an order of its own.
  const uint64_t seed = options_.seed ^ static_cast<uint64_t>(clock_.NowNs());
  return SeededOverlap(*this, step, seed, std::move(positions)).Run();
}

}  // namespace atrest::driver
