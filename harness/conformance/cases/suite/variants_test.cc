#include "harness/conformance/cases/suite/variants.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/suite.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"
#include "reference/env/folders.h"
#include "reference/env/mem_file_system.h"
#include "reference/env/posix_env.h"

namespace atrest::suite {
namespace {

class OldVariantsTest : public testing::Test {
 protected:
  static std::vector<std::string> VariantsIn(const Result<std::vector<scenario::Scenario>>& all) {
    std::vector<std::string> ids;
    for (const scenario::Scenario& scenario : all.value()) {
      if (IsOldVariant(scenario.id)) ids.push_back(scenario.id);
    }
    return ids;
  }

  env::PosixFileSystem files_;
  const Suite suite_ = Suite::Open(files_, ".").value();
};

TEST_F(OldVariantsTest, ARunWithoutPatternsHasExactlyTheListedVariants) {
  std::vector<std::string> listed;
  std::ifstream file("scenarios/old_stores.txt");
  for (std::string line; std::getline(file, line);) {
    if (!line.empty() && line[0] != '#') listed.push_back(OldVariantOf(line));
  }
  ASSERT_FALSE(listed.empty());
  EXPECT_THAT(VariantsIn(suite_.Load({})), testing::UnorderedElementsAreArray(listed));
  EXPECT_THAT(suite_.Ids().value(), testing::IsSupersetOf(listed));
}

TEST_F(OldVariantsTest, TheOthersRunOnlyIfTheirFolderIsNamed) {
  const std::string other = "jetstream/old/config/key_sources";
  EXPECT_THAT(VariantsIn(suite_.Load({"jetstream/old"})), testing::Contains(other));
  EXPECT_THAT(VariantsIn(suite_.Load({"jetstream", "*/key_sources"})),
              testing::Not(testing::Contains(other)));
}

TEST_F(OldVariantsTest, TheTextOfAVariantLoadsAsThatVariant) {
  const std::string id = "jetstream/old/keys/rotation";
  const auto again =
      scenario::LoadScenario(id, id, suite_.TextOf(id).value(), suite_.requirements());
  EXPECT_EQ(scenario::PrintScenario(again.value()),
            scenario::PrintScenario(suite_.Load({id}).value().at(0)));
}

TEST_F(OldVariantsTest, SpaceAroundAListedIdDoesNotHideIt) {
  env::MemFileSystem copy;
  ASSERT_TRUE(copy.MakeDirectories("/tree/scenarios").ok());
  ASSERT_TRUE(env::CopyFolder(files_, "scenarios", copy, "/tree/scenarios").ok());
  const std::string id = "jetstream/keys/rotation";
  for (const std::string& line : {id + "  \n", "\t" + id + " \r\n", "\xEF\xBB\xBF" + id}) {
    ASSERT_TRUE(env::WriteWhole(copy, "/tree/scenarios/old_stores.txt", AsBytes(line)).ok());
    EXPECT_THAT(Suite::Open(copy, "/tree").value().Ids().value(),
                testing::Contains(OldVariantOf(id)));
  }
}

TEST(VariantMarksTest, EachMarkMustBeSpeltCorrectly) {
  for (const char* id : {"a/b+kill", "a/b+cluster.log", "a/b+kill+cluster"})
    EXPECT_TRUE(HasValidMarks(id)) << id;
  for (const char* id : {"a/b", "a/b+kil", "a/b+cluster.lag", "a/b+kill.log", "a/b+kill+"})
    EXPECT_FALSE(HasValidMarks(id)) << id;
}

}  // namespace
}  // namespace atrest::suite
