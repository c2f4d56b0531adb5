#include "harness/conformance/oracles/model/jetstream/model.h"

#include <gtest/gtest.h>

#include "harness/conformance/oracles/model/jetstream/subjects.h"

namespace atrest::oracle {
namespace {

using scenario::JetstreamStep;
using Payloads = std::vector<std::pair<uint64_t, std::string>>;

// A story told to the model: each verb is a step together with what was seen. All answer with the
// "requirement: message" of the first finding, or "".
class JetstreamModelTest : public testing::Test {
 protected:
  static scenario::Settings Key(const std::string& key, const std::string& previous = "") {
    scenario::Settings settings;
    if (!key.empty()) settings.key_option = key;
    if (!previous.empty()) settings.previous_key = previous;
    return settings;
  }
  static scenario::Settings Cipher(const std::string& cipher) {
    scenario::Settings settings = Key("K");
    settings.cipher = cipher;
    return settings;
  }

  std::string Start(const scenario::Settings& settings, const std::string& refusal = "") {
    return See(scenario::Start{settings}, verdict::Started{refusal.empty(), refusal});
  }
  std::string Restart(const scenario::Settings& settings, const std::string& refusal = "") {
    EXPECT_EQ(See(scenario::Wait{1000}, verdict::Done{}), "");
    EXPECT_EQ(See(scenario::Stop{}, verdict::Done{}), "");
    return Start(settings, refusal);
  }
  std::string Make(const scenario::MakeStream& stream, const std::string& error = "") {
    return See(JetstreamStep(stream), verdict::Answered{error});
  }
  std::string Publish(const std::vector<std::string>& payloads, const std::string& subject = "S") {
    return See(scenario::Publish{subject, payloads}, verdict::Published{payloads.size(), ""});
  }
  std::string Read(const Payloads& messages) { return See(scenario::Read{"S"}, Got(messages)); }
  std::string Lacks(const std::string& stream = "S") {
    return See(scenario::Read{stream}, verdict::Read{{}, "stream not found"});
  }
  std::string Fetch(const Payloads& messages) {
    return See(JetstreamStep(scenario::Fetch{"S", "C"}), Got(messages));
  }
  std::string Answer(const JetstreamStep& step, const std::string& error = "") {
    return See(step, verdict::Answered{error});
  }
  // A stream with the messages "one", "two" and "three" under the key K.
  void Begin(const scenario::MakeStream& stream = {"S"}) {
    EXPECT_EQ(Start(Key("K")), "");
    EXPECT_EQ(Make(stream), "");
    EXPECT_EQ(Publish({"one", "two", "three"}), "");
  }

  static verdict::Read Got(const Payloads& messages) {
    verdict::Read read;
    for (const auto& [sequence, payload] : messages)
      read.deliveries.push_back({sequence, payload, "S"});
    return read;
  }
  std::string See(const scenario::Action& action, const verdict::Outcome& outcome) {
    const auto findings = model_.Observe(action, {outcome, {}});
    return findings.empty() ? "" : findings[0].requirement + ": " + findings[0].message;
  }

  const Payloads all_ = {{1, "one"}, {2, "two"}, {3, "three"}};
  JetstreamModel model_{{{"K", "the key"}, {"L", "another key"}}};
};

TEST_F(JetstreamModelTest, AFirstStartThatIsRefusedChangesNothing) {
  EXPECT_EQ(Start(Key("K"), "no"), "J-kept: the server must start, and refused: no");
}

TEST_F(JetstreamModelTest, OnlyAnUnknownNameOfTheKeyMayBeRefused) {
  scenario::Settings settings = Key("K");
  settings.key_spelling = "encryptionkey";
  EXPECT_EQ(Start(settings, "no"), "");
  settings.key_spelling = "Encryption_Key";
  EXPECT_EQ(Start(settings, "no"), "J-kept: the server must start, and refused: no");
}

TEST_F(JetstreamModelTest, AConsumerCanBeMade) {
  Begin();
  const scenario::MakeConsumer consumer{"S", "C"};
  EXPECT_EQ(Answer(consumer, "no"), "J-kept: the consumer C of S cannot be made: no");
  EXPECT_EQ(Answer(consumer), "");
  EXPECT_EQ(Answer(consumer, "no"), "") << "it may have another configuration";
}

TEST_F(JetstreamModelTest, WhatWasAckedStaysAndWhatWasRemovedDoesNotComeBack) {
  Begin();
  EXPECT_EQ(Read(all_), "");
  EXPECT_EQ(Answer(scenario::RemoveMessages{"S", {2}}), "");
  EXPECT_EQ(Restart(Key("K")), "");
  EXPECT_EQ(Read({{1, "one"}, {3, "three"}}), "");
  EXPECT_EQ(Read(all_), "J-kept: removed and back: S:2, \"two\" on S");
  EXPECT_EQ(Read({{2, "two"}}), "J-kept: acked and lost: S:1, \"one\" on S, and 1 more");
  EXPECT_EQ(Read({{2, "two"}, {9, "nine"}}),
            "J-kept: published by nobody: S:9 came as \"nine\" on S");
  EXPECT_EQ(Read({{2, "TWO"}, {9, "nine"}}),
            "J-kept: not as published: S:2 came as \"TWO\" on S, and was \"two\" on S");
  EXPECT_EQ(Lacks(), "J-kept: the stream S is lost (messages: 2): stream not found");
  EXPECT_EQ(Lacks(), "") << "it is said once";
}

TEST_F(JetstreamModelTest, SequencesGoOnBehindWhatWasPurged) {
  Begin();
  EXPECT_EQ(Answer(scenario::Purge{"S", "", 1}), "");
  EXPECT_EQ(Read({{3, "three"}}), "");
  EXPECT_EQ(Answer(scenario::Purge{"S"}), "");
  EXPECT_EQ(Restart(Key("K")), "");
  EXPECT_EQ(Publish({"four"}), "");
  EXPECT_EQ(Read({{1, "four"}}), "J-kept: acked and lost: S:4, \"four\" on S");
}

TEST_F(JetstreamModelTest, LimitsAndBucketsKeepTheLast) {
  scenario::MakeStream few{"S"};
  few.max_messages = 2;
  Begin(few);
  EXPECT_EQ(Read({{2, "two"}, {3, "three"}}), "");
  scenario::MakeStream bucket{"KV_b"};
  bucket.bucket = true;
  EXPECT_EQ(Make(bucket), "");
  EXPECT_EQ(Publish({"old", "new"}, "$KV.b.color"), "");
  EXPECT_EQ(Publish({"big"}, "$KV.b.size"), "");
  const verdict::Read whole{{{2, "new", "$KV.b.color"}, {3, "big", "$KV.b.size"}}, ""};
  EXPECT_EQ(See(scenario::Read{"KV_b"}, whole), "");
}

TEST_F(JetstreamModelTest, ASettingThatIsChangedIsToBlame) {
  Begin();
  EXPECT_EQ(Restart(Cipher("AES")), "");
  EXPECT_EQ(Read({{1, "one"}, {2, "two"}}), "J-change-cipher: acked and lost: S:3, \"three\" on S");
  EXPECT_EQ(Restart(Key("L", "K"), "no"), "J-change-key: the server must start, and refused: no");
}

TEST_F(JetstreamModelTest, AStreamCanBeMadeWhereNothingIsInItsWay) {
  EXPECT_EQ(Start(Key("K")), "");
  EXPECT_EQ(Make({"S"}, "no place"), "J-kept: the stream S cannot be made: no place");
  EXPECT_EQ(Make({"S"}), "");
  EXPECT_EQ(Make({"T", {"S"}}, "subjects overlap"), "");
}

TEST_F(JetstreamModelTest, EncryptionCanComeLater) {
  EXPECT_EQ(Start(Key("")), "");
  EXPECT_EQ(Make({"S"}), "");
  EXPECT_EQ(Publish({"one"}), "");
  EXPECT_EQ(Restart(Key("K")), "");
  EXPECT_EQ(Lacks(), "J-encrypt-later: the stream S is lost (messages: 1): stream not found");
}

TEST_F(JetstreamModelTest, AWrongKeyMayHideButNotDestroy) {
  Begin();
  for (const char* key : {"L", ""}) {
    EXPECT_EQ(Restart(Key(key)), "");
    EXPECT_EQ(Lacks(), "");
    EXPECT_EQ(Make({"S"}, "error creating store"), "");
    EXPECT_EQ(Restart(Key("K")), "");
    EXPECT_EQ(Read(all_), "");
  }
  EXPECT_EQ(Restart(Key("L"), "no"), "") << "it may refuse";
  EXPECT_TRUE(model_.FoundReasonToRefuse());
  EXPECT_EQ(Start(Key("L")), "");
  EXPECT_EQ(Make({"S"}), "");
  EXPECT_EQ(Publish({"new"}), "");
  EXPECT_EQ(Read({{1, "new"}}), "");
  EXPECT_EQ(Restart(Key("K")), "");
  EXPECT_EQ(Read({}), "J-wrong-key: acked and lost: S:1, \"one\" on S, and 2 more");
}

TEST_F(JetstreamModelTest, OnlyAClusterNeedNotServeWhatReplacesAnUnreadableStream) {
  const verdict::Published refused{0, "No responders available for request"};
  for (const uint64_t nodes : {1u, 3u}) {
    model_ = JetstreamModel({{"K", "the key"}, {"L", "another key"}}, nodes);
    Begin();
    EXPECT_EQ(Restart(Key("L")), "");
    EXPECT_EQ(Make({"S"}) + Make({"T"}), "");
    EXPECT_EQ(See(scenario::Publish{"S", {"new"}}, refused).empty(), nodes == 3);
    EXPECT_NE(See(scenario::Publish{"T", {"new"}}, refused), "");
    EXPECT_EQ(Restart(Key("K")), "");
    EXPECT_NE(Read({}), "");
  }
}

TEST_F(JetstreamModelTest, WhatIsMadeUnderANewKeyIsKeptUnderIt) {
  Begin();
  EXPECT_EQ(Restart(Key("L")), "");
  EXPECT_EQ(Make({"S"}), "");
  EXPECT_EQ(Publish({"new"}), "");
  EXPECT_EQ(Restart(Key("L")), "");
  EXPECT_EQ(Lacks(), "J-kept: the stream S is lost (messages: 1): stream not found");
}

TEST_F(JetstreamModelTest, AChangeOfKeysCanBeTakenBack) {
  Begin();
  EXPECT_EQ(Restart(Key("L", "K"), "no"), "J-change-key: the server must start, and refused: no");
  EXPECT_EQ(Start(Key("K")), "");
  EXPECT_EQ(Lacks(), "") << "it may be under the new key";
  EXPECT_EQ(Restart(Key("K", "L")), "");
  EXPECT_EQ(Lacks(), "J-change-key: the stream S is lost (messages: 3): stream not found");
}

TEST_F(JetstreamModelTest, ConsumersGoOnWhereTheyWere) {
  Begin();
  EXPECT_EQ(Answer(scenario::MakeConsumer{"S", "C"}), "");
  EXPECT_EQ(Fetch({{1, "one"}, {2, "two"}}), "J-kept: not handed out: S:3, \"three\" on S");
  EXPECT_EQ(Answer(scenario::AckFetched{"S", "C", {1, 2}}), "");
  EXPECT_EQ(Publish({"four"}), "");
  EXPECT_EQ(Restart(Key("L", "K")), "");
  EXPECT_EQ(Read({{1, "one"}, {2, "two"}, {3, "three"}, {4, "four"}}), "");
  EXPECT_EQ(Fetch({{1, "one"}, {4, "four"}}),
            "J-change-key: acked and handed out again: S:1, \"one\" on S");
  EXPECT_EQ(See(JetstreamStep(scenario::Fetch{"S", "C"}), verdict::Read{{}, "no such consumer"}),
            "J-kept: the consumer C of S is lost: no such consumer");
}

TEST_F(JetstreamModelTest, WhatIsNotAckedComesAgainInTime) {
  Begin();
  EXPECT_EQ(Answer(scenario::MakeConsumer{"S", "C", 1}), "");
  EXPECT_EQ(Fetch(all_), "");
  EXPECT_EQ(Answer(scenario::AckFetched{"S", "C", {1, 3}}), "");
  EXPECT_EQ(Fetch({}), "");
  EXPECT_EQ(See(scenario::Wait{5000}, verdict::Done{}), "");
  EXPECT_EQ(Fetch({}), "J-kept: not handed out: S:2, \"two\" on S");
}

TEST_F(JetstreamModelTest, AcksOfAWorkQueueRemoveUnlessAKillComesSoon) {
  scenario::MakeStream queue{"S"};
  queue.retention = scenario::MakeStream::Retention::kWorkQueue;
  Begin(queue);
  EXPECT_EQ(Answer(scenario::MakeConsumer{"S", "C"}), "");
  EXPECT_EQ(Fetch(all_), "");
  EXPECT_EQ(Answer(scenario::AckFetched{"S", "C", {1}}), "");
  EXPECT_EQ(Read(all_), "") << "it goes soon";
  EXPECT_EQ(See(scenario::Kill{}, verdict::Done{}), "");
  EXPECT_EQ(Start(Key("K")), "");
  EXPECT_EQ(Fetch({{1, "one"}}), "") << "an ack may be forgotten";
  EXPECT_EQ(Answer(scenario::AckFetched{"S", "C", {1}}), "");
  EXPECT_EQ(Restart(Key("K")), "");
  EXPECT_EQ(Read(all_), "J-kept: removed and back: S:1, \"one\" on S");
}

TEST_F(JetstreamModelTest, AnAckRightBeforeAStopMayBeForgotten) {
  Begin();
  EXPECT_EQ(Answer(scenario::MakeConsumer{"S", "C"}), "");
  EXPECT_EQ(Fetch(all_), "");
  EXPECT_EQ(Answer(scenario::AckFetched{"S", "C", {1, 2, 3}}), "");
  EXPECT_EQ(See(scenario::Stop{}, verdict::Done{}), "");
  EXPECT_EQ(Start(Key("K")), "");
  EXPECT_EQ(Fetch(all_), "");
}

TEST_F(JetstreamModelTest, AnUpgradeKeepsAllAtEachStartBehindIt) {
  scenario::Settings older = Key("K");
  older.server = "older";
  EXPECT_EQ(Start(older), "");
  EXPECT_EQ(Make({"S"}), "");
  EXPECT_EQ(Publish({"one"}), "");
  EXPECT_EQ(Restart(Key("K")), "");
  EXPECT_EQ(Read({{1, "one"}}), "");
  EXPECT_EQ(Restart(Key("K")), "");
  EXPECT_EQ(Lacks(), "J-upgrade: the stream S is lost (messages: 1): stream not found");
  EXPECT_EQ(Publish({"two"}), "");
  EXPECT_EQ(Restart(older), "");
  EXPECT_EQ(Lacks(), "") << "nobody promises the way back";
}

TEST_F(JetstreamModelTest, FilesThatOthersChangedArePromisedNothingButAWholeCopyIs) {
  Begin();
  EXPECT_EQ(See(scenario::Stop{}, verdict::Done{}), "");
  scenario::Tamper tamper{{scenario::SaveCopy{".", "backup"}, scenario::RemoveFile{"jetstream"}}};
  EXPECT_EQ(See(tamper, verdict::Done{}), "");
  EXPECT_EQ(Start(Key("K")), "");
  EXPECT_EQ(Lacks(), "");
  EXPECT_EQ(See(scenario::Stop{}, verdict::Done{}), "");
  tamper.operations = {scenario::RestoreCopy{".", "backup"}};
  EXPECT_EQ(See(tamper, verdict::Done{}), "");
  EXPECT_EQ(Start(Key("K")), "");
  EXPECT_EQ(Lacks(), "J-kept: the stream S is lost (messages: 3): stream not found");
}

TEST_F(JetstreamModelTest, SubjectsHaveWildcards) {
  EXPECT_TRUE(IsSubjectOf("a.*.c", "a.b.c"));
  EXPECT_TRUE(IsSubjectOf("a.>", "a.b.c"));
  EXPECT_FALSE(IsSubjectOf("a.>", "a"));
  EXPECT_FALSE(IsSubjectOf("a.*", "a.b.c"));
  EXPECT_FALSE(IsSubjectOf("a.b", "a"));
}

}  // namespace
}  // namespace atrest::oracle
