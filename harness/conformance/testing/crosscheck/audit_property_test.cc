#include "harness/conformance/testing/crosscheck/audit_property.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/jetstream/s2_contents.h"
#include "harness/conformance/testing/crosscheck/payload_search.h"
#include "harness/conformance/testing/crosscheck/tally.h"
#include "harness/stores/jetstream/s2.h"
#include "reference/env/posix_env.h"

namespace atrest::crosscheck {
namespace {

// Returns the judgements of the exit codes 0, 1, 2 and 64.
std::string AuditJudgements(const AuditTruth& truth) {
  std::string all;
  for (const int code : {0, 1, 2, 64}) {
    const auto found = JudgeAudit(truth, {code});
    all += std::string(all.empty() ? "" : " ") + (found ? NameOf(found->kind) : "ok");
  }
  return all;
}

TEST(CrosscheckAuditTest, EachExitCodeIsJudged) {
  EXPECT_EQ(AuditJudgements({}), "ok ok ok tool_failed");
  EXPECT_EQ(AuditJudgements({.should_pass = true}), "ok false_alarm false_alarm tool_failed");
  EXPECT_EQ(AuditJudgements({.objection = "no key", .should_pass = true}),
            "false_safe ok ok tool_failed");
  EXPECT_EQ(AuditJudgements({.file_with_payload = "1.blk", .should_pass = true}),
            "false_safe ok false_safe tool_failed");
  EXPECT_EQ(AuditJudgements({.file_with_payload = "1.blk", .is_damaged = true}),
            "false_safe ok ok ok");
}

TEST(CrosscheckAuditTest, OneFalseAlarmFailsARun) {
  std::vector<TrialResult> results(200, {"single-1", "single"});
  for (TrialResult& result : results) result.examination.is_served_in_full = true;
  results[0].examination.disagreements = {{Disagreement::Kind::kFalseAlarm, "", "audit"}};
  EXPECT_THAT(FailuresOf(results), testing::ElementsAre("false_alarm of audit on 1 store"));
}

TEST(CrosscheckAuditTest, PayloadsAndHeadersAreFoundButNamesAreNot) {
  scenario::Publish publish{"orders.of.today", {"the first order", "order 17", "orders.of.today"}};
  publish.headers["Card"] = "4111 2345 6789";
  const PayloadSearch search({scenario::Step{"", publish}});
  for (const std::string text : {"the first order", "order 17", "4111 2345 6789"})
    EXPECT_TRUE(search.IsFoundIn("<" + text + ">")) << text;
  EXPECT_FALSE(search.IsFoundIn("<orders.of.today> <the second order>"));
}

TEST(CrosscheckAuditTest, APayloadIsFoundThatOnlyDecompressionShows) {
  using std::string_literals::operator""s;
  const PayloadSearch search({scenario::Step{"", scenario::Publish{"s", {"top xy top xy top x"}}}});
  // The block has a literal of seven bytes, a copy of four, and a repeat of eight.
  const std::string chunk = "\0\x11\0\0SUM.\x13\x18top xy \x01\x07\x11\0"s;
  EXPECT_FALSE(search.IsFoundIn(chunk));
  EXPECT_TRUE(search.IsFoundIn("cmp\xff\x06\0\0S2sTwO"s + chunk));
}

TEST(CrosscheckAuditTest, BothS2DecodersAgreeOnWhatServersWrote) {
  env::PosixFileSystem files;
  constexpr uint64_t kSizeMax = 1 << 24;
  for (const std::string release : {"2.9.10", "2.14.5", "2.15.1"}) {
    const std::string path = "fixtures/jetstream/backups/" + release + "/stream.tar.s2";
    const Bytes file = env::ReadWhole(files, path, kSizeMax).value();
    const Bytes expected = stores::jetstream::ReadS2Stream(file, kSizeMax).bytes;
    ASSERT_FALSE(expected.empty());
    EXPECT_EQ(S2ContentsOf(AsText(file)), AsText(expected)) << path;
  }
}

}  // namespace
}  // namespace atrest::crosscheck
