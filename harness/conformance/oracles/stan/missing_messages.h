// For a scenario file of NATS Streaming, finds the acknowledged messages that a client lacks
// although the present key should open them. It reports them even where the documentation allows
// that. docs/reference/runs.md gives the rules.
// Ownership: the scenario and the model are borrowed.
// Threads: none shared.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/conformance/oracles/model/listed_answer.h"
#include "harness/conformance/oracles/model/model.h"

namespace atrest::judge {

class ChannelSurvey;

// Returns the start without those limits on size and age that the scenario cannot reach. The models
// owe nothing under such a limit.
scenario::Start WithoutIdleLimits(scenario::Start start, const scenario::Scenario& scenario);

class MissingMessages {
 public:
  MissingMessages(const scenario::Scenario& scenario, oracle::Model& model)
      : scenario_(scenario), model_(model) {}

  // Takes each step after the model. `survey` says why the messages may be missing.
  std::optional<verdict::Finding> Observe(const scenario::Action& action,
                                          const verdict::Outcome& outcome,
                                          oracle::ListedAnswer listed, const ChannelSurvey& survey);

  // Whether a read has lacked messages that may be lost, and no whole read has had them since.
  bool has_open_read() const { return !open_channels_.empty(); }

 private:
  // All that a subscription has received, as if it were one read.
  struct Reading {
    scenario::Read read;
    verdict::Read seen = {};
  };

  void Subscribe(const scenario::Subscribe& request);
  std::optional<verdict::Finding> Judge(const scenario::Read& read, const verdict::Read& seen,
                                        oracle::ListedAnswer listed, const ChannelSurvey& survey);

  const scenario::Scenario& scenario_;
  oracle::Model& model_;
  std::map<std::string, Reading> subscriptions_;
  std::set<std::string> open_channels_;
};

}  // namespace atrest::judge
