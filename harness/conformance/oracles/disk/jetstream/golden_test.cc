// What three versions of nats-server wrote, as the disk oracle judges it: the flaws that each store
// is known to have, and no others.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "harness/conformance/oracles/disk/jetstream/testing/stores.h"

namespace atrest::disktruth {
namespace {

using testing::ElementsAreArray;

constexpr char kFirstKey[] = "golden-key-1";
constexpr char kSecondKey[] = "golden-key-2 with a longer text, 48 bytes in all!!";

struct Judged {
  const char* store;
  std::vector<std::string> found;
};

std::string WithoutFolder(const std::string& line) {
  const size_t folder = line.rfind('/');
  if (folder == std::string::npos) return line;
  return line.substr(0, line.find(' ') + 1) + line.substr(folder + 1);
}

class JetstreamGoldenTest : public testing::TestWithParam<Judged> {};

TEST_P(JetstreamGoldenTest, HasTheKnownFlaws) {
  GoldenRun run(GetParam().store);
  JetstreamTruth truth({{"first", kFirstKey}, {"second", kSecondKey}});
  truth.Start(run.setting, true);
  run.Tell(truth);
  std::set<std::string> found;  // by the file's name alone: nodes are alike
  for (const std::string& line : Shown(truth.Look(run.tree, "", Target::kStopped)))
    found.insert(WithoutFolder(line));
  EXPECT_THAT(found, ElementsAreArray(GetParam().found));
  EXPECT_THAT(Shown(truth.Look(run.tree, "", Target::kStopped)), testing::IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(
    Stores, JetstreamGoldenTest,
    testing::ValuesIn(std::vector<Judged>{
        {"2.9.10/plain", {}},
        {"2.9.10/aes", {"H-js-names 1.fss"}},
        {"2.9.10/blocks-aes",
         {"H-js-names 1.fss", "H-js-names 3.fss", "H-js-names 4.fss", "H-js-names 5.fss"}},
        {"2.9.10/aes-to-chacha", {"H-js-names 1.fss"}},
        {"2.9.10/killed-aes", {"H-js-names 1.fss"}},
        {"2.9.10/kv-aes", {"H-js-names 1.fss"}},
        {"2.9.10/cluster-aes",
         {"H-js-names 1.fss", "H-js-names snapshots", "H-js-raft-cipher one for CHACHA"}},
        {"2.10.27/aes", {}},
        {"2.10.27/aes-to-chacha", {}},
        // Without the earlier runs, what they left behind counts as the work of the last one.
        {"2.10.27/plain-to-aes", {"H-js-names index.db", "J-index-encrypted index.db"}},
        {"2.10.27/upgraded-aes", {"J-file-keys meta.inf", "J-key-files meta.inf"}},
        {"2.10.27/accounts-aes", {}},
        {"2.10.27/s2-aes", {}},
        {"2.15.1/plain", {}},
        {"2.15.1/chacha", {}},
        {"2.15.1/blocks-aes", {}},
        {"2.15.1/killed-aes", {}},
        {"2.15.1/kv-aes", {}},
        {"2.15.1/rotated", {"J-key-files meta.key"}},
        {"2.15.1/features-aes", {"H-js-names sched.db", "H-js-names sources.db"}},
        {"2.15.1/cluster-aes", {"H-js-names snapshots", "H-js-raft-cipher one for CHACHA"}},
        {"2.15.1/cluster-plain", {}},
    }),
    [](const auto& it) {
      std::string name = it.param.store;
      std::ranges::replace_if(
          name, [](char c) { return c == '.' || c == '/' || c == '-'; }, '_');
      return name;
    });

}  // namespace
}  // namespace atrest::disktruth
