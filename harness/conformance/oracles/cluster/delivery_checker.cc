#include <map>
#include <string>

#include "harness/conformance/oracles/cluster/documented_outcomes.h"
#include "harness/conformance/oracles/cluster/run_checkers.h"
#include "harness/conformance/oracles/cluster/sent_payloads.h"
#include "harness/stores/sealing.h"

namespace atrest::cluster {
namespace {

class DeliveryChecker : public Checker {
 public:
  const char* name() const override { return "delivery"; }
  void AtRest(const History& history, std::vector<Violation>& found) override {
    payloads_.Follow(history);
    const auto from = [&](Excuse what) { return ExcusedFrom(history, what).at_ns; };
    const Excuses excuses = {from(&Leeway::unsent_stored), from(&Leeway::foreign_seals),
                             from(&Leeway::gaps_stored)};
    for (; seen_ < history.delivered.size(); ++seen_) {
      const Delivered& delivered = history.delivered[seen_];
      if (!IsSent(delivered) && !IsOfDamage(delivered, excuses)) {
        Report(delivered, "H-faithful", "that nobody published", found);
      }
      CheckOrder(delivered, found);
    }
  }

 private:
  // From when on something may be delivered.
  struct Excuses {
    int64_t unsent_ns = 0;
    int64_t sealed_ns = 0;
    int64_t empty_ns = 0;
  };
  struct Position {
    uint64_t epoch = 0;
    uint64_t sequence = 0;
  };

  void Report(const Delivered& delivered, const char* requirement, const std::string& what,
              std::vector<Violation>& found) {
    found.push_back({name(), "", requirement,
                     delivered.client_id + " got " + delivered.channel + ":" +
                         std::to_string(delivered.sequence) + " " + what});
  }

  bool IsSent(const Delivered& delivered) {
    return payloads_.Count(payloads_.Of(delivered.channel, delivered.payload)).sent > 0;
  }

  // Not what a client sent, but what a damage makes of it.
  static bool IsOfDamage(const Delivered& delivered, const Excuses& excuses) {
    if (delivered.at_ns > excuses.unsent_ns) return true;
    if (delivered.payload.empty()) return delivered.at_ns > excuses.empty_ns;
    return stores::LooksSealed(delivered.payload) && delivered.at_ns > excuses.sealed_ns;
  }

  void CheckOrder(const Delivered& delivered, std::vector<Violation>& found) {
    if (delivered.redelivered) return;
    Position& last = last_[delivered.subscription];
    if (last.epoch == delivered.epoch && delivered.sequence <= last.sequence) {
      Report(delivered, "K-redelivery", "as new behind " + std::to_string(last.sequence), found);
    }
    last = {delivered.epoch, delivered.sequence};
  }

  SentPayloads payloads_;
  size_t seen_ = 0;
  std::map<uint64_t, Position> last_;  // by subscription
};

}  // namespace

std::unique_ptr<Checker> MakeDeliveryChecker() { return std::make_unique<DeliveryChecker>(); }

}  // namespace atrest::cluster
