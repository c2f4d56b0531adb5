// The survey of a NATS Streaming store. The models of that server say which requirement a read
// violates, and the survey says what it has cost.
// Ownership: the scenario and the target are borrowed.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/model/ideal_mode.h"
#include "harness/conformance/oracles/stan/channel_ledger.h"
#include "harness/conformance/oracles/survey.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/known_store.h"

namespace atrest::judge {

class ChannelSurvey : public Survey {
 public:
  ChannelSurvey(const scenario::Scenario& scenario, driver::Driver& target)
      : keys_(scenario.keys),
        target_(target),
        knows_envelope_(target.Info().observables().knows_envelope) {}

  void Adopt(const std::vector<scenario::KnownMessage>& messages);
  void BeforeTampering();

  std::vector<verdict::Finding> Observe(size_t index, const scenario::Action& action,
                                        const verdict::Observation& seen,
                                        const std::string& node) override;
  std::vector<verdict::Impact> ImpactsOf(size_t index, const scenario::Scenario& scenario,
                                         const scenario::Expectation& expectation,
                                         const verdict::Outcome& outcome) const override;
  std::vector<scenario::Step> Plan(const scenario::Scenario& scenario,
                                   const verdict::History& history) const override;

  // For a finding about the latest step. The first has no effect, so that a known defect must
  // explain the violated requirement as well as the harm.
  const std::vector<verdict::Impact>& impacts() const { return impacts_; }
  // What the read has cost, in the order of the messages. It is empty if that is unknown.
  std::vector<verdict::Impact> HarmIn(const scenario::Read& read, const verdict::Read& seen) const;

 private:
  struct Acknowledged {
    std::set<uint64_t> in_this_run;
    std::set<uint64_t> stored;  // An orderly stop has followed.
  };

  void Follow(const scenario::Settings& settings, bool has_started);
  void Follow(const scenario::Publish& publish, const verdict::Published& published);
  void Follow(const scenario::Read& read, const verdict::Read& seen);
  void Follow(const scenario::ClientStep& step, const verdict::Outcome& outcome);
  void Receive(const scenario::Subscribe& durable, const verdict::Read& seen);
  void EndRun(bool is_orderly);
  void ApplyLimits(ChannelLedger& channel) const;
  void Report(const std::string& channel, std::vector<verdict::Impact> impacts);
  std::optional<scenario::Settings> SettingsFor(const std::string& key) const;

  const std::map<std::string, std::string>& keys_;
  driver::Driver& target_;
  const bool knows_envelope_;
  std::map<std::string, ChannelLedger> channels_;
  std::map<std::string, scenario::Subscribe> durables_;  // The open ones, by the scenario's name.
  std::map<std::pair<std::string, std::string>, Acknowledged> acks_;  // By channel and consumer.
  StoredChannels untampered_;
  scenario::Settings settings_;  // These three are those of the latest start.
  oracle::IdealMode mode_;
  bool has_started_ = false;
  bool runs_ = false;
  bool is_disturbed_ = false;  // An interrupt is armed, or the database is away.
  bool is_silent_ = false;     // The store may hold what the ledgers do not know.
  size_t step_ = 0;
  std::vector<verdict::Impact> impacts_;
};

}  // namespace atrest::judge
