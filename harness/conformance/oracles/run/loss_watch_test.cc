// When a consumer that a disturbed cluster does not serve counts as lost for good.
#include "harness/conformance/oracles/run/loss_watch.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "harness/conformance/execute/targets/registry.h"
#include "harness/drivers/server/server_or_cluster.h"

namespace atrest::runner {
namespace {

constexpr char kNobodyAnswers[] = "No responders available for request";

// The consumer gives `error` for the first `failures` requests.
class UnsettledCluster : public driver::ServerOrCluster {
 public:
  UnsettledCluster(std::string error, int failures, std::string error_of_stream)
      : ServerOrCluster(driver::MakeDriver("inproc", {}).value(), nullptr),
        error_(std::move(error)),
        failures_(failures),
        error_of_stream_(std::move(error_of_stream)) {}

  std::string Disturbance() const override { return "the consumer has no leader"; }
  Seen Wait(const scenario::Wait& /*wait*/) override { return verdict::Observation(); }
  Seen Read(const scenario::Read& /*read*/) override {
    return verdict::Observation{verdict::Read{{}, error_of_stream_}, {}};
  }
  Seen ActOnStream(const scenario::JetstreamStep& /*step*/) override {
    return verdict::Observation{verdict::Read{{}, failures_-- > 0 ? error_ : ""}, {}};
  }

 private:
  const std::string error_;
  int failures_;
  const std::string error_of_stream_;
};

bool ConsumerStaysLost(const std::string& error, int failures, const char* error_of_stream = "") {
  scenario::Scenario scenario;
  scenario.needs = {"jetstream"};
  UnsettledCluster cluster(error, failures, error_of_stream);
  LossWatch watch(scenario, cluster);
  watch.Observe({"", scenario::Fetch{"ORDERS", "billing"}},
                {{.impacts = {{verdict::Effect::kConsumerLost, "ORDERS", "billing"}}, .step = 7}});
  return watch.lasting().contains(7);
}

TEST(LossWatchTest, AConsumerForWhichNobodyAnswersIsLost) {
  EXPECT_TRUE(ConsumerStaysLost(kNobodyAnswers, 100));
  EXPECT_TRUE(ConsumerStaysLost("consumer not found (10014)", 1));
}

TEST(LossWatchTest, AConsumerThatReturnsAfterAnElectionIsNotLost) {
  for (const int failures : {0, 1, 2}) EXPECT_FALSE(ConsumerStaysLost(kNobodyAnswers, failures));
}

TEST(LossWatchTest, AClusterThatDoesNotServeTheStreamProvesNothing) {
  EXPECT_FALSE(ConsumerStaysLost(kNobodyAnswers, 100, "temporarily unavailable (10008)"));
}

}  // namespace
}  // namespace atrest::runner
