// Which list of known defects applies to which target, among the supplied ones.
#include "harness/conformance/decide/policy/list_choice.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "reference/env/posix_env.h"

namespace atrest::policy {
namespace {

class ListChoiceTest : public testing::Test {
 protected:
  using Origin = KnownFailures::Origin;

  static ListRequest For(const std::string& target, const std::string& version,
                         const std::vector<std::string>& capabilities = {"jetstream"}) {
    driver::TargetInfo info;
    info.version = version;
    info.capabilities = capabilities;
    return {target, [info] { return info; },
            [](const std::string& name) { return name.ends_with(".json"); }};
  }
  Result<Lists> Chosen(const ListRequest& request) {
    return ChooseLists(request, {}, suite_, files_);
  }

  env::PosixFileSystem files_;
  const suite::Suite suite_ = suite::Suite::Open(files_, ".").value();
};

TEST_F(ListChoiceTest, EachTargetGetsItsOwnListOrThatOfTheNearestRelease) {
  const struct {
    ListRequest request;
    const char* name;
    Origin origin;
  } cases[] = {
      {For("nats-server", "v2.14.5"), "jetstream-2.14.5", Origin::kShipped},
      {For("nats-server", "v2.14.9"), "jetstream-2.14.5", Origin::kOtherRelease},
      {For("nats-server", "v2.14.5", {"jetstream", "format:own"}), "jetstream-2.14.5",
       Origin::kOtherRelease},
      {For(ListNameOf("reference", "mysql"), "0.25.6", {"format:stan-file-1"}), "reference-mysql",
       Origin::kShipped},
  };
  for (const auto& each : cases) {
    const Lists lists = Chosen(each.request).value();
    EXPECT_EQ(lists.name, "scenarios/known_failures/" + std::string(each.name) + ".txt");
    EXPECT_TRUE(lists.known && lists.known->origin() == each.origin) << each.name;
  }
}

TEST_F(ListChoiceTest, AnAdapterAndAServerWithoutAVersionHaveNone) {
  EXPECT_FALSE(Chosen(For("stdio:./my adapter", "1", {})).value().known);
  const Lists lists = Chosen(For("nats-server", "unknown")).value();
  EXPECT_FALSE(lists.known);
  EXPECT_TRUE(lists.notice.starts_with("The server reports no version number"));
}

TEST_F(ListChoiceTest, TheSuppliedCrashListAppliesUnlessTheUserWantsNone) {
  ListRequest request = For("nats-server", "v2.15.1");
  request.of = ListsOf::kBoth;
  EXPECT_TRUE(Chosen(request).value().of_workloads);
  request.file = "none";
  EXPECT_FALSE(Chosen(request).value().of_workloads);
  request.file = "no/such/list.txt";
  EXPECT_EQ(Chosen(request).status().code(), Code::kNotFound);
}

TEST_F(ListChoiceTest, AnUpdateOfATargetFileNeedsTheNameOfItsList) {
  ListRequest request = For("mine.json", "v2.15.1");
  request.is_update = true;
  EXPECT_EQ(Chosen(request).status().message(),
            "name the list of this target with --known-failures");
}

}  // namespace
}  // namespace atrest::policy
