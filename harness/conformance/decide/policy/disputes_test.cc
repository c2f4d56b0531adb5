#include "harness/conformance/decide/policy/disputes.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/cases/suite/suite.h"
#include "reference/env/posix_env.h"

namespace atrest::policy {
namespace {

using verdict::Kind;

constexpr char kRegister[] = R"([
  {"id": "X-1", "claim": "D-01", "document": "d", "server": "s", "source": "e", "scenarios": ["a"],
   "facts": "must_be_sealed"},
  {"id": "X-2", "claim": "D-07", "document": "d", "server": "s", "source": "e", "scenarios": []}])";

verdict::Verdict Settled(Kind kind, verdict::Suite suite, const std::string& requirement,
                         const std::string& symptom, const std::string& scenario = "a") {
  verdict::Verdict verdict;
  verdict.scenario = scenario;
  verdict.kind = kind;
  verdict.suite = suite;
  verdict.primary.requirement = requirement;
  verdict.primary.symptom = symptom;
  return Decide(verdict, {Disputes::Parse("register", kRegister).value()});
}

TEST(DisputesTest, AFailureThatAnEntryExplainsIsADispute) {
  const auto verdict = Settled(Kind::kFail, verdict::Suite::kConformance, "D-01", "must be sealed");
  EXPECT_EQ(verdict.kind, Kind::kDisputed);
  EXPECT_EQ(verdict.dispute, "X-1");
}

TEST(DisputesTest, NothingElseIs) {
  const auto kind_of = [](Kind kind, verdict::Suite suite, const char* requirement,
                          const char* symptom) {
    return Settled(kind, suite, requirement, symptom).kind;
  };
  constexpr char kSealed[] = "must be sealed";
  EXPECT_EQ(kind_of(Kind::kFail, verdict::Suite::kConformance, "D-01", "is lost"), Kind::kFail);
  EXPECT_EQ(Settled(Kind::kFail, verdict::Suite::kConformance, "D-01", kSealed, "b").kind,
            Kind::kFail);
  EXPECT_EQ(kind_of(Kind::kFail, verdict::Suite::kConformance, "D-02", kSealed), Kind::kFail);
  EXPECT_EQ(kind_of(Kind::kFail, verdict::Suite::kConformance, "D-07", ""), Kind::kFail);
  EXPECT_EQ(kind_of(Kind::kFail, verdict::Suite::kHardening, "D-01", kSealed), Kind::kFail);
  EXPECT_EQ(kind_of(Kind::kCrashed, verdict::Suite::kConformance, "D-01", kSealed), Kind::kCrashed);
}

TEST(DisputesTest, OneThatTheReferenceShowsIsNamedAsFarAsItCanBe) {
  EXPECT_EQ(
      Settled(Kind::kDisputed, verdict::Suite::kConformance, "D-01", "must be sealed").dispute,
      "X-1");
  EXPECT_EQ(Settled(Kind::kDisputed, verdict::Suite::kConformance, "D-09", "x").dispute,
            "unregistered");
}

TEST(DisputesTest, AMalformedRegisterIsRefused) {
  const auto error = [](const std::string& json) {
    return Disputes::Parse("register", json).status().message();
  };
  EXPECT_EQ(error("[{}]"), "register: /0: member \"id\" is missing");
  EXPECT_EQ(error(R"([{"id": "X", "claim": "D-01", "document": "d", "server": "s", "source": "e",
                       "scenarios": ["a"]}])"),
            "register: /0: scenarios and facts are given together or not at all");
}

TEST(DisputesTest, OursCitesClaimsAndScenariosThatExist) {
  env::PosixFileSystem files;
  const auto suite = suite::Suite::Open(files, ".").value();
  const auto disputes = Disputes::Load(files, ".").value();
  const auto scenarios = suite.Load({}).value();
  EXPECT_FALSE(disputes.all().empty());
  for (const Dispute& dispute : disputes.all()) {
    EXPECT_NE(suite.requirements().Find(dispute.claim), nullptr) << dispute.id;
    for (const std::string& id : dispute.scenarios) {
      const auto found = std::ranges::find(scenarios, id, &scenario::Scenario::id);
      ASSERT_NE(found, scenarios.end()) << id;
      EXPECT_NE(std::ranges::find(found->requirements, dispute.claim), found->requirements.end())
          << id;
    }
  }
}

}  // namespace
}  // namespace atrest::policy
