// Eleven properties of encryption at rest. To choose the server and the number of cases:
//
//     ATREST_TARGET=nats-server RC_PARAMS=max_success=10 ./encryption_test
//
// `*Generator()` draws a random value, and SomeSteps() draws publishes, reads and restarts. Check
// runs the steps on the server. Besides the assertions here, it requires that no file holds a
// readable payload or key, and that no nonce repeats. It skips the test on a server that lacks a
// step, as NATS Streaming lacks key rotation. CheckIfSupported also does so if it lacks a cluster.
#include <atrest/properties.h>

#include <algorithm>

using namespace atrest::properties;

void CheckThatPlaintextSurvivesAKey(const Payloads& plaintext) {
  Scenario scenario;
  scenario.Start({.key = std::nullopt}).Publish(plaintext).Stop();
  scenario.Start({.key = *AnyKey(), .cipher = *AnyCipher()}).Then(*SomeSteps()).Read();
  Check(scenario, [&](const Result& result) {
    const Payloads& after_encrypting = result.reads.back();
    RC_ASSERT(after_encrypting == scenario.published());
  });
}

// This leaves out payloads that begin with byte 1 or 2. NATS Streaming marks ciphertext with these
// bytes, so once it has a key it delivers neither such a payload nor any later one (defect stan-3).
RC_GTEST_PROP(Encryption, APlaintextStoreKeepsItsMessagesWhenItGetsAKey, ()) {
  const auto is_kept = [](const std::string& bytes) { return bytes[0] != 1 && bytes[0] != 2; };
  CheckThatPlaintextSurvivesAKey(*SomePayloads(rc::gen::suchThat(AnyBytes(), is_kept)));
}

// Without that filter, RapidCheck finds stan-3 in NATS Streaming and in the reference. To see it:
//
//     ./encryption_test --gtest_also_run_disabled_tests --gtest_filter='*AnyPlaintext*'
RC_GTEST_PROP(Encryption, DISABLED_AnyPlaintextSurvivesAKey, ()) {
  CheckThatPlaintextSurvivesAKey(*SomePayloads(AnyBytes()));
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

// No client connects under the wrong key, because NATS Streaming would record it in the store.
RC_GTEST_PROP(Encryption, AWrongKeyChangesNoByte, ()) {
  const Key key = *AnyKey();
  Scenario scenario;
  scenario.Start({.key = key}).Publish(*SomePayloads()).Stop();
  scenario.Start({.key = *AnotherKey(key)}).Stop();
  Check(scenario, [&](const Result& result) {
    const Files& before = result.files_after_stop(0);
    const Files& after = result.files_after_stop(1);
    RC_ASSERT(after == before);
  });
}

RC_GTEST_PROP(Encryption, RaftLogsHoldNoPlaintext, ()) {
  Scenario scenario = Scenario::OnCluster(3);
  scenario.Start({.key = *AnyKey(), .cipher = *AnyCipher()}).Publish(*SomePayloads());
  scenario.Then(*SomeSteps()).Read().Stop();
  CheckIfSupported(scenario);  // It searches the files of all nodes, including their Raft logs.
}

RC_GTEST_PROP(Encryption, TwoServersAgree, ()) {
  Scenario scenario;
  scenario.Start({.key = *AnyKey()}).Publish(*SomePayloads()).Then(*SomeSteps()).Read();
  Check(scenario, [&](const Result& result) {
    const Result other = RunScenario(scenario, {.name = "inproc"});
    RC_ASSERT(other.passed());
    RC_ASSERT(result.reads == other.reads);
  });
}

RC_GTEST_PROP(Encryption, TheBytesOnDiskRevealNothing, ()) {
  const std::string secret = *AnyPayload();
  Scenario scenario;
  scenario.Start({.key = *AnyKey(), .cipher = *AnyCipher()});
  scenario.Publish({secret, secret}).Then(*SomeSteps()).Stop();
  Check(scenario, [&](const Result& result) {
    for (const auto& [path, bytes] : result.files()) {
      for (size_t at = 0; at + 6 <= secret.size(); ++at)
        RC_ASSERT(bytes.find(secret.substr(at, 6)) == std::string::npos);
    }
  });
}

RC_GTEST_PROP(Encryption, ARotationKeepsAllMessages, ()) {
  const Key key = *AnyKey();
  Scenario scenario;
  scenario.Start({.key = key}).Publish(*SomePayloads()).Rotate(*AnotherKey(key));
  scenario.Then(*SomeSteps({Step::kPublish, Step::kRead, Step::kRotate})).Stop().Read();
  CheckIfSupported(scenario, [&](const Result& result) {
    const Payloads& with_the_last_key_alone = result.reads.back();
    RC_ASSERT(with_the_last_key_alone == scenario.published());
  });
}

RC_GTEST_PROP(Encryption, AChangedByteIsNeverDelivered, ()) {
  Scenario scenario;
  scenario.Start({.key = *AnyKey(), .cipher = *AnyCipher()}).Publish(*SomePayloads());
  scenario.Then(*SomeSteps()).Tamper(*AnyDamage()).Read();
  Check(scenario, [&](const Result& result) {
    for (const std::string& payload : result.reads.back())
      RC_ASSERT(std::ranges::count(scenario.published(), payload) > 0);
  });
}

RC_GTEST_PROP(Encryption, OneNodeWithAnotherKeyDoesNoHarm, ()) {
  const Key key = *AnyKey();
  const std::string node = *AnyNode(3);
  Scenario scenario = Scenario::OnCluster(3);
  scenario.Start({.key = key}).Publish(*SomePayloads());
  scenario.Start({.key = *AnotherKey(key)}, node).Publish(*SomePayloads());
  scenario.Start({.key = key}, node).Elect(node).Read();
  CheckIfSupported(scenario, [&](const Result& result) {
    const Payloads& from_that_node = result.reads.back();
    RC_ASSERT(from_that_node == scenario.published());
  });
}

RC_GTEST_PROP(Encryption, ADurableConsumerKeepsItsPosition, ()) {
  Scenario scenario;
  scenario.Start({.key = *AnyKey(), .cipher = *AnyCipher()}).Publish(*SomePayloads()).Consume(1);
  scenario.Then(*SomeSteps({Step::kPublish, Step::kConsume, Step::kStop})).Stop().Consume();
  CheckIfSupported(scenario, [&](const Result& result) {
    const Payloads each_message_once = result.consumed();
    RC_ASSERT(each_message_once == scenario.published());
  });
}
