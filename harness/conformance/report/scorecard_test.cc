// The results of the scorecard under the shipped rules, and their agreement across the formats.
#include "harness/conformance/report/scorecard.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <sstream>

#include "harness/conformance/decide/policy/known_failures.h"
#include "harness/conformance/report/console_scorecard.h"
#include "harness/conformance/report/difference.h"
#include "harness/conformance/report/reporter.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/missing_controls.h"
#include "harness/scenario/verdict/skip_reasons.h"
#include "reference/env/posix_env.h"

namespace atrest::report {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using verdict::Kind;

class ScorecardTest : public testing::Test {
 protected:
  verdict::Verdict& Add(const std::string& id, const std::string& requirement,
                        Kind kind = Kind::kPass, const std::string& known = "") {
    verdict::Verdict& verdict = run.verdicts.emplace_back();
    verdict.scenario = id;
    verdict.requirements = {requirement};
    verdict.kind = kind;
    verdict.primary.known = known;
    if (const suite::Defect* cited = rules.DefectOf(known))
      verdict.primary.listing = {known, cited->id};
    if (kind == Kind::kFail) verdict.primary.requirement = requirement;
    return verdict;
  }
  std::string TextOf(const std::string& category) const {
    return ScorecardOf(run, rules).rows.at(rules.RowNamed(category).value_or(SIZE_MAX)).text;
  }
  std::string Rendered(const std::string& format) const {
    std::ostringstream out;
    const auto reporter = MakeReporter(format, out);
    reporter->set_rules(rules);
    reporter->RunEnded(run);
    return out.str();
  }

  env::PosixFileSystem files;
  ScorecardRules rules = ScorecardRules::Load(files, ".").value();
  verdict::RunSummary run;
};

TEST_F(ScorecardTest, ACategoryHoldsOnlyIfAScenarioHasShownIt) {
  Add("skipped", "D-14", Kind::kSkipped);
  EXPECT_EQ(TextOf("wrong-key"), "not tested");
  Add("same_weakness", "K-start-silent").suite = verdict::Suite::kCompatibility;
  EXPECT_EQ(TextOf("wrong-key"), "partly tested");
  Add("passed", "D-14");
  EXPECT_EQ(TextOf("wrong-key"), "holds");
  const size_t category = rules.RowNamed("wrong-key").value_or(0);
  rules.scenario_rows = {
      {"passed", category}, {"jetstream/of_the_other_server", category}, {"of_another_row", 0}};
  EXPECT_EQ(TextOf("wrong-key"), "holds");
  EXPECT_FALSE(ScorecardOf(run, rules).is_complete);
  rules.scenario_rows["not_selected"] = category;
  EXPECT_EQ(TextOf("wrong-key"), "holds so far");
  Add("slow", "D-14", Kind::kTimeout);
  EXPECT_EQ(TextOf("wrong-key"), "inconclusive");
  Add("failed", "D-14", Kind::kFail);
  EXPECT_EQ(TextOf("wrong-key"), "FAILS in 1 scenario");
}

TEST_F(ScorecardTest, ATestThatADefectHasEndedDoesNotStandForItsCategory) {
  verdict::Enumeration test{.histories = 3, .tried = 3};
  test.pairs = {.histories = 3, .covered = 9};
  test.effects.effective = 3;
  Add("short/wrong_key/after_stop", "J-wrong-key").enumeration =
      std::make_shared<const verdict::Enumeration>(test);
  test.pairs = {.histories = 3, .covered = 1};
  test.pairs.uncovered[verdict::KeepsClusterFromStarting("js-18")].count = 8;
  test.effects.effective = 1;
  test.groups.emplace_back().defect = "js-18";
  Add("short/no_key/after_stop", "J-wrong-key").enumeration =
      std::make_shared<const verdict::Enumeration>(test);
  EXPECT_THAT(
      CategoryNotes({ScorecardOf(run, rules)}),
      testing::Contains(HasSubstr("cover 9 of 9 pairs of settings, operations and the change; "
                                  "short/no_key/after_stop ended early (js-18 keeps the cluster "
                                  "from starting).")));
}

TEST_F(ScorecardTest, ACategoryNamesWhatCouldNotHaveFailed) {
  Add("passed", "D-14");
  verdict::Enumeration test{.depth = 1, .histories = 3, .tried = 3};
  test.effects = {.effective = 1, .steps = {{"keep", {"removes a message", 2, 0, 0}}}};
  Add("short/wrong_key/after_stop", "J-wrong-key").enumeration =
      std::make_shared<const verdict::Enumeration>(test);
  EXPECT_EQ(TextOf("wrong-key"), "holds");
  Add("short/no_key/after_stop", "J-wrong-key", Kind::kSkipped).primary.message = "no such start";
  EXPECT_EQ(TextOf("wrong-key"), "holds (exhaustive tests skipped)");
  EXPECT_THAT(CategoryNotes({ScorecardOf(run, rules)}),
              testing::Contains("For wrong-key, all 3 operation sequences of up to 1 step were "
                                "tried, and 1 took effect; the step keep never removes a message; "
                                "short/no_key/after_stop was skipped (no such start)."));
  run.verdicts.front().unchecked = {verdict::kTooSlowForClock};
  EXPECT_EQ(TextOf("wrong-key"), "holds (exhaustive tests skipped, clock not checked)");
}

TEST_F(ScorecardTest, ACategoryOfANatsServerNeedsItsDeclaredEvidence) {
  Add("jetstream/headers/cipher_change", "J-change-cipher");
  EXPECT_EQ(TextOf("cipher-switch"), "holds");
  run.evidence = verdict::Evidence::kJetstream;
  EXPECT_EQ(TextOf("cipher-switch"), "partly tested");
  Add("jetstream/ciphers/aes_to_chacha", "J-change-cipher");
  Add("jetstream/ciphers/chacha_to_aes", "J-change-cipher", Kind::kSkipped);
  EXPECT_EQ(TextOf("cipher-switch"), "partly tested");
  EXPECT_THAT(Rendered("console"), HasSubstr("no evidence that messages survive a change to AES"));
  run.verdicts.back().kind = Kind::kPass;
  EXPECT_EQ(TextOf("cipher-switch"), "holds");
}

TEST_F(ScorecardTest, AFeatureIsUnsupportedOnlyIfTheTargetHasShownThat) {
  const auto add_lacking = [&](const char* id, const char* requirement, const char* feature) {
    verdict::Verdict& verdict = Add(id, requirement, Kind::kSkipped);
    verdict.obstacle = verdict::Obstacle::kMissingFeature;
    verdict.feature = feature;
  };
  add_lacking("cluster/nodes/keys/a", "D-10", "nodes");
  add_lacking("rotation", "J-change-key", "kill");
  EXPECT_EQ(TextOf("cluster"), "not tested");
  EXPECT_EQ(TextOf("key-rotation"), "not tested");
  run.target = "stdio:./adapter";
  EXPECT_EQ(TextOf("cluster"), "not supported");
  add_lacking("too_old", "J-change-key", "key_rotation");
  EXPECT_EQ(TextOf("key-rotation"), "not supported");
  for (const char* format : {"console", "html", "json", "markdown"})
    EXPECT_THAT(Rendered(format), HasSubstr("not supported")) << format;
  Add("failed", "J-change-key", Kind::kFail);
  EXPECT_EQ(TextOf("key-rotation"), "FAILS in 1 scenario");
}

TEST_F(ScorecardTest, AMereDifferenceIsOtherBehaviourButALossOrACrashIsNot) {
  Add("passed", "D-14").findings = {{.oracle = verdict::Oracle::kDisk,
                                     .requirement = "K-nonce-counter",
                                     .suite = verdict::Suite::kCompatibility}};
  verdict::Verdict& differs = Add("refuses", "K-start-silent", Kind::kFail);
  differs.suite = verdict::Suite::kCompatibility;
  EXPECT_EQ(TextOf("wrong-key"), "holds");
  EXPECT_EQ(TextOf("other"), "FAILS (compatibility only)");
  differs.kind = Kind::kCrashed;
  EXPECT_THAT(TextOf("wrong-key"), HasSubstr("FAILS"));
  differs.kind = Kind::kFail;
  differs.primary.impacts = {{verdict::Effect::kMessagesLost}};
  EXPECT_THAT(TextOf("wrong-key"), HasSubstr("FAILS"));
}

TEST_F(ScorecardTest, TheConsoleShowsTheCategoriesThatWereAskedForAndAnyThatFails) {
  rules.asked_rows = {rules.RowNamed("wrong-key").value_or(0)};
  Add("passed", "D-14").findings = {{verdict::Oracle::kDisk, {}, "D-01"}};
  EXPECT_THAT(Rendered("console"), testing::AllOf(HasSubstr("Wrong or missing key"),
                                                  HasSubstr("Payloads encrypted on disk"),
                                                  Not(HasSubstr("Cipher switch"))));
}

TEST_F(ScorecardTest, ADifferenceFailsNoCategoryOfATargetWithAnOpaqueFormat) {
  Add("passed", "D-14");
  Add("refuses", "K-start-silent", Kind::kFail).suite = verdict::Suite::kCompatibility;
  EXPECT_EQ(TextOf("other"), "FAILS (compatibility only)");
  run.has_own_format = true;
  EXPECT_EQ(TextOf("wrong-key"), "holds");
  const Scorecard card = ScorecardOf(run, rules);
  EXPECT_EQ(card.failures.size(), 0U);
  EXPECT_EQ(card.differences.size(), 1U);
  EXPECT_EQ(CountsText(card.counts), "1 of 1 passed, 1 different");
  for (const char* format : {"console", "markdown", "html"})
    EXPECT_THAT(Rendered(format), HasSubstr("Differences from NATS Streaming")) << format;

  verdict::Verdict& leak = Add("leaks", "K-start-silent", Kind::kFail);
  leak.suite = verdict::Suite::kCompatibility;
  leak.primary.oracle = verdict::Oracle::kDisk;
  leak.primary.requirement = "D-01";
  EXPECT_THAT(TextOf("payloads"), HasSubstr("FAILS"));
}

TEST_F(ScorecardTest, APassDespiteAKnownRaceCountsAsTheDefect) {
  Add("lucky", "D-14", Kind::kPass, "server-defects.md#js-1");
  EXPECT_EQ(TextOf("wrong-key"), "1 known defect (data loss)");
  EXPECT_EQ(ScorecardOf(run, rules).counts.passed, 0U);
  for (const char* format : {"json", "junit", "html", "markdown"})
    EXPECT_THAT(Rendered(format), HasSubstr("depends on a race: lucky")) << format;
  EXPECT_THAT(Rendered("junit"), HasSubstr("pass (known race)"));
}

TEST_F(ScorecardTest, NoCategoryHoldsOnScenariosThatDoNotTestItsQuestion) {
  Add("crypto/tampering/detect_lookalike_lost", "H-loss-reported");
  Add("crypto/tampering/detect_off", "H-off-noticed");
  Add("crypto/ideal/head_of_line", "H-head-of-line");
  EXPECT_EQ(TextOf("tampering"), "not tested");
  EXPECT_EQ(TextOf("plaintext-store"), "partly tested");
  EXPECT_EQ(TextOf("wrong-key"), "partly tested");
}

TEST_F(ScorecardTest, AdaptersAreNamedWithoutTheirCommands) {
  run.target = "stdio:PASSWORD=secret ./adapter";
  run.own_name = "queue";
  run.target_version = "1";
  EXPECT_EQ(ScorecardOf(run, rules).target, "queue 1");
  EXPECT_EQ(ScorecardsOf({run, run}, rules).at(1).target, "queue 1 (target 2)");
}

TEST_F(ScorecardTest, NatsStreamingIsNamedWithoutItsEmbeddedServer) {
  run.target = "nats-streaming-server";
  run.target_version = "nats-streaming-server version 0.25.6, nats-server: v2.9.24";
  EXPECT_EQ(ScorecardOf(run, rules).target, "nats-streaming-server 0.25.6");
  run.target = "reference";
  EXPECT_EQ(ScorecardOf(run, rules).target, "reference (nats-streaming-server 0.25.6)");
}

TEST_F(ScorecardTest, LesserDefectsAreFoldedToFitTheTerminal) {
  for (const char* id : {"js-1", "js-25", "js-26", "js-27"})
    Add(id, "J-kept", Kind::kFail, std::string("server-defects.md#") + id);
  const auto printed = [&](const ConsoleStyle& style) {
    std::ostringstream out;
    PrintScorecards({ScorecardOf(run, rules)}, rules, style, out);
    return out.str();
  };
  EXPECT_THAT(printed({.each = true, .height = 10}), HasSubstr("#js-25 Raft logs"));
  EXPECT_THAT(printed({}), HasSubstr("in plaintext.\nOther known defects: #js-25\n"));
  EXPECT_EQ(printed({.height = 21}), printed({}));
  EXPECT_THAT(printed({.height = 20}), HasSubstr("or keys: #js-26 #js-27\n"));
  EXPECT_THAT(printed({.height = 17}), testing::EndsWith("deletes the whole stream.\n"));
}

TEST_F(ScorecardTest, FailuresDoNotPushTheCategoriesOffTheScreen) {
  for (const char* requirement : {"D-01", "D-14", "J-kept", "J-encrypted"})
    Add(requirement, requirement, Kind::kFail).primary.message = requirement;
  std::ostringstream out;
  PrintScorecards({ScorecardOf(run, rules)}, rules, {.height = 19}, out);
  EXPECT_THAT(out.str(), HasSubstr("and 2 more"));
}

TEST_F(ScorecardTest, PayloadsAreEncryptedOnlyIfTheDiskWasSearched) {
  Add("in_memory", "J-encrypted");
  EXPECT_EQ(TextOf("payloads"), "partly tested");
  Add("restore", "J-encrypted", Kind::kFail, "docs/server-defects.md#js-27");
  EXPECT_EQ(TextOf("payloads"), "1 known defect");
  Add("jetstream/disk/encrypted", "J-encrypted");
  EXPECT_EQ(TextOf("payloads"), "holds, except for 1 known defect");
  Add("plaintext", "J-encrypted", Kind::kFail, "unreviewed");
  EXPECT_EQ(TextOf("payloads"), "2 known defects");
}

TEST_F(ScorecardTest, PlaintextInAnyScenarioFailsThePayloads) {
  Add("jetstream/disk/encrypted", "J-encrypted");
  Add("rotation", "J-change-key").findings = {{verdict::Oracle::kDisk, {}, "J-encrypted"}};
  EXPECT_EQ(TextOf("payloads"), "FAILS in 1 scenario");
  EXPECT_EQ(TextOf("key-rotation"), "FAILS (see payloads)");
}

TEST_F(ScorecardTest, ARegressionHasOneCategoryAndIsNotCalledOld) {
  run.configuration["baseline"] = "the parent";
  Add("restore", "J-encrypted", Kind::kFail, "docs/server-defects.md#js-27");
  Add("side_files", "H-js-names", Kind::kFail, "docs/server-defects.md#js-38");
  Add("rotation", "J-change-key").findings = {
      {.oracle = verdict::Oracle::kDisk, .requirement = "J-encrypted", .defect = "js-27"}};
  const Scorecard card = ScorecardOf(run, rules);
  const auto state_of = [&](const char* id) {
    return card.rows.at(rules.RowNamed(id).value_or(SIZE_MAX)).state;
  };
  EXPECT_EQ(state_of("payloads"), "WORSE in 1 scenario");
  EXPECT_EQ(state_of("key-rotation"), "WORSE in 1 scenario, for a failure of another category");
  EXPECT_THAT(TextOfAcceptedDefects(card, rules), testing::StartsWith("Not new: js-38 ("));
}

TEST_F(ScorecardTest, ACategoryThatFailsBesidePassesIsExplainedAndFailsTheRun) {
  Add("jetstream/disk/encrypted", "J-encrypted");
  EXPECT_THAT(Rendered("console"),
              testing::EndsWith("\npassed, exit 0: 1 scenario ran in 0.00 s\n"));
  run.verdicts.back().findings = {{verdict::Oracle::kDisk, {}, "H-key-on-disk"}};
  EXPECT_THAT(Rendered("console"),
              testing::HasSubstr("\nFAILED, exit 1: the run found 1 failure; 1 scenario ran"));
  run.verdicts.back().findings = {{verdict::Oracle::kDisk, {}, "H-secret-in-log"}};
  for (const char* format : {"console", "html", "markdown"})
    EXPECT_THAT(Rendered(format), HasSubstr("that happened in jetstream/disk/encrypted")) << format;
}

TEST_F(ScorecardTest, EachViolatedRequirementIsNamedBeforeAnyIsRepeated) {
  Add("a", "D-01", Kind::kFail).primary.message = "plaintext";
  Add("b", "D-01", Kind::kFail).primary.message = "more plaintext";
  Add("c", "K-acked-stored", Kind::kFail).primary.message = "lost";
  EXPECT_EQ(ScorecardOf(run, rules).failures.at(1).summary, "lost");
}

TEST_F(ScorecardTest, AWidespreadWeaknessAffectsOnlyItsOwnCategory) {
  Add("rotation", "J-change-key").findings = {{.oracle = verdict::Oracle::kDisk,
                                               .requirement = "H-js-keystream",
                                               .listing = {"listed", "js-31"},
                                               .known = "listed"}};
  EXPECT_EQ(TextOf("cluster"), "1 known defect");
  EXPECT_EQ(TextOf("key-rotation"), "holds");
}

TEST_F(ScorecardTest, DefectsAppearOnceAndByCost) {
  Add("a", "J-kept", Kind::kFail, "Raft logs ignore the configured cipher: docs/server-defects.md");
  Add("b", "J-kept", Kind::kFail, "Our own defect");
  Add("c", "J-kept", Kind::kFail, "See docs/server-defects.md#js-27.");
  Add("d", "J-kept", Kind::kFail, "docs/server-defects.md#js-40");
  const Scorecard card = ScorecardOf(run, rules);
  std::vector<std::string> ids;
  for (const ScoredDefect& one : DefectsOf({card, card})) {
    ids.push_back(one.defect.id);
    EXPECT_THAT(one.targets, ElementsAre(0, 1));
  }
  EXPECT_THAT(ids, ElementsAre("js-40", "js-27", "", "js-25"));
}

TEST_F(ScorecardTest, AListMayCiteTheAnchorOfADefect) {
  EXPECT_TRUE(
      policy::KnownFailures::Parse("list", "# docs/server-defects.md#js-1\na # lost\n").ok());
}

TEST_F(ScorecardTest, AllFormatsAgree) {
  Add("jetstream/interrupt/new_block", "J-kept", Kind::kFail, "docs/server-defects.md#js-1");
  Add("crypto/foreign", "D-14", Kind::kSkipped).is_for_other_server = true;
  for (const char* format : {"console", "html", "json", "markdown"}) {
    for (const char* text : {"1 known defect (data loss)", "#js-1", "deletes the whole stream."})
      EXPECT_THAT(Rendered(format), HasSubstr(text)) << format;
  }
  for (const char* format : {"console", "html", "junit", "markdown"}) {
    for (const char* text : {"foreign", "D-14", "1 skipped", "tests=\"2\""})
      EXPECT_THAT(Rendered(format), Not(HasSubstr(text))) << format;
  }
}

TEST_F(ScorecardTest, TheComparisonWithAnUnencryptedStoreNamesNoDefect) {
  const auto comparison = std::make_shared<verdict::CrashExample>();
  comparison->is_comparison = true;
  Add("crash/jetstream/new_block", "P2-safe", Kind::kFail, "server-defects.md#js-1").findings = {
      {.oracle = verdict::Oracle::kCrash,
       .requirement = "P3-like-unencrypted",
       .crash = comparison,
       .listing = {"listed", "js-2"},
       .known = "listed"}};
  const Scorecard card = ScorecardOf(run, rules);
  ASSERT_EQ(card.defects.size(), 1u);
  EXPECT_EQ(card.defects[0].defect.id, "js-1");
}

TEST_F(ScorecardTest, TheHeadlineNamesTheReleaseAndMentionsKnownDefects) {
  run.target = "jetstream";
  run.target_version = "nats-server: v2.14.5";
  Add("a", "J-kept");
  EXPECT_THAT(Rendered("markdown"), HasSubstr("**passed** on nats-server 2.14.5."));
  Add("b", "J-kept", Kind::kFail, "server-defects.md#js-1");
  for (const char* format : {"html", "markdown"})
    EXPECT_THAT(Rendered(format), HasSubstr("passed with known defects")) << format;
}

TEST_F(ScorecardTest, DefectsHavePlainLabelsIfTheirPageHasNoUrl) {
  rules.page_url.clear();
  Add("a", "J-kept", Kind::kFail, "server-defects.md#js-1");
  EXPECT_THAT(Rendered("markdown"), HasSubstr("\n- js-1: "));
  rules.page = "/usr/share/doc/atrest/docs/server-defects.md";
  for (const char* format : {"html", "json", "junit", "markdown"})
    EXPECT_THAT(Rendered(format), Not(HasSubstr("/usr/share"))) << format;
  EXPECT_THAT(Rendered("json"), HasSubstr("\"docs/server-defects.md#js-1\""));
  EXPECT_THAT(Rendered("console"), HasSubstr(rules.page));
}

TEST_F(ScorecardTest, TextStaysTextInMarkdown) {
  run.target = "a|b\n# <img> [x](y)";
  Add("a", "D-14", Kind::kFail).primary.message = run.target;
  Add("b", "D-14", Kind::kFail, run.target);
  for (const char* markup : {"a|b", "\n# ", "<img>", "[x]"})
    EXPECT_THAT(Rendered("markdown"), Not(HasSubstr(markup)));
}

TEST_F(ScorecardTest, AComparisonKeepsItsResultsAtEveryWidth) {
  Add("jetstream/disk/encrypted", "J-encrypted");
  Add("restore", "J-encrypted", Kind::kFail, "server-defects.md#js-27");
  Add("lost", "D-14", Kind::kFail, "server-defects.md#js-1");
  const Scorecard card = ScorecardOf(run, rules);
  const auto count = [](const std::string& text, const std::string& part) {
    size_t found = 0;
    for (size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1))
      ++found;
    return found;
  };
  for (size_t targets = 2; targets <= 4; ++targets) {
    for (size_t width = 40; width <= 220; ++width) {
      SCOPED_TRACE(testing::Message() << targets << " targets in " << width << " columns");
      std::stringstream out;
      PrintScorecards(std::vector(targets, card), rules,
                      {.is_terminal = width != 220, .width = width}, out);
      ASSERT_EQ(count(out.str(), "(data loss)"), targets) << out.str();
      ASSERT_EQ(count(out.str(), "(the rest holds)"), targets) << out.str();
      // One column needs a terminal of 54.
      for (std::string line; std::getline(out, line);)
        ASSERT_LE(line.size(), std::max<size_t>(width, 54)) << line;
    }
  }
}

TEST_F(ScorecardTest, AnyNumberOfTargetsFitsATerminal) {
  run.target = std::string(100, 'x');
  for (const suite::Defect& defect : rules.defects)
    Add(defect.id, "D-14", Kind::kFail, "server-defects.md#" + defect.id);
  Add("skipped", "D-14", Kind::kSkipped);
  for (size_t targets = 1; targets <= 3; ++targets) {
    std::stringstream out;
    PrintScorecards(std::vector(targets, ScorecardOf(run, rules)), rules, {.is_terminal = true},
                    out);
    for (std::string line; std::getline(out, line);) EXPECT_LE(line.size(), 80u) << line;
  }
}

}  // namespace
}  // namespace atrest::report
