// Which findings the supplied signatures explain, and above all which they do not.
#include "harness/conformance/decide/policy/defect_match.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/failure.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/verdict/crash.h"
#include "reference/env/mem_file_system.h"
#include "reference/env/posix_env.h"

namespace atrest::policy {
namespace {

using verdict::Bound;
using verdict::Effect;

constexpr char kStreamLost[] = "the stream A is lost (messages: 1): stream not found (10059)";
constexpr char kOtherStreamLost[] = "the stream B is lost (messages: 1): stream not found (10059)";

verdict::Impact LostMessage(const char* stream, Bound bound = Bound::kNotNewest, size_t step = 0) {
  return {Effect::kMessagesLost, stream, "", {1}, {bound}, step, step};
}

class DefectMatchTest : public testing::Test {
 protected:
  DefectMatchTest() {
    env::PosixFileSystem files;
    rules_ = suite::ScorecardRules::Load(files, ".").value();
    scenario_.keys = {{"K", "one key"}, {"L", "another key"}};
    Start("K");
    for (const char* name : {"A", "B"}) {
      Add(scenario::MakeStream{.stream = name, .compressed = name[0] == 'A'});
      Add(scenario::Publish{name, {"a payload"}});
    }
  }

  void Add(scenario::Action action) {
    scenario_.steps.push_back({"", std::move(action)});
    results_.push_back({scenario::StepResult::Kind::kRight});
  }
  void Start(const std::string& key, const std::string& previous = "") {
    scenario::Settings settings;
    settings.key_option = key;
    if (!previous.empty()) settings.previous_key = previous;
    if (!results_.empty()) Add(scenario::Stop{});
    Add(scenario::Start{settings});
  }
  void CreateUnderWrongKey() {
    Start("L");
    Add(scenario::MakeStream{"A"});
    Start("K");
  }

  // Adds a step that shows the finding.
  void See(const std::string& message, verdict::Impact impact) {
    Add(scenario::Wait{});
    findings_.push_back({.oracle = verdict::Oracle::kModel,
                         .message = message,
                         .impacts = {std::move(impact)},
                         .step = results_.size() - 1});
  }

  // The id for each finding, separated by spaces.
  std::string Matched(const std::string& release) const {
    std::vector<const verdict::Finding*> findings;
    findings.reserve(findings_.size());
    for (const verdict::Finding& finding : findings_) findings.push_back(&finding);
    std::string ids;
    for (const DefectMatch& match :
         MatchDefects({rules_.defects, {release}}, FactsOf(scenario_, results_), findings)) {
      ids += ids.empty() ? "" : " ";
      ids += match.defect != nullptr ? match.defect->id : "new";
    }
    return ids;
  }

  // A failure with the first finding. Its survey has all findings, and times out in the last step.
  verdict::Verdict WithLateSurvey(const std::string& id) const {
    verdict::Verdict verdict;
    verdict.scenario = id;
    verdict.kind = verdict::Kind::kFail;
    verdict.primary = findings_[0];
    verdict.survey = findings_;
    verdict.unobserved = {"no answer", verdict::Kind::kTimeout, /*is_of_survey=*/true};
    verdict.history = std::make_shared<const verdict::History>(FactsOf(scenario_, results_));
    return verdict;
  }

  suite::ScorecardRules rules_;
  scenario::Scenario scenario_;
  std::vector<scenario::StepResult> results_;
  std::vector<verdict::Finding> findings_;
};

TEST_F(DefectMatchTest, TheNameFromAListNeedsTheDefectsLineInTheLog) {
  const auto id_after = [&](const std::string& warning) {
    verdict::Verdict verdict;
    verdict.kind = verdict::Kind::kFail;
    verdict.history = std::make_shared<verdict::History>(FactsOf(scenario_, results_));
    verdict.primary = {.oracle = verdict::Oracle::kModel,
                       .impacts = {{.effect = Effect::kStreamLost,
                                    .stream = "B",
                                    .facts = {"interrupted"},
                                    .warnings = {warning}}},
                       .step = results_.size() - 1};
    verdict.primary.defect = "js-1";
    return DefectRecord(rules_, {}, "2.14.5").IdByFacts(verdict, verdict.primary);
  };
  EXPECT_EQ(id_after("Error recreating stream: corrupt state file (10077)"), "js-1");
  EXPECT_EQ(id_after("Recovering stream state from index errored: corrupt state file"), "");
  EXPECT_EQ(id_after("Error recreating stream: malformed or corrupt message"), "");
}

TEST_F(DefectMatchTest, EveryDefectIsDescribedOrSaysWhyNot) {
  for (const suite::Defect& defect : rules_.defects)
    EXPECT_TRUE(!defect.signature.empty() || !defect.tied.empty()) << defect.id;
}

TEST_F(DefectMatchTest, OnlyTheReleasesThatHaveADefectMatch) {
  CreateUnderWrongKey();
  See(kStreamLost, {Effect::kStreamLost, "A"});
  EXPECT_EQ(Matched("nats-server: v2.14.5"), "js-19");
  EXPECT_EQ(Matched("2.9.10"), "new");
  EXPECT_EQ(Matched("no version"), "new");
}

TEST_F(DefectMatchTest, ATriggerInOneStreamExplainsNothingInAnother) {
  CreateUnderWrongKey();
  See(kStreamLost, {Effect::kStreamLost, "A"});
  See(kOtherStreamLost, {Effect::kStreamLost, "B"});
  EXPECT_EQ(Matched("2.14.5"), "js-19 new");
}

TEST_F(DefectMatchTest, ATriggerThatTheStreamHasSurvivedExplainsNoLaterLoss) {
  CreateUnderWrongKey();
  Add(scenario::Read{"A"});
  Start("K");
  See(kStreamLost, {Effect::kStreamLost, "A"});
  EXPECT_EQ(Matched("2.14.5"), "new");
}

TEST_F(DefectMatchTest, ATriggerDoesNotOutliveItsStream) {
  CreateUnderWrongKey();
  Add(scenario::RemoveStream{"A"});
  Add(scenario::MakeStream{"A"});
  See(kStreamLost, {Effect::kStreamLost, "A"});
  EXPECT_EQ(Matched("2.14.5"), "new");
}

TEST_F(DefectMatchTest, AnExposureIsNoConsequenceOfADestroyedStream) {
  CreateUnderWrongKey();
  See(kStreamLost, {Effect::kStreamLost, "A"});
  See("a message for A is refused: no responders", {Effect::kNone, "A"});
  See("a payload is readable", {Effect::kNone, "A"});
  findings_.back().harm = verdict::Harm::kExposure;
  Add(scenario::Read{"A"});
  See("a message for A is refused: no responders", {Effect::kNone, "A"});
  EXPECT_EQ(Matched("2.14.5"), "js-19 js-19 new new");
}

TEST_F(DefectMatchTest, AKeyChangeCostsOnlyTheConsumersThatItFound) {
  Add(scenario::MakeConsumer{"B", "old"});
  Start("L", "K");
  Add(scenario::MakeConsumer{"B", "young"});
  See("the consumer old of B is lost: consumer not found (10014)",
      {Effect::kConsumerLost, "B", "old"});
  See("the consumer young of B is lost: consumer not found (10014)",
      {Effect::kConsumerLost, "B", "young"});
  See("acked and lost: B:1", LostMessage("B"));
  EXPECT_EQ(Matched("2.14.5"), "js-18 new new");
}

TEST_F(DefectMatchTest, MessagesBeyondTheBoundAreNew) {
  Start("L", "K");
  const size_t after_change = results_.size();
  See("acked and lost: A:1", LostMessage("A"));
  See("acked and lost: A:1", LostMessage("A", Bound::kNewest));
  See("acked and lost: A:1", LostMessage("A", Bound::kNotNewest, after_change));
  EXPECT_EQ(Matched("2.10.27"), "js-23 new new");
}

TEST_F(DefectMatchTest, AKillExplainsAWrongCountOnlyInACompressedStream) {
  for (const char* name : {"A", "B"}) Add(scenario::Publish{name, {std::string(9'000'000, 'x')}});
  Add(scenario::Kill{});
  Add(scenario_.steps.front().action);
  for (const char* name : {"A", "B"})
    See("the count is wrong", {Effect::kWrongNumber, name, "", {}, {Bound::kMessageCount}});
  EXPECT_EQ(Matched("2.10.27"), "js-118 new");
  EXPECT_EQ(Matched("2.10.29"), "new new");
}

TEST_F(DefectMatchTest, AKnownLossHidesNoOtherHarmInTheSameRead) {
  Start("L", "K");
  See("acked and lost: A:1", LostMessage("A"));
  EXPECT_EQ(Matched("2.10.27"), "js-23");
  findings_[0].impacts.push_back({Effect::kMessagesAltered, "A", "", {2}});
  EXPECT_EQ(Matched("2.10.27"), "new");
}

TEST_F(DefectMatchTest, EachCrashStateOfAListedSymptomIsHeldAgainstTheBound) {
  Start("L", "K");
  const std::string simplest = "kill, after write: messages are missing";
  See(simplest, LostMessage("B", Bound::kOneBlock));
  See("kill, after rename: messages are missing", LostMessage("B", Bound::kOldest));
  for (verdict::Finding& state : findings_) {
    state.requirement = "P2-safe";
    state.impacts[0].facts = {"interrupted"};
    state.crash = std::make_shared<verdict::CrashExample>(verdict::CrashExample{.group = simplest});
  }
  const auto new_failures = [&] {
    verdict::Verdict verdict = WithLateSurvey("crash/one");
    verdict.unobserved.reset();
    Lists lists{.record = DefectRecord(rules_, {}, "2.14.5")};
    const char* list =
        "# docs/server-defects.md#js-2\ncrash/one P2-safe # *: messages are missing\n";
    lists.known = KnownFailures::Parse("list", list).value();
    lists.known->ResolveDefects(rules_);
    verdict = Decide(verdict, lists);
    return NewFailuresOf(verdict).size();
  };
  EXPECT_EQ(new_failures(), 1U);
  findings_[1].impacts[0].facts.insert({"power_loss", "xfs", "unsynced_block_key"});
  EXPECT_EQ(Matched("2.14.5"), "js-2 js-6");
  EXPECT_EQ(new_failures(), 0U);
}

TEST_F(DefectMatchTest, AFormWithALineOfTheLogNeedsIt) {
  Add(scenario::Interrupt{});
  Add(scenario::UpdateStream{{"A"}});
  Start("K");
  See(kStreamLost, {Effect::kStreamLost, "A"});
  EXPECT_EQ(Matched("2.14.5"), "new");
  results_.back().warnings = {"Stream metafile \"meta.inf\": checksums do not match"};
  EXPECT_EQ(Matched("2.14.5"), "js-3");
}

TEST_F(DefectMatchTest, ADefectThatIsTiedToItsScenariosMatchesNowhereElse) {
  Start("K");
  See("acked and lost: B:1", LostMessage("B", Bound::kOneBlock));
  EXPECT_EQ(Matched("2.14.5"), "new");  // The bound of js-42 would fit.
}

TEST_F(DefectMatchTest, OnlyInTheCorpusDoesAMatchAcceptAFailure) {
  Start("L", "K");
  See("acked and lost: A:1", LostMessage("A"));
  See("acked and lost: B:1", LostMessage("B"));
  const auto new_failures = [&](const std::string& id, const std::string& release, bool has_list) {
    verdict::Verdict verdict;
    verdict.scenario = id;
    verdict.kind = verdict::Kind::kFail;
    verdict.primary = findings_[0];
    verdict.findings = {findings_[1]};
    verdict.history = std::make_shared<const verdict::History>(FactsOf(scenario_, results_));
    Lists lists{.record = DefectRecord(rules_, {}, release)};
    if (has_list) lists.known.emplace();
    verdict = Decide(verdict, lists);
    return NewFailuresOf(verdict).size();
  };
  EXPECT_EQ(new_failures("jetstream/corpus/1", "2.10.27", true), 1U);  // B is not compressed.
  EXPECT_EQ(new_failures("jetstream/corpus/1", "2.14.5", true), 2U);
  EXPECT_EQ(new_failures("jetstream/corpus/1", "2.10.27", false), 2U);
  EXPECT_EQ(new_failures("jetstream/keys/one", "2.10.27", true), 2U);
}

TEST_F(DefectMatchTest, AnAcceptedDefectIsInconclusiveIfTheSurveyTimesOut) {
  Start("L", "K");
  See("acked and lost: A:1", LostMessage("A"));
  Add(scenario::Read{"B"});
  const auto classified = [&](const std::string& id) {
    verdict::Verdict verdict = WithLateSurvey(id);
    Lists lists{.record = DefectRecord(rules_, {}, "2.10.27")};
    lists.known.emplace();
    verdict = Decide(verdict, lists);
    return verdict;
  };
  const verdict::Verdict accepted = classified("jetstream/corpus/1");
  EXPECT_EQ(accepted.kind, verdict::Kind::kTimeout);
  EXPECT_EQ(accepted.primary.message,
            "after the known defect js-23, the store could not be read: no answer");
  ASSERT_EQ(accepted.findings.size(), 1U);
  EXPECT_EQ(accepted.findings[0].defect, "js-23");
  EXPECT_EQ(NewFailuresOf(accepted).size(), 1U);

  const verdict::Verdict unlisted = classified("jetstream/keys/one");
  EXPECT_EQ(unlisted.kind, verdict::Kind::kFail);
  EXPECT_TRUE(unlisted.findings.empty());
}

// A timeout is repeated, and the repetition need not show the larger loss again.
TEST_F(DefectMatchTest, ATimeoutOfTheSurveyDoesNotReplaceALargerLoss) {
  Start("L", "K");
  See("acked and lost: A:1", LostMessage("A"));
  See(kOtherStreamLost, {Effect::kStreamLost, "B"});
  Add(scenario::Read{"B"});
  findings_[1].requirement = "J-kept";
  const auto classified = [&](const std::string& list) {
    verdict::Verdict verdict = WithLateSurvey("jetstream/corpus/1");
    Lists lists{.record = DefectRecord(rules_, {}, "2.10.27")};
    lists.known = KnownFailures::Parse("list", list).value();
    lists.known->ResolveDefects(rules_);
    verdict = Decide(verdict, lists);
    return verdict;
  };
  const verdict::Verdict unlisted = classified("");
  EXPECT_EQ(unlisted.kind, verdict::Kind::kFail);
  const std::vector<Failure> failures = NewFailuresOf(unlisted);
  ASSERT_EQ(failures.size(), 1U);
  EXPECT_EQ(failures[0].finding().message,
            std::string("beyond the known defect js-23: ") + kOtherStreamLost);

  const verdict::Verdict listed =
      classified("# docs/reference/defects.md\njetstream/corpus/1 J-kept # beyond the known *\n");
  EXPECT_EQ(listed.kind, verdict::Kind::kTimeout);
  EXPECT_EQ(listed.findings.size(), 2U);
  EXPECT_EQ(NewFailuresOf(listed).size(), 1U);
}

TEST(SignatureTest, AMisspeltWordOrAnUnboundedLossIsRefused) {
  const std::pair<std::string, std::string> forms[] = {
      {R"("findings": ["stream_gone"])", "no effect \"stream_gone\""},
      {R"("findings": ["J-kept"], "history": ["kill|crash"])", "no fact \"crash\""},
      {R"("findings": ["J-kept"], "harm": ["little"])", "no bound \"little\""},
      {R"("findings": ["messages_back"], "harm": ["deleted"])", "needs a trigger"},
      {R"("findings": ["consumer_rewound"], "history": ["kill"])", "needs a bound"},
      {R"("findings": ["messages_lost"], "history": ["kill"], "harm": ["stream"])",
       "needs a bound"},
      {R"("findings": ["J-kept is_refused"])", "needs a form with an effect"},
      {R"("findings": ["acked and lost: *"])", "there is no fact"},
      {R"("findings": ["J-kept"], "histories": [])", "histories"}};
  for (const auto& [form, complaint] : forms) {
    env::MemFileSystem files;
    ASSERT_TRUE(files.MakeDirectories("/suite/scenarios").ok());
    const std::string text =
        R"([{"id": "x-1", "cost": "data-lost", "summary": "A defect.", "releases": ["2.9.10"],)"
        R"("signature": [{)" +
        form + "}]}]";
    ASSERT_TRUE(env::WriteWhole(files, "/suite/scenarios/defects.json", AsBytes(text)).ok());
    const auto rules = suite::ScorecardRules::Load(files, "/suite");
    EXPECT_NE(rules.status().message().find(complaint), std::string::npos) << form;
  }
}

TEST_F(DefectMatchTest, AConversionCostsOnlyWhatTwoLimitsDisplace) {
  scenario::MakeStream limited{"C"};
  limited.max_messages = 3;
  limited.max_messages_per_subject = 1;
  Add(limited);
  Add(scenario::Publish{"C", {"a payload"}});
  Start("L", "K");
  verdict::Impact lost = LostMessage("C", Bound::kOldest);
  See("acked and lost: C:1", lost);
  lost.bounds.insert(Bound::kCrowdedOut);
  See("acked and lost: C:1", lost);
  EXPECT_EQ(Matched("2.14.5"), "new js-4");
}

TEST_F(DefectMatchTest, AFormerLimitExplainsALossOnlyUntilAnOrderlyStop) {
  scenario_.cluster = scenario::Cluster{3, {}, {}};
  verdict::Impact lost = LostMessage("B", Bound::kOldest);
  lost.bounds.insert(Bound::kOverFormerLimit);
  for (const bool stops : {true, false}) {
    Add(scenario::UpdateStream{{"B"}});
    if (stops) Start("K");
    Add(scenario::Kill{});
    Start("K");
    See("acked and lost: B:1", lost);
  }
  See("acked and lost: B:1", LostMessage("B", Bound::kOldest));
  EXPECT_EQ(Matched("2.14.5"), "new js-146 new");
  EXPECT_EQ(Matched("2.15.1"), "new new new");
}

TEST_F(DefectMatchTest, ACipherChangeCostsOnlyTheMqttSessionsOfAnUnwrittenStream) {
  scenario::Settings settings;
  settings.key_option = "K";
  settings.cipher = "AES";
  Add(scenario::Stop{});
  Add(scenario::Start{settings});
  const size_t after = results_.size();
  const auto lose = [&](size_t subscribed, size_t written) {
    See("the MQTT session has lost a queued message", {.effect = Effect::kMessagesUndelivered,
                                                       .bounds = {Bound::kMqttQueue},
                                                       .first_step = written,
                                                       .facts = {"has_consumer"},
                                                       .facts_from = subscribed});
  };
  lose(0, after);
  lose(0, 0);
  lose(after, after);
  EXPECT_EQ(Matched("2.14.5"), "js-21 new new");
  EXPECT_EQ(Matched("2.12.16"), "new new new");
}

}  // namespace
}  // namespace atrest::policy
