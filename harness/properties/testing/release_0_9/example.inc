// Four properties of encryption at rest. To choose the server and the number of cases:
//
//     ATREST_TARGET=nats-server RC_PARAMS=max_success=10 ./encryption_test
//
// `*Generator()` draws a random value, and SomeSteps() draws publishes, reads and restarts. Check
// runs the steps on the server. Besides the assertions here, it requires that no file holds a
// readable copy of a payload that was published with a key.
#include <atrest/properties.h>

using namespace atrest::properties;

RC_GTEST_PROP(Encryption, APlaintextStoreKeepsItsMessagesWhenItGetsAKey, ()) {
  Scenario scenario;
  scenario.Start({.key = std::nullopt}).Publish(*SomePayloads()).Stop();
  scenario.Start({.key = *AnyKey(), .cipher = *AnyCipher()}).Then(*SomeSteps()).Read();
  Check(scenario, [&](const Result& result) {
    const Payloads& after_encrypting = result.reads.back();
    RC_ASSERT(after_encrypting == scenario.published());
  });
}

RC_GTEST_PROP(Encryption, MessagesSurviveACipherSwitch, ()) {
  const Key key = *AnyKey();
  const std::string cipher = *AnyCipher();
  Scenario scenario;
  scenario.Start({.key = key, .cipher = cipher}).Publish(*SomePayloads()).Stop();
  scenario.Start({.key = key, .cipher = *AnotherCipher(cipher)}).Then(*SomeSteps()).Read();
  Check(scenario, [&](const Result& result) {
    const Payloads& after_the_switch = result.reads.back();
    RC_ASSERT(after_the_switch == scenario.published());
  });
}

RC_GTEST_PROP(Encryption, AWrongKeyRevealsNothingAndDestroysNothing, ()) {
  const Key key = *AnyKey();
  Scenario scenario;
  scenario.Start({.key = key}).Publish(*SomePayloads()).Stop();
  scenario.Start({.key = *AnotherKey(key)}).Read().Stop();
  scenario.Start({.key = key}).Then(*SomeSteps()).Read();
  Check(scenario, [&](const Result& result) {
    RC_ASSERT(result.reads.front().empty());
    RC_ASSERT(result.reads.back() == scenario.published());
  });
}

RC_GTEST_PROP(Encryption, RaftLogsHoldNoPlaintext, ()) {
  Scenario scenario = Scenario::OnCluster(3);
  scenario.Start({.key = *AnyKey(), .cipher = *AnyCipher()}).Publish(*SomePayloads());
  scenario.Then(*SomeSteps()).Read().Stop();
  Check(scenario);  // It searches the files of all three nodes, including their Raft logs.
}
